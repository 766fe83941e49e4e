using System.Collections.Frozen;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;

namespace Walrus.Grains.Challenges;

/// <summary>Reads are paused for a storage challenge, and the caller has waited long enough.</summary>
public sealed class ReadsPausedException() : Exception(HeldRead.Message);

/// <summary>
/// Keeps stored blobs from being read while a storage challenge asks for them, so that no node can answer with the slivers of others.
/// Before a round is opened that is every eligible blob, and after it those that are asked for.
/// </summary>
public sealed class ReadPause(LedgerReplica replica, NetworkClock clock)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(250);

    // Nothing is paused before this time, whatever the ledger says until then.
    private ulong _quietUntilMs;
    private Challenged? _challenged;

    /// <summary>Nodes of one operator could share their slivers anyway. So where they are the whole committee, no blob is held.</summary>
    internal SoleOperator? Operator { get; init; }

    /// <summary>Whether a round runs, as far as is known here. Background work leaves the disks alone meanwhile.</summary>
    public bool IsOn => Find(clock.GetUnixMilliseconds()) is not null;

    /// <summary>Completes at once, or when the blob may be read again.</summary>
    /// <exception cref="ReadsPausedException">That takes more than ten seconds.</exception>
    public ValueTask WaitAsync(BlobId blob, CancellationToken cancellation) =>
        IsHeld(blob) ? new ValueTask(WaitWhileAsync(() => IsHeld(blob), cancellation)) : ValueTask.CompletedTask;

    /// <summary>Completes at once, or when no round runs.</summary>
    /// <exception cref="ReadsPausedException">That takes more than ten seconds.</exception>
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
            // A block ends the pause, or the clock does if none comes.
            await moved.WaitAsync(Recheck, time, cancellationToken).ConfigureAwait(Quietly);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>The round that reads wait for, or null.</summary>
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
        // A silent ledger pauses reads once: for the round that ran at its last block, or else for the first that became due after it.
        if ((machine.RunningRound ?? FindDueRound(machine, schedule, nowMs)) is { } round)
            return (nowMs < LatestEndMs(round, schedule) ? round : null, 0);
        int next = schedule.RoundAt(nowMs) + 1 ?? 0;
        return (null, next < schedule.Rounds ? schedule.PauseMs(next) : schedule.EndMs);
    }

    private static ChallengeRound? FindDueRound(LedgerMachine machine, ChallengeSchedule schedule, ulong nowMs) =>
        machine.ChallengeBlockDueMs is { } due && due <= nowMs && schedule.RoundAt(due) is { } number
            ? new ChallengeRound((byte)number)
            : null;

    /// <summary>The time by which the round, as it stands, is over on every correct clock.</summary>
    private static ulong LatestEndMs(ChallengeRound round, ChallengeSchedule schedule) =>
        (round.Opening?.CommitByMs ?? schedule.OpenUntilMs(round.Number)) + 2 * schedule.Settings.SkewMs;

    /// <summary>The blobs that a round asks for, looked up once.</summary>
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
