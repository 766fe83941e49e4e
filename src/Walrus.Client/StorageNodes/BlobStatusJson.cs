using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>Serializes <see cref="BlobStatus"/> as JSON. Names are camelCase, except for the two counters.</summary>
internal static class BlobStatusJson
{
    /// <summary>Writes the value without the success wrapper.</summary>
    public static void Write(Utf8JsonWriter writer, BlobStatus status)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ApiJson.Write(writer, status switch
        {
            BlobStatus.Nonexistent => BlobStatusBody.Nonexistent,
            BlobStatus.Permanent blob => new BlobStatusBody(
                Permanent: new(
                    blob.EndEpoch.Value, blob.IsCertified, ToBody(blob.StatusEvent),
                    ToBody(blob.DeletableCounts), blob.InitialCertifiedEpoch?.Value)),
            BlobStatus.Deletable blob =>
                new BlobStatusBody(Deletable: new(blob.InitialCertifiedEpoch?.Value, ToBody(blob.DeletableCounts))),
            BlobStatus.Invalid blob => new BlobStatusBody(Invalid: new(ToBody(blob.Event))),
        });
    }

    /// <summary>Reads a value that has no success wrapper.</summary>
    /// <exception cref="FormatException">The kind of status is unknown, or a field is missing or invalid.</exception>
    public static BlobStatus Read(JsonElement json) => (json.ValueKind == JsonValueKind.Object
        ? ApiJson.Read<BlobStatusBody>(json)
        : null) switch
    {
        { Permanent: { } blob } => new BlobStatus.Permanent(
            new Epoch(blob.EndEpoch), blob.IsCertified, From(blob.StatusEvent),
            From(blob.DeletableCounts), From(blob.InitialCertifiedEpoch)),
        { Deletable: { } blob } => new BlobStatus.Deletable(From(blob.InitialCertifiedEpoch), From(blob.DeletableCounts)),
        { Invalid: { } blob } => new BlobStatus.Invalid(From(blob.Event)),
        _ when json.ValueKind == JsonValueKind.String && json.ValueEquals(BlobStatusBody.Nonexistent) => new BlobStatus.Nonexistent(),
        _ => throw new FormatException("The blob status is not recognized."),
    };

    private static EventIdBody ToBody(EventId id) => new(id.TxDigest, id.EventSeq);

    private static CountsBody ToBody(DeletableCounts counts) => new(counts.Total, counts.Certified);

    private static EventId From(EventIdBody id) => new(id.TxDigest, id.EventSeq);

    private static DeletableCounts From(CountsBody counts) => new(counts.Total, counts.Certified);

    private static Epoch? From(uint? epoch) => epoch is { } number ? new Epoch(number) : null;
}
