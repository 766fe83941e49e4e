using System.Collections.Concurrent;
using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Healing.Compact;

/// <summary>The result of an attempt to recover a column blob.</summary>
internal enum CompactVerdict
{
    Consistent,
    Inconsistent,

    /// <summary>Too few valid columns are available. This says nothing about the blob's consistency.</summary>
    Unavailable,
}

/// <summary>
/// Decodes column blobs from verified columns and encodes them again. This yields any lost column, and shows whether the blob is
/// consistent. Concurrent checks by the nodes of a process share one decode.
/// </summary>
internal sealed class CompactRecovery(BlobReader reader, ReadingCommittees reading, RepairBudget repairs, string spoolFolder) : IDisposable
{
    private const int MaxVerdicts = 4096;
    private const int WindowsPerBudget = 8;

    // Repairs pause during a storage challenge, so the challenge's checks need their own budget.
    private readonly RepairBudget _challenges = new(isPaused: static () => false, repairs.Time);
    private readonly ConcurrentDictionary<(BlobId, RepairBudget), Lazy<Task<CompactVerdict>>> _checks = new();
    private readonly ConcurrentDictionary<BlobId, CompactVerdict> _verdicts = new();
    private long _decodes;

    /// <summary>The number of decodes since startup.</summary>
    public long Decodes => Interlocked.Read(ref _decodes);

    /// <summary>
    /// The memory limit for decoding one blob. If the blob's slivers exceed it, the blob is decoded a few rows at a time.
    /// </summary>
    public long MaxBytes { get; set; } = RepairBudget.MaxBytes;

    /// <summary>Returns the memory needed for the columns that are read, and for those that are rebuilt.</summary>
    public long MemoryOf(VerifiedBlobMetadata metadata, int rebuilt) =>
        FitsInMemory(metadata) ? (long)metadata.Geometry.ColumnLength * (metadata.Geometry.SourceColumns + rebuilt) : MaxBytes;

    /// <summary>Creates a decoder that rebuilds the columns of the given shards. A column is a sliver of a column blob.</summary>
    public IColumnDecode Prepare(VerifiedBlobMetadata metadata, IEnumerable<ShardIndex> wanted) => FitsInMemory(metadata)
        ? new WholeColumnDecode(reader, metadata, wanted)
        : new WindowedColumnDecode(reader, metadata, wanted, spoolFolder, MaxBytes / WindowsPerBudget);

    /// <summary>Returns the result of a recent decode, or null. A blob's consistency never changes.</summary>
    public CompactVerdict? FindVerdict(BlobId blob) => _verdicts.TryGetValue(blob, out CompactVerdict verdict) ? verdict : null;

    /// <summary>Checks, for a storage challenge, whether a blob can be recovered now and is consistent.</summary>
    public Task<CompactVerdict> CheckAsync(BlobId blob, CancellationToken cancellationToken) =>
        JoinCheck(blob, _challenges).WaitAsync(cancellationToken);

    /// <summary>Works like <see cref="CheckAsync"/>, but within the repair budget.</summary>
    public Task<CompactVerdict> CheckAsRepairAsync(BlobId blob) => JoinCheck(blob, repairs);

    /// <summary>Decodes lost columns. Returns false if the blob is inconsistent, in which case the columns must not be stored.</summary>
    /// <exception cref="BlobUnavailableException">Too few valid columns are available.</exception>
    public async Task<bool> RebuildAsync(BlobId blob, IColumnDecode decode, HashSet<ObjectId> incompleteNodes, BoundedWork work)
    {
        // Try the fast path first: decode only the lost columns, from unverified input. This is safe, because each result is checked
        // against its Merkle root. Only DecodeAllAsync can tell whether the whole blob is consistent.
        bool isInconsistent = FindVerdict(blob) == CompactVerdict.Inconsistent;
        if (isInconsistent || !await decode.TryDecodeWantedAsync(reading.For(blob), incompleteNodes, work))
            return await DecodeAllAsync(blob, decode, incompleteNodes, work);
        Interlocked.Increment(ref _decodes);
        return true;
    }

    public void Dispose() => _challenges.Dispose();

    /// <summary>Encodes the whole blob again from verified columns, and returns whether it is consistent.</summary>
    private async Task<bool> DecodeAllAsync(BlobId blob, IColumnDecode decode, HashSet<ObjectId> incompleteNodes, BoundedWork work)
    {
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
            bool hasSameId = await decode.TryRunAsync(reading.For(blob), incompleteNodes, work);
            Interlocked.Increment(ref _decodes);
            return hasSameId;
        }
    }

    private bool FitsInMemory(VerifiedBlobMetadata metadata) =>
        (long)metadata.Geometry.ColumnLength * metadata.Geometry.Columns <= MaxBytes;

    private Task<CompactVerdict> JoinCheck(BlobId blob, RepairBudget budget) =>
        _checks.GetOrAdd((blob, budget), _ => new(() => Task.Run(() => RunCheckAsync(blob, budget)))).Value;

    private async Task<CompactVerdict> RunCheckAsync(BlobId blob, RepairBudget budget)
    {
        try
        {
            VerifiedBlobMetadata metadata = await reader.ReadMetadataAsync(blob, reading.For(blob), CancellationToken.None);
            bool isConsistent = false;
            await budget.RunAsync(MemoryOf(metadata, rebuilt: 0), async work =>
            {
                await using IColumnDecode decode = Prepare(metadata, wanted: []);
                isConsistent = await DecodeAllAsync(blob, decode, [], work);
            });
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
