using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;

namespace Walrus.Client.Json;

/// <summary>
/// The response to a store request (HTTP API 5.1). This file defines the publisher, aggregator, relay and control bodies.
/// </summary>
[Union]
internal sealed record BlobStoreResultBody(
    NewlyCreatedBody? NewlyCreated = null, AlreadyCertifiedBody? AlreadyCertified = null, MarkedInvalidBody? MarkedInvalid = null);

internal sealed record NewlyCreatedBody(
    BlobBody BlobObject, [Unread] ResourceOperationBody ResourceOperation,
    [Description("FROST.")] ulong Cost, [OmitNull] ObjectId? SharedBlobObject);

[Keywords("""{"oneOf":[{"required":["event"]},{"required":["object"]}]}""")]
internal sealed record AlreadyCertifiedBody(
    BlobId BlobId, [Unread, OmitNull] ObjectId? Object, [Unread, OmitNull] EventIdBody? Event, uint EndEpoch);

internal sealed record MarkedInvalidBody(BlobId BlobId, [Unread] EventIdBody Event);

internal sealed record BlobBody(
    ObjectId Id, [Unread] uint RegisteredEpoch, BlobId BlobId, [Unread] ulong Size,
    [Unread, Keywords("""{"enum":["RS2","Compact","Balanced"]}""")] string EncodingType,
    [Unread] uint? CertifiedEpoch, StorageResourceBody Storage, [Unread] bool Deletable)
{
    public static BlobBody Of(LedgerBlob blob) => new(
        blob.Id, blob.RegisteredEpoch.Value, blob.BlobId, blob.Size, blob.Encoding.ToString(), blob.CertifiedEpoch?.Value,
        new StorageResourceBody(blob.Storage.Id, blob.Storage.Start.Value, blob.Storage.End.Value, blob.Storage.Size), blob.Deletable);
}

internal sealed record StorageResourceBody(
    [Unread] ObjectId Id, [Unread] uint StartEpoch, [Description("Exclusive.")] uint EndEpoch, [Unread] ulong StorageSize);

[Union, Keywords("""{"description":"Where the space came from."}""")]
internal sealed record ResourceOperationBody(
    NewSpaceBody? RegisterFromScratch = null, ReusedSpaceBody? ReuseStorage = null, ReusedSpaceBody? ReuseRegistration = null,
    ExtendedSpaceBody? ReuseAndExtend = null, ExtendedSpaceBody? ReuseAndExtendNonCertified = null);

internal sealed record NewSpaceBody(ulong EncodedLength, uint EpochsAhead);

internal sealed record ReusedSpaceBody(ulong EncodedLength);

internal sealed record ExtendedSpaceBody(ulong EncodedLength, uint EpochsExtended);

/// <summary>The response to storing a quilt (HTTP API 5.2).</summary>
internal sealed record QuiltStoreResultBody(BlobStoreResultBody BlobStoreResult, StoredPatchBody[] StoredQuiltBlobs);

internal sealed record StoredPatchBody(
    string Identifier,
    [Keywords(QuiltPatchBody.IdSchema)] string QuiltPatchId,
    [Keywords("""{"minItems":2,"maxItems":2}"""), Description("The first column, and the one after the last.")] ushort[] Range)
{
    public static StoredPatchBody[] Of(BlobId quilt, IEnumerable<QuiltPatch> files) =>
        [.. files.Select(
            file => new StoredPatchBody(file.Identifier, file.IdIn(quilt).ToString(), [file.Columns.Start.Value, file.Columns.End.Value]))];
}

/// <summary>A file in the listing of a quilt (HTTP API 4.6).</summary>
internal sealed record QuiltPatchBody(
    string Identifier, [Keywords(QuiltPatchBody.IdSchema)][property: JsonPropertyName("patch_id")] string PatchId,
    OrderedDictionary<string, string> Tags)
{
    public const string IdSchema = """{"$ref":"#/components/schemas/QuiltPatchId"}""";
}

/// <summary>The relay's response (HTTP API 8). Its byte lists are serialized as arrays of numbers, not as Base64.</summary>
internal sealed record RelayedBlobBody(
    [Unread, Keywords("""{"minItems":32,"maxItems":32}"""),
        Description("The 32 bytes of the id.")][property: JsonPropertyName("blob_id")] List<byte> BlobId,
    [property: JsonPropertyName("confirmation_certificate")] CertificateBody Certificate);

internal sealed record CertificateBody(
    [Description("Positions in the committee.")] ushort[] Signers,
    [property: JsonPropertyName("serialized_message")] List<byte> SerializedMessage,
    [Description("96 bytes.")] byte[] Signature);

[Keywords("""{"description":"Problem details (RFC 9457)."}""")]
internal sealed record ProblemBody(
    string Type,
    string Title,
    [OmitNull][property: JsonPropertyName("expected-offset")] long? ExpectedOffset,
    [OmitNull][property: JsonPropertyName("provided-offset")] long? ProvidedOffset);

/// <summary>The response to <c>GET /v1/read-channels/{reader}</c>.</summary>
internal sealed record ReadTermsBody(
    Address Gateway, Amount ReadPricePerMib,
    [Description("Epoch in which a voucher must still be valid.")][property: JsonPropertyName("leastExpiry")] uint MinExpiry,
    ChannelBody? Channel)
{
    public static ReadTermsBody Of(PaymentTerms terms) => new(
        terms.Gateway, terms.PricePerMib, terms.LeastExpiry.Value, terms.Channel is { } open
            ? new ChannelBody(
                open.Channel, open.Balance, open.SettledBytes, open.CoveredBytes, open.DeliveredBytes, open.WithdrawableFrom?.Value)
            : null);

    public static PaymentTerms Read(JsonElement json)
    {
        // Require the property. Only an explicit null means that there is no channel, which makes the reader pay into a new one.
        _ = json.Member("channel");
        ReadTermsBody terms = ApiJson.Read<ReadTermsBody>(json);
        return new PaymentTerms(terms.Gateway, terms.ReadPricePerMib, new Epoch(terms.MinExpiry), 0, terms.Channel?.ToTerms());
    }
}

internal sealed record ChannelBody(
    ObjectId Id, Amount Balance, Amount SettledBytes, Amount CoveredBytes, Amount DeliveredBytes, uint? WithdrawableFrom)
{
    public ChannelTerms ToTerms() => new(
        Id, Balance, SettledBytes, CoveredBytes, DeliveredBytes, RequiredBytes: Math.Min(CoveredBytes.Value, ulong.MaxValue - 1) + 1,
        WithdrawableFrom is { } from ? new Epoch(from) : null);
}

/// <summary>The node list of the development controls and the admin API (interfaces 4).</summary>
internal sealed record NodeListBody(NodeBody[] Nodes);

internal sealed record NodeBody(
    int Index, string Id, string Name, string Url, string State, IReadOnlyList<int> Shards, string? Status, int? Backlog, ScrubBody? Scrub);

internal sealed record ScrubBody(bool Running, DateTimeOffset? Ended, long Entries, long Damaged);

internal sealed record RehearsalBody(int Blobs, int Shards, ushort[] Failing, BlobId[] Lacking, long? NeededMs, long? AllowedMs);

internal sealed record ClockBody(DateTimeOffset Now, uint Epoch);

internal sealed record FaucetBody(string TxDigest);
