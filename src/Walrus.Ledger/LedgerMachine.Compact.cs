using Walrus.Core.Identifiers;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Queries;

namespace Walrus.Ledger;

/// <content>Queries about compact blobs, as of the latest block.</content>
public sealed partial class LedgerMachine
{
    /// <summary>The total encoded size of the certified compact blobs.</summary>
    internal ulong CompactEncodedBytes => _indexes.Compact.EncodedBytes;

    internal bool IsCompact(BlobId blob) => FindBlob(blob) is { IsCompact: true };

    /// <summary>Returns the number and the size of the certified blobs in one encoding, without visiting them.</summary>
    internal BlobTotals CertifiedTotals(EncodingType type)
    {
        BlobTotals compact = _indexes.Compact.Totals;
        return type == EncodingType.Compact ? compact : new BlobTotals(CertifiedCount - compact.Blobs, CertifiedBytes - compact.Bytes);
    }

    /// <summary>Like <see cref="CertifiedBlobs(ulong, int)"/>, but visits only compact blobs.</summary>
    internal IReadOnlyList<CertifiedBlob> CompactBlobs(ulong position, int limit) => ListBlobs(_indexes.Compact.From(position), limit);

    /// <summary>Explains when or how the network will allow compact blobs. Returns null if it allows them now.</summary>
    internal string? ExplainNoCompactBlobs()
    {
        if (IsActive(Feature.CompactBlobs))
            return null;
        GovernedChange activation = new GovernedChange.Activate(Feature.CompactBlobs);
        if (ScheduledChanges.FirstOrDefault(scheduled => scheduled.Change == activation) is { } adopted)
            return $"This network allows compact blobs from epoch {adopted.Effect}, when the nodes' vote takes effect.";
        string command = _state.OrdersByCommittee ? $"enable-feature {Feature.CompactBlobs} --propose" : "adopt-rules";
        return $"This network does not allow compact blobs yet. They begin two epochs after a vote with `walrus node {command}`.";
    }
}
