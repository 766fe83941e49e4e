using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;

namespace Walrus.Ledger.Availability;

/// <summary>A Merkle proof of a blob's entry in the availability map. BCS: <c>blob id ‖ option(value) ‖ path</c>.</summary>
/// <param name="BlobId">The blob.</param>
/// <param name="Value">The blob's certification status, or null if the blob is neither certified nor invalid.</param>
/// <param name="Path">The Merkle path that proves the value.</param>
internal sealed record AvailabilityEvidence(BlobId BlobId, AvailabilityValue? Value, SparseMerklePath Path) : IBcs<AvailabilityEvidence>
{
    /// <summary>
    /// Checks this entry against the availability root in <paramref name="header"/>. The caller must verify the header separately.
    /// </summary>
    public bool IsShownBy(BlockHeader header)
    {
        ArgumentNullException.ThrowIfNull(header);
        return Path.Shows(header.AvailabilityRoot, BlobId.Bytes, Value);
    }

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Value(BlobId);
        writer.Bool(Value is not null);
        Value?.Write(writer);
        writer.Value(Path);
    }

    /// <inheritdoc/>
    public static AvailabilityEvidence Read(ref BcsReader reader) => new(
        BlobId.Read(ref reader),
        reader.Bool() ? AvailabilityValue.Read(ref reader) : null,
        SparseMerklePath.Read(ref reader));
}
