using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Challenges;

/// <summary>The blobs that a round challenges, by encoding and in ascending order.</summary>
internal sealed record SampledBlobs(ImmutableArray<BlobId> Full, ImmutableArray<BlobId> Compact)
{
    public int Count => Full.Length + Compact.Length;

    public static SampledBlobs Split(IEnumerable<BlobId> blobs, Func<BlobId, bool> hasColumns)
    {
        ILookup<bool, BlobId> byEncoding = blobs.ToLookup(hasColumns);
        return new SampledBlobs([.. byEncoding[false]], [.. byEncoding[true]]);
    }
}
