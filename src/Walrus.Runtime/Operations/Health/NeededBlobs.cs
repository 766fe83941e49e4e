using System.Collections.Frozen;
using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Queries;

namespace Walrus.Runtime.Operations.Health;

/// <summary>S3's knowledge of the blobs that nothing needs.</summary>
internal interface IUnneededBlobs
{
    /// <summary>The encodings in which no blob is needed, each with its certified blobs at the time when S3 found that.</summary>
    ImmutableDictionary<EncodingType, BlobTotals> Encodings { get; }

    /// <summary>Returns true only if S3 is certain that nothing needs a blob.</summary>
    Task<bool> ContainAsync(BlobId blob, CancellationToken cancellationToken);
}

/// <summary>
/// Decides which certified blobs count for the margin and for a rebuild. S3 leaves emptied blobs and old snapshots on the ledger for a
/// while, and their loss harms nobody. Every blob counts unless the S3 of this process knows better. Nothing is deleted on this basis.
/// </summary>
/// <param name="s3">Null if this process does not run S3.</param>
internal sealed class NeededBlobs(IUnneededBlobs? s3 = null)
{
    /// <summary>The blobs that a restored ledger lists, although they were deleted or blocked before the backup could copy them.</summary>
    public FrozenSet<BlobId> DeletedDuringBackup { get; set; } = [];

    public async Task<bool> IncludeAsync(BlobId blob, CancellationToken cancellationToken) =>
        !DeletedDuringBackup.Contains(blob) && (s3 is null || !await s3.ContainAsync(blob, cancellationToken));

    /// <summary>Returns the encoding of the needed blobs that survive the fewest lost shards. This takes constant time.</summary>
    public EncodingType WeakestEncoding(LedgerMachine machine) =>
        EncodingSizes.WeakestFirst.FirstOrDefault(type => HasNeeded(type, machine.CertifiedTotals(type)), EncodingType.RS2);

    /// <summary>Returns the number of shards that it takes to read every needed blob.</summary>
    public int ShardsToRead(LedgerMachine machine) => StoredEncodings.ShardsToRead(machine.Genesis.Shards, WeakestEncoding(machine));

    /// <summary>Blobs beyond S3's finding count at once. One that takes the place of deleted ones counts at the next finding.</summary>
    private bool HasNeeded(EncodingType type, BlobTotals certified)
    {
        BlobTotals unneeded = s3?.Encodings.GetValueOrDefault(type) ?? default;
        return certified.Blobs > unneeded.Blobs || certified.Bytes > unneeded.Bytes;
    }
}
