using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Expiry;

/// <summary>Removes ended copies from the records of their blobs (control plane 5.7).</summary>
/// <remarks>
/// With <see cref="Feature.GradualExpiry"/>, each block removes a limited number, and lookups hide the rest. Voting cannot end before
/// all are removed, so the remaining copies always have the current epoch as their end.
/// </remarks>
internal static class ExpiryRules
{
    public const int CopiesPerBlock = 1000;

    /// <summary>Runs in the epoch change, once the new epoch is current.</summary>
    public static void BeginEpoch(LedgerState state)
    {
        if (state.IsActive(Feature.GradualExpiry))
        {
            state.Expiry.Value = ExpiryCursor.Start;
            return;
        }

        foreach (BlobId blob in ListCandidates(state, state.Now).Order())
        {
            if (state.Blobs.Find(blob) is { } info && info.Objects.Values.Any(copy => copy.End <= state.Now))
                BlobRegistry.Put(state, info.ExpiredAt(state.Now));
        }

        PoolSchedule.Expire(state, state.Now);
    }

    /// <summary>Removes the next ended copies, after the last transaction of a block.</summary>
    public static void Sweep(LedgerState block, int registrations)
    {
        // The index does not have this block's changes yet, such as a registration just before the epoch change.
        foreach (BlobId blob in block.Blobs.ChangedKeys.Order())
            RemoveEnded(block, blob);

        long budget = CopiesPerBlock + registrations;
        foreach (ExpiryCursor step in ListSteps(block, block.Expiry.Value))
        {
            if (budget <= 0)
            {
                block.Expiry.Value = step;
                return;
            }

            BlobInfo? info = block.Blobs.Find(step.Blob);
            budget -= info is null ? 1 : Math.Max(1, info.Objects.Count + info.Pooled.Count);
            RemoveEnded(block, step.Blob);
        }

        block.Markets.PoolEnds.Remove(block.Now);
        block.Expiry.Value = ExpiryCursor.Done;
    }

    /// <summary>Returns a record without the copies that await removal, or the same instance if it has none.</summary>
    public static BlobInfo WithoutEnded(LedgerState state, BlobInfo info)
    {
        if (!state.IsExpiring)
            return info;
        ImmutableSortedSet<ObjectId> endedPools = PoolSchedule.EndingAt(state, state.Now);
        BlobInfo live = info.ExpiredAt(state.Now);
        foreach (PooledObjectInfo copy in info.Pooled.Values)
        {
            if (endedPools.Contains(copy.Pool))
                live = live.PooledGone(copy.Id);
        }

        return live;
    }

    /// <summary>Removes the ended copies of one blob, if it has any.</summary>
    public static void RemoveEnded(LedgerState state, BlobId blob)
    {
        if (state.Blobs.Find(blob) is not { } stored)
            return;
        BlobInfo live = WithoutEnded(state, stored);
        if (!ReferenceEquals(live, stored))
            BlobRegistry.Put(state, live);
    }

    /// <summary>Lists the remaining work. Each pool begins with a step without a blob, so that empty pools use up the budget too.</summary>
    private static IEnumerable<ExpiryCursor> ListSteps(LedgerState block, ExpiryCursor cursor)
    {
        if (cursor.Pool is null)
        {
            foreach (BlobId blob in block.CommittedIndexes!.EndingAt(block.Now, cursor.Blob))
                yield return cursor with { Blob = blob };
        }

        ImmutableSortedSet<ObjectId> pools = PoolSchedule.EndingAt(block, block.Now);
        int found = pools.IndexOf(cursor.Pool ?? default);
        for (int i = found < 0 ? ~found : found; i < pools.Count; i++)
        {
            StoragePool pool = (StoragePool)block.Objects.Find(pools[i])!;
            BlobId first = pool.Id == cursor.Pool ? cursor.Blob : default;
            foreach (BlobId blob in pool.Blobs.Keys.Prepend(default).SkipWhile(blob => blob < first))
                yield return cursor with { Pool = pool.Id, Blob = blob };
        }
    }

    /// <summary>Lists all blobs that have a copy with this end. The result may also contain duplicates and other blobs.</summary>
    private static IEnumerable<BlobId> ListCandidates(LedgerState? layer, Epoch end) =>
        layer is null ? [] : layer.Indexes?.EndingAt(end) ?? layer.Blobs.ChangedKeys.Concat(ListCandidates(layer.Parent, end));
}
