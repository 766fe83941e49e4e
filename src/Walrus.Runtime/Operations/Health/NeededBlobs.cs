using System.Collections.Frozen;
using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Queries;

namespace Walrus.Runtime.Operations.Health;

/// <summary>
/// Decides which certified blobs count for the margin and for a rebuild. S3 leaves emptied blobs and old snapshots on the ledger for a
/// while, and their loss harms nobody. Every blob counts unless the S3 of this process knows better. Nothing is deleted on this basis.
/// </summary>
internal sealed class NeededBlobs
{
    /// <summary>Returns true only if S3 is certain that nothing needs a blob. Null if this process does not run S3.</summary>
    public Func<BlobId, CancellationToken, Task<bool>>? AskS3 { get; set; }

    /// <summary>The encodings in which no blob is needed, each with its certified blobs at the time when S3 found that.</summary>
    public ImmutableDictionary<EncodingType, BlobTotals> Unneeded
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = [];

    /// <summary>The blobs that a restored ledger lists, although they were deleted or blocked before the backup could copy them.</summary>
    public FrozenSet<BlobId> DeletedDuringBackup { get; set; } = [];

    public async Task<bool> IncludeAsync(BlobId blob, CancellationToken cancellationToken) =>
        !DeletedDuringBackup.Contains(blob) && (AskS3 is not { } isUnneeded || !await isUnneeded(blob, cancellationToken));

    /// <summary>Returns the encoding of the needed blobs that survive the fewest lost shards. This takes constant time.</summary>
    public EncodingType WeakestEncoding(LedgerMachine machine) =>
        EncodingSizes.WeakestFirst.FirstOrDefault(type => HasNeeded(type, machine.CertifiedTotals(type)), EncodingType.RS2);

    /// <summary>Returns the number of shards that it takes to read every needed blob.</summary>
    public int ShardsToRead(LedgerMachine machine) => StoredEncodings.ShardsToRead(machine.Genesis.Shards, WeakestEncoding(machine));

    /// <summary>Blobs beyond S3's finding count at once. One that takes the place of deleted ones counts at the next finding.</summary>
    private bool HasNeeded(EncodingType type, BlobTotals certified)
    {
        BlobTotals unneeded = Unneeded.GetValueOrDefault(type);
        return certified.Blobs > unneeded.Blobs || certified.Bytes > unneeded.Bytes;
    }
}
