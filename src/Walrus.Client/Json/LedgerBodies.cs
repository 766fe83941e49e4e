using System.Collections.Immutable;
using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>The response to <c>GET /v1/ledger/info</c>. This file defines the bodies of the ledger API (interfaces 2).</summary>
internal sealed record LedgerInfoBody(
    string NetworkId,
    uint Epoch,
    [Keywords("""{"enum":["ChangeSync","ChangeDone","NextSelected"]}""")] string EpochState,
    [Keywords(KeywordsAttribute.Time)] string? EpochStart,
    [Unread, Keywords(KeywordsAttribute.Time)] string? EpochEnd,
    [AlwaysSent] ulong? EpochDurationMs,
    uint MaxEpochsAhead,
    uint NShards,
    [Unread] ulong MaxBlobSize,
    PricesBody Prices,
    [Unread] CapacityBody Capacity,
    [Unread] Amount Supply,
    CommitteeBody Committee,
    [Unread, OmitNull] CommitteeBody? PreviousCommittee,
    [OmitNull] CommitteeBody? NextCommittee,
    HeadBody Head,
    [OmitNull, Description("Absent where transactions pay no fees.")] FeesBody? Fees = null)
{
    public LedgerInfo ToInfo() => new(
        ObjectId.Parse(NetworkId).Bytes, new Epoch(Epoch), EpochState, (int)NShards,
        MaxEpochsAhead, Prices.StoragePricePerUnit, Prices.WritePricePerUnit,
        Head.Height, [.. Committee.Members.Select(static member => member.ToMember())])
    {
        ReadPrice = Prices.ReadPricePerMib?.Value ?? 0,
        Fees = Fees,
    };

    public NetworkDetails ToDetails() => new(
        ToInfo(), ParseTime(Head.Time ?? throw ApiJson.Missing("time")), EpochStart is null ? null : ParseTime(EpochStart),
        TimeSpan.FromMilliseconds(EpochDurationMs ?? throw ApiJson.Missing("epochDurationMs")),
        Committee.ToDetails(), NextCommittee?.ToDetails());

    private static DateTimeOffset ParseTime(string text) =>
        DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
}

internal sealed record PricesBody(Amount StoragePricePerUnit, Amount WritePricePerUnit, [AlwaysSent] Amount? ReadPricePerMib);

internal sealed record FeesBody(
    [Description("FROST for a million units in the next block.")] Amount UnitPrice,
    [Description("FROST for a million bytes of state in the next block.")] Amount StatePrice,
    [Description("Both prices on a quiet network.")] Amount FloorPrice,
    [Description("About what one store pays now, in FROST.")] Amount StoreFee,
    [Description("The default maximum fee of a transaction, in FROST.")] Amount DefaultMaxFee,
    [Description("Units that paying transactions may use in one block.")] ulong BlockUnits,
    [Description("What they used on average in the last blocks.")] ulong RecentBlockUnits);

internal sealed record CapacityBody(Amount TotalBytes, Amount UsedBytes);

internal sealed record HeadBody(
    ulong Height, [Unread, Keywords(KeywordsAttribute.Hash)] string Hash, [AlwaysSent, Keywords(KeywordsAttribute.Time)] string? Time);

internal sealed record CommitteeBody([Unread] uint Epoch, MemberBody[] Members)
{
    public ImmutableArray<MemberDetails> ToDetails() => [.. Members.Select(static member =>
        new MemberDetails(
            member.ToMember(), member.BlsKey ?? throw ApiJson.Missing("blsKey"), member.Stake ?? throw ApiJson.Missing("stake")))];
}

internal sealed record MemberBody(
    ObjectId NodeId, string? Name, string? Url, [AlwaysSent] byte[]? BlsKey, ushort[] Shards, [AlwaysSent] Amount? Stake,
    [OmitNull, Description("The compressed P-256 key that the node's TLS certificate must carry, if it has one.")] byte[]? NetworkKey)
{
    private const int MaxUrlLength = 1024;

    public LedgerMember ToMember() => new(
        NodeId,
        Name ?? throw ApiJson.Missing("name"),
        Url is { Length: <= MaxUrlLength } && Uri.TryCreate(Url, UriKind.Absolute, out Uri? url)
            ? url
            : throw new FormatException("'url' is not a URL."),
        [.. Shards.Select(static shard => new ShardIndex(shard))])
    {
        NetworkKey = NetworkKey,
    };
}

internal sealed record AccountBody(
    Address Address, Amount Balance, ulong Nonce, OwnedObjectBody[] Objects,
    [Description("Where the next page begins; null: there is none.")] ObjectId? After)
{
    public LedgerAccount ToAccount() =>
        new(Address, Balance, Nonce, [.. Objects.Select(static item => new OwnedObject(item.Id, item.Type))], After);
}

internal sealed record OwnedObjectBody(ObjectId Id, string Type, [OmitNull] BlobId? BlobId);

internal sealed record StorageReservationBody(
    [Keywords("""{"const":"storage"}""")] string Type, ObjectId Id, [Description("null: it is shared.")] Address? Owner,
    uint StartEpoch, [Description("Exclusive.")] uint EndEpoch, Amount StorageSize);

