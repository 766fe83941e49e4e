using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Committees;

/// <summary>The ledger's record of a storage node, apart from its stake.</summary>
/// <param name="Id">The node's id, which is also the id of its staking pool.</param>
/// <param name="Account">The account that registered the node and acts for it. The protocol calls this the node's capability.</param>
/// <param name="Profile">The node's name, address and description.</param>
/// <param name="BlsKey">The node's signing key. A committee may still use an older key.</param>
/// <param name="Votes">The node's current votes.</param>
public sealed record StorageNode(ObjectId Id, Address Account, NodeProfile Profile, BlsPublicKey BlsKey, NodeVotes Votes)
{
    /// <summary>The name that the operator chose for the node.</summary>
    public string Name => Profile.Name;

    /// <summary>The node's address.</summary>
    public string Url => Profile.Url;

    /// <summary>The public key that secures the node's connections.</summary>
    public ReadOnlyMemory<byte> NetworkKey => Profile.NetworkKey;

    /// <summary>
    /// The new signing key that the node has announced, if any. It is used starting with the next committee that is selected.
    /// </summary>
    public BlsPublicKey? NextBlsKey { get; init; }

    /// <summary>The authority that collects the node's commission.</summary>
    public Authority CommissionReceiver { get; init; } = Authority.Of(Account);

    /// <summary>The authority that votes on upgrades and slashing on behalf of the node.</summary>
    public Authority GovernanceAuthority { get; init; } = Authority.Of(Account);

    /// <summary>Whether the node has stopped accepting new stake.</summary>
    public bool IsRetired { get; init; }

    /// <summary>The last epoch for which the node attested that it holds its shards.</summary>
    public Epoch LastSyncDone { get; init; }

    /// <summary>The total encoded size of the blobs that the node refuses to store.</summary>
    public ulong DenyListSize { get; init; }

    /// <summary>The node's latest repair, which may have ended long ago.</summary>
    internal DeclaredRepair? Repair { get; init; }

    internal void Write(BcsWriter writer)
    {
        writer.Value(Id);
        writer.Value(Account);
        writer.Value(Profile);
        writer.Value(BlsKey);
        writer.Value(Votes);
        writer.Bool(NextBlsKey is not null);
        NextBlsKey?.Write(writer);
        writer.Value(CommissionReceiver);
        writer.Value(GovernanceAuthority);
        FlagPair.Write(writer, IsRetired, Repair is not null);
        writer.U32(LastSyncDone.Value);
        writer.U64(DenyListSize);
        Repair?.Write(writer);
    }

    internal static StorageNode Read(ref BcsReader reader) => new(
        ObjectId.Read(ref reader),
        Address.Read(ref reader),
        NodeProfile.Read(ref reader),
        BlsPublicKey.Read(ref reader),
        NodeVotes.Read(ref reader))
    {
        NextBlsKey = reader.Bool() ? BlsPublicKey.Read(ref reader) : null,
        CommissionReceiver = Authority.Read(ref reader),
        GovernanceAuthority = Authority.Read(ref reader),
        IsRetired = FlagPair.Read(ref reader, out bool hasRepair),
        LastSyncDone = new Epoch(reader.U32()),
        DenyListSize = reader.U64(),
        Repair = hasRepair ? DeclaredRepair.Read(ref reader) : null,
    };
}
