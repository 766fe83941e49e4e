using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Disks;

/// <summary>
/// Drains the disks that are being removed from a node, and deletes duplicates from disks that have come back online. A moved blob is
/// deleted from its old disk, so the work resumes where it stopped after a restart. Not thread-safe.
/// </summary>
internal sealed class BlobMover(DiskSet disks, BlobPlacement placement)
{
    private const int StepBlobs = 256;
    private const long StepBytes = 64 << 20;

    private readonly Dictionary<DiskStore, BlobId?> _cursors = [];

    private readonly Dictionary<DiskStore, StoreUnreachableException> _skipped = [];
    private int _failedPasses;

    private sealed record Copy(BlobId Blob, DiskStore Target);

    /// <summary>Moves some blobs, with one sync for all of them. Returns false if there was nothing to do.</summary>
    /// <exception cref="StoreUnwritableException">No other disk accepts the blobs, so they stay where they are.</exception>
    /// <exception cref="StoreUnreachableException">A pass skipped blobs whose files cannot be opened. The next pass retries.</exception>
    public async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        DiskStore[] due = Array.FindAll(disks.InService, static disk => disk.IsLeaving);
        if (due is [])
            due = Array.FindAll(disks.InService, static disk => disk.MayHaveDuplicates);
        if (due is [])
            return false;

        DiskStore source = due[_failedPasses % due.Length];
        if (source.Store.ListBlobs(_cursors.GetValueOrDefault(source), StepBlobs) is { Count: > 0 } page)
            await MoveAsync(source, page, cancellationToken);
        else
            await EndPassAsync(source, cancellationToken);
        return true;
    }

    private async Task EndPassAsync(DiskStore source, CancellationToken cancellationToken)
    {
        _cursors.Remove(source);
        if (_skipped.Remove(source, out StoreUnreachableException? error))
        {
            _failedPasses++;
            throw error;
        }

        source.MayHaveDuplicates = false;
        if (source.IsLeaving && await IsEmptiedAsync(source, cancellationToken))
            disks.Remove(source);
    }

    /// <summary>
    /// Returns whether the disk has been drained, and verifies its index against the log because the operator will wipe the disk. A
    /// read-only disk counts as drained although it keeps its originals.
    /// </summary>
    private static async ValueTask<bool> IsEmptiedAsync(DiskStore source, CancellationToken cancellationToken)
    {
        if (source.Store.GetStatistics() is { Blobs: > 0, Unwritable: null })
            return false;
        try
        {
            return source.Store is not ILocalStore local || await local.VerifyIndexAsync(cancellationToken);
        }
        catch (IOException exception)
        {
            throw new StoreUnreachableException($"{source.Folder} cannot be read: {exception.Message}", exception);
        }
    }

    private async Task MoveAsync(DiskStore source, IReadOnlyList<BlobId> page, CancellationToken cancellationToken)
    {
        List<Copy> copies = [];
        int done = 0;
        for (long bytes = 0; done < page.Count && bytes < StepBytes; done++)
        {
            BlobId blob = page[done];
            using BlobLock held = await placement.LockAsync(blob, cancellationToken);
            if (!source.IsLeaving && !placement.FindHolders(blob).Any(other => other != source && !other.IsReadOnly))
                continue;
            try
            {
                DiskStore target = await placement.CopyOffAsync(blob, source, cancellationToken);
                if (BlobPlacement.HasUnreadable(blob, source, target))
                    _skipped[source] = new StoreUnreachableException($"A part of blob {blob} in {source.Folder} has to be healed first.");
                else
                    copies.Add(new Copy(blob, target));
            }
            catch (StoreUnreachableException exception)
            {
                _skipped[source] = exception;
            }

            bytes += source.Store.ListSlivers(blob).Sum(key => (long)(source.Store.FindSliverLength(key) ?? 0));
        }

        if (copies is [] || await CommitAsync(source, copies, cancellationToken))
            _cursors[source] = page[done - 1];
    }

    /// <summary>
    /// Syncs the copies and deletes the originals. Returns false if a copy is now incomplete, so the step must be repeated.
    /// </summary>
    private async Task<bool> CommitAsync(DiskStore source, List<Copy> copies, CancellationToken cancellationToken)
    {
        IEnumerable<DiskStore> targets = copies.Select(static copy => copy.Target).Distinct();
        await Task.WhenAll(targets.Select(target => disks.FlushAsync(target, cancellationToken)));
        disks.RecordMove();

        bool isComplete = true;
        foreach ((BlobId blob, DiskStore target) in copies)
        {
            using BlobLock held = await placement.LockAsync(blob, cancellationToken);
            isComplete &= await placement.DeleteOriginalsAsync(blob, target, cancellationToken);
        }

        if (!source.IsReadOnly)
            await disks.FlushAsync(source, cancellationToken);
        return isComplete;
    }
}
