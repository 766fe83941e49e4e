using System.Collections.Frozen;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Challenges;

/// <summary>Thrown when a read times out while reads are paused for a storage challenge.</summary>
internal sealed class ReadsPausedException() : Exception(HeldRead.Message);

/// <summary>
/// Pauses reads of the blobs that a storage challenge samples, so that no node can answer with other nodes' slivers. Before a round is
/// opened, this affects every eligible blob. Afterwards, it affects only the sampled blobs.
/// </summary>
internal sealed class ReadPause(LedgerReplica replica, NetworkClock clock)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(250);

    // No reads are paused before this time, regardless of the ledger's state.
    private ulong _quietUntilMs;
    private Challenged? _challenged;

    /// <summary>
    /// Disables the pause if one operator runs the whole committee, because that operator's nodes could share slivers anyway.
    /// </summary>
    internal SoleOperator? Operator { get; init; }

    /// <summary>Whether a round is running, as far as this process knows. Background work avoids the disks during a round.</summary>
    public bool IsOn => Find(clock.GetUnixMilliseconds()) is not null;

    /// <summary>Waits until the blob can be read. Completes immediately if reads of the blob are not paused.</summary>
    /// <exception cref="ReadsPausedException">The wait takes more than ten seconds.</exception>
    public ValueTask WaitAsync(BlobId blob, CancellationToken cancellation) =>
        IsHeld(blob) ? new ValueTask(WaitWhileAsync(() => IsHeld(blob), cancellation)) : ValueTask.CompletedTask;

    /// <summary>Waits until no round is running.</summary>
    /// <exception cref="ReadsPausedException">The wait takes more than ten seconds.</exception>
    public ValueTask WaitForAllAsync(CancellationToken cancellation) =>
        IsOn ? new ValueTask(WaitWhileAsync(() => IsOn, cancellation)) : ValueTask.CompletedTask;

    private bool IsHeld(BlobId blob) => Find(clock.GetUnixMilliseconds()) switch
    {
        null => false,
        _ when Operator?.OwnsCommittee() == true => false,
        { Opening: { } opening } round => BlobsOf(round, opening).Contains(blob),
        _ => replica.Read(machine => machine.IsEligible(blob)),
    };

    private async Task WaitWhileAsync(Func<bool> isHeld, CancellationToken cancellationToken)
    {
        const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;
        TimeProvider time = clock.Underlying;
        long started = time.GetTimestamp();
        for (Task moved = replica.NextMove(); isHeld(); moved = replica.NextMove())
        {
            if (time.GetElapsedTime(started) >= MaxWait)
                throw new ReadsPausedException();
            // The pause ends with a new block, or on a deadline if no block arrives.
            await moved.WaitAsync(Recheck, time, cancellationToken).ConfigureAwait(Quietly);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns the round that is pausing reads, or null.</summary>
    private ChallengeRound? Find(ulong nowMs)
    {
        if (nowMs < Volatile.Read(ref _quietUntilMs))
            return null;
        (ChallengeRound? round, ulong quietUntilMs) = replica.Read(machine => Lookup(machine, nowMs));
        Volatile.Write(ref _quietUntilMs, quietUntilMs);
        return round;
    }

    private static (ChallengeRound? Round, ulong QuietUntilMs) Lookup(LedgerMachine machine, ulong nowMs)
    {
        if (machine.ChallengeSchedule is not { } schedule)
            return (null, 0);
        // If the ledger stalls, reads are paused for only one round. That is the round that was running at the last block, or else the next
        // round that is due.
        if ((machine.RunningRound ?? FindDueRound(machine, schedule, nowMs)) is { } round)
            return (nowMs < LatestEndMs(round, schedule) ? round : null, 0);
        int next = schedule.RoundAt(nowMs) + 1 ?? 0;
        return (null, next < schedule.Rounds ? schedule.PauseMs(next) : schedule.EndMs);
    }

    private static ChallengeRound? FindDueRound(LedgerMachine machine, ChallengeSchedule schedule, ulong nowMs) =>
        machine.ChallengeBlockDueMs is { } due && due <= nowMs && schedule.RoundAt(due) is { } number
            ? new ChallengeRound((byte)number)
            : null;

    /// <summary>Returns the latest time at which the round can end, given its current state and the allowed clock skew.</summary>
    private static ulong LatestEndMs(ChallengeRound round, ChallengeSchedule schedule) =>
        (round.Opening?.CommitByMs ?? schedule.OpenUntilMs(round.Number)) + 2 * schedule.Settings.SkewMs;

    /// <summary>Returns the blobs that a round samples. The result is cached.</summary>
    private FrozenSet<BlobId> BlobsOf(ChallengeRound round, ChallengeOpening opening)
    {
        if (Volatile.Read(ref _challenged) is { } known && known.Seed == opening.Seed)
            return known.Blobs;
        Challenged found = new(opening.Seed, (replica.Read(machine => machine.ChallengedBlobs(round.Number)) ?? []).ToFrozenSet());
        Volatile.Write(ref _challenged, found);
        return found.Blobs;
    }

    private sealed record Challenged(ChallengeSeed Seed, FrozenSet<BlobId> Blobs);
}
