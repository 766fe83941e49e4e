using System.Collections.Concurrent;
using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Grains.Epochs;

namespace Walrus.Node.Healing;

/// <summary>The result of an attempt to recover a compact blob.</summary>
internal enum CompactVerdict
{
    Consistent,
    Inconsistent,

    /// <summary>Too few valid columns are available. This says nothing about the blob's consistency.</summary>
    Unavailable,
}

/// <summary>
/// Decodes compact blobs from verified columns and encodes them again. This yields any lost column, and shows whether the blob is
/// consistent. Concurrent checks by the nodes of a process share one decode.
/// </summary>
internal sealed class CompactRecovery(BlobReader reader, ReadingCommittees reading, RepairBudget repairs) : IDisposable
{
    private const int MaxVerdicts = 4096;

    // Repairs pause during a storage challenge, so the challenge's checks need their own budget.
    private readonly RepairBudget _challenges = new(isPaused: static () => false, repairs.Time);
    private readonly ConcurrentDictionary<(BlobId, RepairBudget), Lazy<Task<CompactVerdict>>> _checks = new();
    private readonly ConcurrentDictionary<BlobId, CompactVerdict> _verdicts = new();
    private long _decodes;

    /// <summary>The number of decodes since startup.</summary>
    public long Decodes => Interlocked.Read(ref _decodes);

    /// <summary>Returns the memory needed for the columns that are read, and for those that are rebuilt.</summary>
    public static long MemoryOf(VerifiedBlobMetadata metadata, int rebuilt) =>
        (long)metadata.Geometry.ColumnLength * (metadata.Geometry.SourceColumns + rebuilt);

    /// <summary>Returns the result of a recent decode, or null. A blob's consistency never changes.</summary>
    public CompactVerdict? FindVerdict(BlobId blob) => _verdicts.TryGetValue(blob, out CompactVerdict verdict) ? verdict : null;

    /// <summary>Checks, for a storage challenge, whether a blob can be recovered now and is consistent.</summary>
    public Task<CompactVerdict> CheckAsync(BlobId blob, CancellationToken cancellationToken) =>
        JoinCheck(blob, _challenges).WaitAsync(cancellationToken);

    /// <summary>Works like <see cref="CheckAsync"/>, but within the repair budget.</summary>
    public Task<CompactVerdict> CheckAsRepairAsync(BlobId blob) => JoinCheck(blob, repairs);

    /// <summary>Fills the target's columns. Returns false if the blob is inconsistent, in which case they must not be used.</summary>
    /// <exception cref="BlobUnavailableException">Too few valid columns are available.</exception>
    public async Task<bool> DecodeAsync(
        VerifiedBlobMetadata metadata, RepairedSlivers? target, HashSet<ObjectId> incompleteNodes, BoundedWork work)
    {
        BlobId blob = metadata.BlobId;
        if (FindVerdict(blob) == CompactVerdict.Inconsistent)
            return false;

        // All nodes of this process sign the verdict, which can erase the blob. One memory error must not be enough for that.
        bool isConsistent = await TryRebuildAsync() || await TryRebuildAsync();
        if (_verdicts.Count >= MaxVerdicts)
            _verdicts.Clear();
        _verdicts[blob] = isConsistent ? CompactVerdict.Consistent : CompactVerdict.Inconsistent;
        return isConsistent;

        async Task<bool> TryRebuildAsync()
        {
            using FetchedColumns columns =
                await reader.FetchColumnsAsync(metadata, reading.For(blob), incompleteNodes, work, CancellationToken.None);
            bool hasSameId = await work.RunAsync(() => Rebuild(columns), CancellationToken.None);
            Interlocked.Increment(ref _decodes);
            return hasSameId;
        }

        bool Rebuild(FetchedColumns columns)
        {
            EncodingOptions options = new() { MaxDegreeOfParallelism = work.AvailableThreads };
            return CompactRepair.TryRebuild(metadata, columns.Slivers, target?.Pairs ?? [], target?.Memory, options);
        }
    }

    public void Dispose() => _challenges.Dispose();

    private Task<CompactVerdict> JoinCheck(BlobId blob, RepairBudget budget) =>
        _checks.GetOrAdd((blob, budget), _ => new(() => Task.Run(() => RunCheckAsync(blob, budget)))).Value;

    private async Task<CompactVerdict> RunCheckAsync(BlobId blob, RepairBudget budget)
    {
        try
        {
            VerifiedBlobMetadata metadata = await reader.ReadMetadataAsync(blob, reading.For(blob), CancellationToken.None);
            bool isConsistent = false;
            await budget.RunAsync(
                MemoryOf(metadata, rebuilt: 0), async work => isConsistent = await DecodeAsync(metadata, target: null, [], work));
            return isConsistent ? CompactVerdict.Consistent : CompactVerdict.Inconsistent;
        }
        catch (BlobUnavailableException)
        {
            return CompactVerdict.Unavailable;
        }
        finally
        {
            _checks.TryRemove((blob, budget), out _);
        }
    }
}
