using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;

namespace Walrus.S3.Maintenance;

/// <summary>Stores the blobs of clients. It merges small blobs before uploads take the space that merging itself needs.</summary>
internal sealed class UploadWriter(BlobNetwork network, StoreBudget budget, CompactStores compact, BlobMerger merger, MoveWriter moves)
    : BlobWriter(network, budget, compact)
{
    public override Task<bool> ReclaimAsync(CancellationToken cancellationToken) => moves.ReclaimAsync(cancellationToken);

    protected override Task PrepareAsync(long encodedBytes, StorePlan plan, CancellationToken cancellationToken) =>
        plan.Purpose == StorePurpose.Upload
            ? merger.MergeIfSpaceIsShortAsync(encodedBytes, plan.Encoding, cancellationToken)
            : Task.CompletedTask;
}
