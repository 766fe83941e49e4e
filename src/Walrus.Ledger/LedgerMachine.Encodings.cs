using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Queries;

namespace Walrus.Ledger;

/// <content>Queries about the encodings of blobs, as of the latest block.</content>
internal sealed partial class LedgerMachine
{
    /// <summary>The total encoded size of the certified column blobs.</summary>
    internal ulong EncodedColumnBytes => _indexes.Columns.EncodedBytes;

    /// <summary>Returns a blob's encoding. A blob without a record counts as full.</summary>
    internal EncodingType EncodingOf(BlobId blob) => FindBlob(blob)?.EncodingType ?? EncodingType.RS2;

    internal bool HasColumns(BlobId blob) => EncodingOf(blob).HasColumns();

    /// <summary>Returns the number and the size of the certified blobs in one encoding, without visiting them.</summary>
    internal BlobTotals CertifiedTotals(EncodingType type)
    {
        if (type.HasColumns())
            return _indexes.Columns.TotalsOf(type);
        (BlobTotals compact, BlobTotals balanced) = (CertifiedTotals(EncodingType.Compact), CertifiedTotals(EncodingType.Balanced));
        return new BlobTotals(CertifiedCount - compact.Blobs - balanced.Blobs, CertifiedBytes - compact.Bytes - balanced.Bytes);
    }

    /// <summary>Like <see cref="CertifiedBlobs(ulong, int)"/>, but visits only column blobs.</summary>
    internal IReadOnlyList<CertifiedBlob> ColumnBlobs(ulong position, int limit) => ListBlobs(_indexes.Columns.From(position), limit);

    internal bool Allows(EncodingType type) => !type.HasColumns() || IsActive(Features.Allowing(type));

    /// <summary>Explains when or how the network will allow an encoding. Returns null if it does now.</summary>
    internal string? ExplainMissing(EncodingType type)
    {
        if (Allows(type))
            return null;
        Feature feature = Features.Allowing(type);
        if (ScheduledChanges.FirstOrDefault(scheduled => scheduled.Change == new GovernedChange.Activate(feature)) is { } adopted)
            return $"This network allows {type.ToName()} blobs from epoch {adopted.Effect}, when the nodes' vote takes effect.";
        string command = MissingRules().Contains(feature) ? "adopt-rules" : $"enable-feature {feature} --propose";
        return $"This network does not allow {type.ToName()} blobs yet. They begin two epochs after a vote with `walrus node {command}`.";
    }
}
