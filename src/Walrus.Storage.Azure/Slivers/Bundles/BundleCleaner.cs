using Azure;
using System.Runtime.ExceptionServices;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>
/// Frees the space of deleted entries, one page at a time, by deleting empty bundles and rewriting bundles with holes. It skips a blob for
/// which Azure rejects the request, so that the others are not blocked. A rewrite does not free space by itself: the original bundle must
/// then pass the <see cref="GarbageCheck"/> like any other. This class is not thread-safe.
/// </summary>
internal sealed class BundleCleaner(GarbageCheck check, BundleIndex index, IndexSync sync, BundleReader reader, BundleWriter writer)
{
    // A new generation starts after this many uploads, which roughly limits the number of bundles that are listed at startup.
    private const int BundlesPerGeneration = 1000;
    private const int DeletionsPerPage = 1024, RewritesPerPage = 64, AtOnce = 8;

    private string? _deletedTo;
    private BlobId? _rewrittenTo;
    private uint _generationStart;
    private long _rewrittenBytes;
    private bool _isPostponed;

    public long RewrittenBytes => Interlocked.Read(ref _rewrittenBytes);

    /// <summary>
    /// Skips the next rewrite. Shards are deleted one at a time, and a bundle should be copied only after the last deletion.
    /// </summary>
    public void Postpone() => Volatile.Write(ref _isPostponed, true);

    /// <summary>Processes one page, and returns whether more work remains.</summary>
    public async Task<bool> StepAsync(IOwedEntries owed, bool mayRewrite, CancellationToken cancellationToken)
    {
        bool isPostponed = Interlocked.Exchange(ref _isPostponed, false);
        writer.DiscardFailedCopies();
        List<string> garbage = index.ListGarbage(_deletedTo, DeletionsPerPage);
        if (garbage.Count > 0 && !await owed.TryCatchUpAsync(cancellationToken))
            garbage.Clear();
        if (garbage.Count > 0 || writer.Refusal is not null || writer.Started - _generationStart >= BundlesPerGeneration)
            await BeginGenerationAsync(cancellationToken);
        else
            await sync.RequireOwnershipAsync(cancellationToken);

        List<BlobId> blobs = mayRewrite && !isPostponed ? index.ListBlobsWithHoles(_rewrittenTo, RewritesPerPage) : [];
        _deletedTo = garbage.Count == DeletionsPerPage ? garbage[^1] : null;
        _rewrittenTo = blobs.Count == RewritesPerPage ? blobs[^1] : null;
        Task deleting = ForEachAsync(garbage, (path, token) => check.SettleAsync(path, owed, token), cancellationToken);
        await Task.WhenAll(deleting, ForEachAsync(blobs, RewriteAsync, cancellationToken));
        return !isPostponed && (_deletedTo is not null || blobs.Count > 0);
    }

    private async Task BeginGenerationAsync(CancellationToken cancellationToken)
    {
        await sync.AdvanceAsync(cancellationToken);
        writer.Refusal = null;
        _generationStart = writer.Started;
        uint open = writer.FindOpenGeneration();
        index.Update(header => header with { ReplayFrom = open });
    }

    private async Task RewriteAsync(BlobId blob, CancellationToken cancellationToken)
    {
        foreach (Bundle bundle in index.Find(blob).Bundles.Where(static bundle => bundle.HasHoles))
        {
            EntryRead[] reads = await reader.ReadAsync(bundle.Slots.Select(slot => new EntryKey(blob, slot)), cancellationToken);
            try
            {
                if (Array.Exists(reads, static read => read.IsDamaged))
                    index.RecordUnreportedLoss();
                List<NewPart> parts =
                    [.. from read in reads where read.Bytes is not null select new NewPart(read.Key.Slot, read.Bytes!.Memory)];
                if (parts.Count > 0)
                    await writer.ReplaceAsync(bundle.Name, parts, cancellationToken);
                Interlocked.Add(ref _rewrittenBytes, parts.Sum(static part => part.Bytes.Length));
            }
            finally
            {
                Array.ForEach(reads, static read => read.Bytes?.Dispose());
            }
        }
    }

    /// <summary>
    /// Processes the items of a page. An outage stops the work immediately. An error that affects only one Azure blob, such as a lease or
    /// the archive tier, is thrown after the other items are processed.
    /// </summary>
    private static async Task ForEachAsync<T>(List<T> page, Func<T, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        ExceptionDispatchInfo? refusal = null;
        ParallelOptions options = new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(page, options, async (item, token) =>
        {
            try
            {
                await work(item, token);
            }
            catch (RequestFailedException ex) when (AzureErrors.IsConditionNotMet(ex))
            {
                refusal = ExceptionDispatchInfo.Capture(ex);
            }
        });
        refusal?.Throw();
    }
}
