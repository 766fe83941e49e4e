using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Invariants;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Renewing;
using Walrus.Ledger.Staking;
using Walrus.Ledger.State;

namespace Walrus.Ledger;

/// <summary>
/// Checks the invariants that hold after every transaction and can be verified from the state alone. The cost is proportional to the size
/// of the state, so it is meant for tests and for checks at epoch changes.
/// </summary>
internal static class LedgerInvariants
{
    /// <summary>
    /// Returns a message for each invariant that the ledger's current state violates. The list is empty for a consistent ledger.
    /// </summary>
    public static IReadOnlyList<string> Check(LedgerMachine machine)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return Check(machine.State);
    }

    internal static IReadOnlyList<string> Check(LedgerState state) =>
    [
        .. Conservation(state), .. Space(state), .. LiveBytes(state), .. Blobs(state),
        .. StakeInvariants.Check(state),
        .. ActiveSetInvariants.Check(state),
        .. CommitteeInvariants.Check(state),
        .. PoolInvariants.Check(state),
        .. MarketInvariants.Check(state),
        .. GovernanceInvariants.Check(state),
        .. ChallengeInvariants.Check(state),
    ];

    /// <summary>Checks only T1, the conservation of WAL, which is fast enough to run after every transaction.</summary>
    internal static IEnumerable<string> Conservation(LedgerState state)
    {
        UInt128 total = state.System.Value.Burned + MarketInvariants.Held(state);
        foreach ((_, Account account) in state.Accounts.Unordered())
            total += account.Balance;
        foreach (RingEntry entry in state.System.Value.Ring.Entries)
            total += entry.Rewards;
        foreach ((_, LedgerObject item) in state.Objects.Unordered())
            total += item is StakedWal stake ? stake.Principal : item is SharedBlob shared ? shared.Funds : 0;
        foreach ((_, StakingPool pool) in state.Pools.Unordered())
            total += (UInt128)pool.RewardsPool + pool.Commission;
        if (total != state.System.Value.InitialSupply)
            yield return $"T1: {total} FROST are accounted for, of {state.System.Value.InitialSupply}";
    }

    // Checks S1, S3 and S4.
    private static IEnumerable<string> Space(LedgerState state)
    {
        IReadOnlyList<RingEntry> entries = state.System.Value.Ring.Entries;
        if (entries.Count != state.Rules.MaxEpochsAhead)
            yield return $"S1: the ring has {entries.Count} entries, not {state.Rules.MaxEpochsAhead}";
        for (int i = 0; i < entries.Count; i++)
        {
            if (entries[i].Epoch != state.Now.Plus((uint)i))
                yield return $"S1: entry {i} of the ring belongs to epoch {entries[i].Epoch}, not {state.Now.Plus((uint)i)}";
        }

        // Only the event blobs of this epoch may exceed the capacity.
        if ((UInt128)state.System.Value.TotalCapacity + state.Markets.EventBlobs.Value.UnpaidBytes < state.System.Value.UsedCapacity)
            yield return $"S3: {state.System.Value.UsedCapacity} bytes are sold, of {state.System.Value.TotalCapacity}";
    }

    // Checks the live byte counts. The objects give only a lower bound, because burned blobs and event blobs have no object.
    private static IEnumerable<string> LiveBytes(LedgerState state)
    {
        if (!state.IsActive(Feature.AssuredRenewals))
            yield break;
        LiveSpace live = state.Renewals.Space.Value;
        if (live.Bytes > state.System.Value.UsedCapacity)
            yield return $"Renewals 1: {live.Bytes} bytes are live, but only {state.System.Value.UsedCapacity} are sold";
        IEnumerable<KeyValuePair<Epoch, ulong>> bytesByEnd = ReservedPeriod.List(state)
            .AggregateBy(static period => period.End, 0UL, static (sum, period) => sum + period.LiveBytes);
        foreach ((Epoch end, ulong bytes) in bytesByEnd)
        {
            if (bytes > live.EndingAt(end))
                yield return $"Renewals 1: {bytes} bytes end at epoch {end}, but only {live.EndingAt(end)} are counted";
        }
    }

    // Checks S6 and the per-blob summaries of control plane 5.6.
    private static IEnumerable<string> Blobs(LedgerState state)
    {
        foreach ((_, LedgerObject item) in state.Objects.Ascending())
        {
            BlobObject? blob = item as BlobObject ?? (item as SharedBlob)?.Blob;
            if (blob is null)
                continue;
            if (state.Rules.EncodedSize(blob.EncodingType, blob.Size) > blob.Storage.Size)
                yield return $"S6: blob object {blob.Id} does not fit in its reservation";
            if (blob.CertifiedEpoch is { } certified && (certified < blob.RegisteredEpoch || certified >= blob.End))
                yield return $"S6: blob object {blob.Id} was certified in epoch {certified}, outside its life";
        }

        foreach ((_, BlobInfo info) in state.Blobs.Ascending())
        {
            if (BlobInfoCheck.Differs(info))
                yield return $"5.6: the counts of blob {info.BlobId} differ from its objects";
            if (info.Objects.Values.Any(item => item.End < state.Now || (item.End == state.Now && !state.IsExpiring)))
                yield return $"5.6: blob {info.BlobId} counts an object that has ended";
        }
    }
}
