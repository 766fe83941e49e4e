using System.Collections.Immutable;
using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>The current state of a network.</summary>
/// <param name="NetworkId">The network's id.</param>
/// <param name="Epoch">The current epoch.</param>
/// <param name="EpochState"><c>ChangeSync</c>, <c>ChangeDone</c> or <c>NextSelected</c>.</param>
/// <param name="Shards">The number of shards.</param>
/// <param name="MaxEpochsAhead">The maximum storage period, in epochs.</param>
/// <param name="StoragePrice">The price in FROST per unit of encoded size, per epoch.</param>
/// <param name="WritePrice">The one-time price in FROST per unit of encoded size.</param>
/// <param name="HeadHeight">The height of the last block.</param>
/// <param name="Members">The committee, in certificate order.</param>
internal sealed record LedgerInfo(
    Bytes32 NetworkId, Epoch Epoch, string EpochState, int Shards, uint MaxEpochsAhead,
    ulong StoragePrice, ulong WritePrice, ulong HeadHeight,
    ImmutableArray<LedgerMember> Members)
{
    /// <summary>The price of reads, in FROST per MiB.</summary>
    public ulong ReadPrice { get; init; }

    /// <summary>The transaction fees, or null if transactions are free.</summary>
    internal FeesBody? Fees { get; init; }
}

/// <summary>A member of the committee.</summary>
/// <param name="Node">The node's id.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Url">The node's URL.</param>
/// <param name="Shards">The node's shards.</param>
internal sealed record LedgerMember(ObjectId Node, string Name, Uri Url, ImmutableArray<ShardIndex> Shards)
{
    /// <summary>The key that the node's TLS certificate must contain. Empty if the node has not registered one.</summary>
    public ReadOnlyMemory<byte> NetworkKey { get; init; }
}

/// <summary>An account, with one page of the objects that it owns.</summary>
/// <param name="Address">The account.</param>
/// <param name="Balance">The balance in FROST.</param>
/// <param name="Nonce">The nonce of the account's next transaction.</param>
/// <param name="Objects">The ids and types of the owned objects, in ascending order.</param>
/// <param name="After">The cursor for the next page, or null on the last page.</param>
internal sealed record LedgerAccount(Address Address, ulong Balance, ulong Nonce, ImmutableArray<OwnedObject> Objects, ObjectId? After);

/// <summary>An object that an account owns.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Type">The object's type, such as <c>blob</c> or <c>storage</c>.</param>
internal sealed record OwnedObject(ObjectId Id, string Type);

/// <summary>A ledger object with its type-specific fields.</summary>
/// <param name="Id">The object's id.</param>
/// <param name="Type">The object's type.</param>
/// <param name="Fields">The whole object, as the API returns it.</param>
internal sealed record LedgerObjectAnswer(ObjectId Id, string Type, JsonElement Fields);

/// <summary>A ledger event.</summary>
/// <param name="Position">The event's position in the network's event log.</param>
/// <param name="Height">The height of the block that contains the event.</param>
/// <param name="Kind">The kind of event, such as <c>BlobCertified</c>.</param>
/// <param name="Fields">The event's fields, which depend on its kind.</param>
internal sealed record LedgerEventAnswer(ulong Position, ulong Height, string Kind, JsonElement Fields);

/// <summary>A page of events.</summary>
/// <param name="Events">The events, in order.</param>
/// <param name="Next">The position at which the next page starts.</param>
/// <param name="End">The position that the next new event will have.</param>
internal sealed record LedgerEventPage(ImmutableArray<LedgerEventAnswer> Events, ulong Next, ulong End);