internal sealed record BlobStorageBody(
    ObjectId Id, [Unread, Description("null: it is shared.")] Address? Owner, uint StartEpoch,
    [Description("Exclusive.")] uint EndEpoch, Amount StorageSize);

internal sealed record BlobObjectBody(
    [Unread, Keywords("""{"const":"blob"}""")] string Type, ObjectId Id, [Unread, Description("null: it is shared.")] Address? Owner,
    BlobId BlobId, Amount Size, [AlwaysSent] string? EncodingType, uint RegisteredEpoch, uint? CertifiedEpoch, bool Deletable,
    BlobStorageBody Storage, OrderedDictionary<string, string> Attributes)
{
    public LedgerBlob ToBlob() => new(
        Id, BlobId, Size, new Epoch(RegisteredEpoch), CertifiedEpoch is { } certified ? new Epoch(certified) : null, Deletable,
        new LedgerStorage(Storage.Id, new Epoch(Storage.StartEpoch), new Epoch(Storage.EndEpoch), Storage.StorageSize),
        [.. Attributes.Select(static pair => KeyValuePair.Create(pair.Key, pair.Value ?? ""))])
    {
        Encoding = EncodingNames.Find(EncodingType) ?? Core.Identifiers.EncodingType.RS2,
    };
}

internal sealed record SharedBlobBody([Keywords("""{"const":"sharedBlob"}""")] string Type, ObjectId Id, Amount Funds, BlobObjectBody Blob);

/// <summary>A ledger event. Its schema depends on its kind, and the gateway derives it from the ledger's record types.</summary>
[Keywords("""{"$ref":"#/components/schemas/Event"}""")]
internal sealed record LedgerEventBody(
    ulong Position, ulong Height, [Unread] uint? TxIndex, [Unread] uint EventSeq, string Kind, JsonElement Fields)
{
    public LedgerEventAnswer ToEvent() => new(Position, Height, Kind, Fields);
}

internal sealed record EventPageBody(
    LedgerEventBody[] Events, [Description("Position to continue from.")] ulong Next,
    [Description("Position of the next event that will happen.")] ulong End)
{
    public static LedgerEventPage Read(JsonElement json)
    {
        EventPageBody page = ApiJson.Read<EventPageBody>(json);
        return new LedgerEventPage([.. page.Events.Select(static item => item.ToEvent())], page.Next, page.End);
    }
}

internal sealed record EffectsBody(
    string Digest, ulong Height, [Keywords("""{"enum":["ok","aborted"]}""")] string Status,
    [OmitNull] string? Reason, [OmitNull] uint? CommandIndex,
    CostBody Cost, ObjectId[] Created, ObjectId[] Mutated, ObjectId[] Deleted, LedgerEventBody[] Events);

internal sealed record ReceiptBody(
    string Digest, ulong Height, [Keywords("""{"enum":["ok","aborted"]}""")] string Status,
    [OmitNull] string? Reason, [OmitNull] uint? CommandIndex, CostBody Cost);

internal sealed record ReceiptSearchBody(
    [Description("null: the transaction is in none of the blocks that were searched.")] ReceiptBody? Receipt,
    [Description("The lowest height that was searched.")] ulong Oldest,
    [Description("Whether a search with `before` set to `oldest` covers more blocks.")] bool HasOlder);

internal sealed record CostBody(Amount Storage, Amount Write, Amount Other);

internal sealed record BlockBody(
    ulong Height, [Keywords(KeywordsAttribute.Hash)] string Hash, HeaderBody Header, BlockTransactionBody[] Transactions,
    [Description("null: they are not kept here.")] LedgerEventBody[]? Events);

internal sealed record HeaderBody(
    uint Version, string NetworkId, ulong Height, [Keywords(KeywordsAttribute.Hash)] string Previous,
    [Keywords(KeywordsAttribute.Time)] string Time, ulong TimestampMs, uint Epoch,
    [Keywords(KeywordsAttribute.Hash)] string TxRoot, [Keywords(KeywordsAttribute.Hash)] string EventRoot,
    [Keywords(KeywordsAttribute.Hash)] string AvailabilityRoot,
    [Keywords(KeywordsAttribute.Hash)] string CommitteeHash, string? NextCommitteeHash);

internal sealed record BlockTransactionBody(
    string Digest, Address Sender, ulong Nonce, uint ExpiryEpoch,
    [OmitNull, Keywords("""{"enum":["ok","aborted"]}""")] string? Status, [OmitNull] string? Reason, [OmitNull] uint? CommandIndex,
    [Keywords("""{"items":{"$ref":"#/components/schemas/Command"}}""")] JsonElement[] Commands);

internal sealed record ProofBody(
    BlobId BlobId, [Keywords("""{"enum":["absent","certified","invalid"]}""")] string Availability, uint? CertifiedUntil, bool Permanent,
    ulong Height, uint Epoch, [Keywords(KeywordsAttribute.Time)] string Time, string NetworkId,
    [Description("BCS; all that verifiers read.")] byte[] Proof);

internal sealed record CheckpointBody([Description("BCS.")] byte[] Checkpoint);

internal sealed record HandoverBody([Description("BCS.")] byte[] Handover);

internal sealed record GenesisBody([Description("BCS.")] byte[] Genesis);
