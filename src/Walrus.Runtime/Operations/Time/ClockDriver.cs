using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Time;

/// <summary>A reading of the network's clock.</summary>
internal readonly record struct ClockReading(DateTimeOffset Now, Epoch Epoch);

/// <summary>
/// Advances the clock of a development network from one deadline to the next, and waits at each until the ledger has acted on it. Skipping
/// a week therefore produces the same blocks as waiting a week.
/// </summary>
internal sealed class ClockDriver(
    NetworkClock clock, LedgerReplica replica, ILedgerOrderer ledger, ChallengePace? challenge = null) : IDisposable
{
    private static readonly TimeSpan StageTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SlowMember = TimeSpan.FromSeconds(3);
    private readonly SemaphoreSlim _lock = new(1, 1);

    /// <summary>Work outside the ledger that the clock waits for after each step, such as extending blobs before they expire.</summary>
    internal ConcurrentQueue<Func<CancellationToken, Task>> AfterStep { get; } = new();

    /// <summary>Work that must be done at the current time, before the clock advances.</summary>
    internal ConcurrentQueue<Func<CancellationToken, Task>> BeforeAdvance { get; } = new();

    /// <summary>
    /// The service that collects challenge transcripts. The clock stops for it at the end of a challenge, because nodes serve their answers
    /// only until the epoch ends.
    /// </summary>
    internal TranscriptKeeper? Transcripts { get; set; }

    /// <summary>
    /// Returns whether the clock must also stop at each midnight. Lifecycle rules fall due then, and one rule's result can start the days
    /// of another.
    /// </summary>
    internal Func<Task<bool>>? StopsAtMidnight { get; set; }

    /// <summary>Returns the current time and epoch.</summary>
    public ClockReading Read() => new(clock.GetUtcNow(), replica.Read(static machine => machine.Epoch));

    /// <summary>Moves the clock by <paramref name="span"/>.</summary>
    public async Task AdvanceAsync(TimeSpan span, CancellationToken cancellation = default)
    {
        await _lock.WaitAsync(cancellation);
        try
        {
            await RunAsync(BeforeAdvance, cancellation);
            DateTimeOffset target = clock.GetUtcNow() + span;
            while (clock.GetUtcNow() < target)
                await StepAsync(target, cancellation);
        }
        finally
        {
            _lock.Release();
        }
    }

    /// <summary>Moves the clock until <paramref name="count"/> more epochs have started and settled.</summary>
    public async Task AdvanceEpochsAsync(uint count, CancellationToken cancellation = default)
    {
        await _lock.WaitAsync(cancellation);
        try
        {
            await RunAsync(BeforeAdvance, cancellation);
            Epoch target = Read().Epoch.Plus(count);
            while (Inspect() is { } now && (now.Epoch < target || now.Kind == EpochPhaseKind.ChangeSync))
                await StepAsync(DateTimeOffset.MaxValue, cancellation);
        }
        finally
        {
            _lock.Release();
        }
    }

    /// <summary>
    /// Advances the clock to the ledger's time. If an incorrect clock has written a future time to the ledger, epochs would otherwise stall
    /// until that time.
    /// </summary>
    /// <returns>The amount that the clock was advanced, or zero if the ledger is not ahead.</returns>
    public async Task<TimeSpan> CatchUpAsync(CancellationToken cancellation = default)
    {
        await _lock.WaitAsync(cancellation);
        try
        {
            if (replica.Copier is { } copier)
                return copier.Dates.Consent();
            TimeSpan ahead = clock.BehindLedger(replica);
            if (ahead <= GuardedClock.Tolerance)
                return TimeSpan.Zero;
            await replica.WaitForPositionAsync(await ledger.AdvanceClockAsync(ahead), cancellation);
            return ahead;
        }
        finally
        {
            _lock.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    /// <summary>
    /// Advances the clock to the next deadline of the epoch or its storage challenge, or to <paramref name="target"/> if that is earlier.
    /// </summary>
    private async Task StepAsync(DateTimeOffset target, CancellationToken cancellationToken)
    {
        // Voting cannot end while blocks are removing expired blobs.
        for (Task moved = replica.NextMove(); replica.Read(static machine => machine.IsExpiring); moved = replica.NextMove())
            await moved.WaitAsync(StageTimeout, clock.Underlying, cancellationToken);

        DateTimeOffset midnight = new(clock.GetUtcNow().UtcDateTime.Date.AddDays(1), TimeSpan.Zero);
        if (midnight < target && StopsAtMidnight is not null && await StopsAtMidnight())
            target = midnight;

        Stage stage = Inspect();
        DateTimeOffset next = stage.Deadline is { } due && due < target ? due : target;
        if (stage.Deadline is not null && challenge?.FindNext(clock.GetUtcNow()) is { } step && step < next)
        {
            await MoveToAsync(step, cancellationToken);
            await challenge.SettleAsync(cancellationToken);
        }
        else if (stage.Deadline is not null && Transcripts?.FindNext() is { } end && end <= next)
        {
            await MoveToAsync(end, cancellationToken);
            await Transcripts.GatherAsync(cancellationToken);
        }
        else if (stage.Deadline is { } deadline && deadline <= target)
        {
            await WaitForSlowMembersAsync(stage.Kind, cancellationToken);
            await MoveToAsync(deadline, cancellationToken);
            await WaitUntilPastAsync(stage, cancellationToken);
        }
        else if (stage.Deadline is null)
        {
            await WaitUntilPastAsync(stage, cancellationToken);
        }
        else
        {
            await MoveToAsync(target, cancellationToken);
        }

        await RunAsync(AfterStep, cancellationToken);
    }

    private static async Task RunAsync(IEnumerable<Func<CancellationToken, Task>> works, CancellationToken cancellationToken)
    {
        foreach (Func<CancellationToken, Task> work in works)
            await work(cancellationToken);
    }

    private async Task MoveToAsync(DateTimeOffset instant, CancellationToken cancellationToken)
    {
        TimeSpan by = instant - clock.GetUtcNow();
        if (by <= TimeSpan.Zero)
            return;
        // The journal stores whole milliseconds, so round up to be sure of reaching the deadline.
        long head = await ledger.AdvanceClockAsync(TimeSpan.FromMilliseconds(Math.Ceiling(by.TotalMilliseconds)));
        await replica.WaitForPositionAsync(head, cancellationToken);
        if (replica.OrdersByCommittee)
            await WaitForVoteAsync((ulong)instant.ToUnixTimeMilliseconds(), cancellationToken);
    }

    /// <summary>
    /// Waits briefly for slow members, because advancing the clock must not get them punished. One that is still fetching its new shards
    /// when voting ends would fail the storage challenge, and one that misses two epochs is marked absent.
    /// </summary>
    private async Task WaitForSlowMembersAsync(EpochPhaseKind ending, CancellationToken cancellationToken)
    {
        if (ending == EpochPhaseKind.ChangeSync)
            return;
        Task patience = Task.Delay(SlowMember, clock.Underlying, cancellationToken);
        for (Task moved = replica.NextMove(); replica.Read(AwaitsMember) && !patience.IsCompleted; moved = replica.NextMove())
            await Task.WhenAny(moved, patience);

        bool AwaitsMember(LedgerMachine machine) => machine.CurrentCommittee.Members.Any(member =>
            machine.FindNode(member.Node)!.LastSyncDone < machine.Epoch && (ending == EpochPhaseKind.NextSelected
                ? machine.IsActive(Feature.OpenNetwork) && !machine.IsKept(member.Node)
                : machine.CertifiedCount > 0 && HasNewShards(machine, member)));

        static bool HasNewShards(LedgerMachine machine, CommitteeMember member) =>
            machine.PreviousCommittee is { } previous && member.Shards.Except(previous.Find(member.Node)?.Shards ?? []).Any();
    }

    private async Task WaitForVoteAsync(ulong instantMs, CancellationToken cancellationToken)
    {
        long started = clock.Underlying.GetTimestamp();
        bool IsEarlier() => replica.Read(machine => machine.Head.Header.TimestampMs < instantMs);
        for (Task moved = replica.NextMove(); IsEarlier(); moved = replica.NextMove())
        {
            if (clock.Underlying.GetElapsedTime(started) > StageTimeout)
                throw new TimeoutException("The clock did not move: operators with two thirds of the shards must run with --dev true.");
            await moved.WaitAsync(StageTimeout, clock.Underlying, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private async Task WaitUntilPastAsync(Stage stage, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(StageTimeout, clock.Underlying);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            for (Task moved = replica.NextMove(); Inspect() == stage; moved = replica.NextMove())
                await moved.WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new TimeoutException($"The clock has waited for {StageTimeout.TotalSeconds} s. {replica.Read(ExplainHalt)}");
        }
    }

    private static string ExplainHalt(LedgerMachine machine)
    {
        if (machine.EpochStatus.Phase.Kind != EpochPhaseKind.ChangeSync)
            return $"Epoch {machine.Epoch} cannot go on, because too few storage nodes respond. Start or heal the others.";
        IEnumerable<string> silent = machine.CurrentCommittee.Members.Select(member => machine.FindNode(member.Node)!)
            .Where(node => node.LastSyncDone < machine.Epoch).Select(static node => node.Name).Order(StringComparer.Ordinal);
        return $"Epoch {machine.Epoch} cannot begin until nodes with more than two thirds of the shards confirm it. "
            + $"Start or heal those that have not: {string.Join(", ", silent)}.";
    }

    private Stage Inspect()
    {
        EpochStatus status = replica.Read(static machine => machine.EpochStatus);
        return new Stage(status.Epoch, status.Phase.Kind, status.NextDeadline());
    }

    private readonly record struct Stage(Epoch Epoch, EpochPhaseKind Kind, DateTimeOffset? Deadline);
}
