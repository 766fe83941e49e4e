using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Client.Json;
using Walrus.Client.Watching;
using Walrus.Core;
using Walrus.Ledger.Releases;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Pruning;

/// <summary>The size above which the journal drops its oldest blocks.</summary>
internal sealed record JournalLimit(long Bytes)
{
    public const long Default = 10L << 30, None = long.MaxValue;
}

/// <summary>
/// Measures the journal, and decides its first block. A journal above its limit is pruned once every process has run this release for a
/// week, two snapshots follow its first block, and no bookmark lies before the older one. Decision 0081 explains the design.
/// </summary>
/// <param name="mover">Null in a process that takes no signed snapshots.</param>
internal sealed partial class JournalPruner(
    ILedgerJournal journal, JournalLimit limit, LedgerReplica replica, KnownBookmarks bookmarks, IEnumerable<IJournalHolds> holders,
    ClusterRelease release, NetworkClock clock, IMeterFactory meters, ILogger<JournalPruner> logger, BeginningMover? mover = null) : IJob
{
    private static readonly Release OfPruning = new(2, 0);
    private static readonly TimeSpan Probation = TimeSpan.FromDays(7), SavePeriod = TimeSpan.FromMinutes(10);

    // A trial reads the whole state, so one that has failed is repeated only after this long, or with other snapshots.
    private static readonly TimeSpan RetryPause = TimeSpan.FromHours(6);

    private TimeSpan? _countedAt;
    private TimeSpan _savedAt;
    private bool _hasSeenOlderRelease;
    private JournalHold? _hold;
    private (long Newer, TimeSpan Age, string Reason)? _failure;

    public JobOptions Options { get; } = new("journal_pruning") { StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromMinutes(1);

    /// <summary>The journal as of the last step, or null if it cannot be measured.</summary>
    public JournalBody? Status { get; private set; }

    public string? Progress => Status?.Describe();

    private bool IsBounded => limit.Bytes != JournalLimit.None && journal.CanPrune && !replica.OrdersByCommittee;

    public Task<StepResult> StepAsync(CancellationToken cancellationToken) => RunAsync(isSettling: false, cancellationToken);

    public Task<StepResult> SettleAsync(CancellationToken cancellationToken) => RunAsync(isSettling: true, cancellationToken);

    private async Task<StepResult> RunAsync(bool isSettling, CancellationToken cancellationToken)
    {
        try
        {
            string? wait = await DecideAsync(isSettling, cancellationToken);
            return StepResult.FailedIf(wait is null ? null : _failure?.Reason ?? ExplainDelay(wait));
        }
        catch (IOException exception)
        {
            // An absent database and a full disk have problems of their own, so this one is reported only if it lasts.
            LogPostponed(logger, exception.Message);
            return StepResult.FailedIf(ExplainDelay($"the end of a failure: {exception.Message.TrimEnd('.')}"));
        }
    }

    /// <summary>Prunes the journal if that is due and allowed. Returns what a pruning that is due waits for.</summary>
    private async Task<string?> DecideAsync(bool isSettling, CancellationToken cancellationToken)
    {
        if (_countedAt is null)
            await BeginAsync(cancellationToken);
        bool isDue = await MeasureAsync(cancellationToken) > limit.Bytes && IsBounded;
        bool isUpgraded = CountTime(isDue);
        string? wait = !isDue || mover is null ? null
            : !isUpgraded || bookmarks.Age < Probation ? $"every process to have run release {OfPruning} for seven days"
            : await TryPruneAsync(mover, cancellationToken);
        Status = Status is { } status ? status with { WaitsFor = wait } : null;

        // The disks are asked in good time, because one that is absent when the journal is due can no longer tell its bookmark.
        if (isSettling || (bookmarks.Age - _savedAt).Duration() >= SavePeriod)
        {
            await ListHoldsAsync(cancellationToken);
            await bookmarks.SaveAsync(cancellationToken);
            _savedAt = bookmarks.Age;
        }

        return wait;
    }

    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        // A replay moves the network's clock, which must not count as time that has passed.
        await replica.WaitUntilCaughtUpAsync(cancellationToken);
        await bookmarks.LoadAsync(cancellationToken);
        (_countedAt, _savedAt) = (clock.Elapsed, bookmarks.Age);
        meters.Create(WalrusTelemetry.Name).CreateObservableGauge(
            "walrus.journal.size", () => Status is { } status ? [new Measurement<long>(status.Bytes)] : Array.Empty<Measurement<long>>(),
            "By", "The size of the blocks that the ledger's journal keeps.");
    }

    private async Task<long?> MeasureAsync(CancellationToken cancellationToken)
    {
        if (await journal.MeasureAsync(cancellationToken) is not { } bytes)
            return null;
        ulong first = await JournalBlocks.FindFirstHeightAsync(journal, cancellationToken);
        Status = new JournalBody(bytes, IsBounded ? limit.Bytes : null, first, Status?.WaitsFor);
        return bytes;
    }

    /// <summary>Adds the time since the last step if every process runs this release, and returns whether they do.</summary>
    private bool CountTime(bool isDue)
    {
        TimeSpan now = clock.Elapsed;
        bool isUpgraded = release.IsAtLeast(OfPruning);
        if (isUpgraded)
            bookmarks.Pass(now - _countedAt!.Value, isDue && bookmarks.Age >= Probation);

        // A process that has just joined looks older for a moment.
        if (!isUpgraded && _hasSeenOlderRelease)
            bookmarks.StartOver();
        (_countedAt, _hasSeenOlderRelease) = (now, !isUpgraded);
        return isUpgraded;
    }

    /// <summary>Prunes the journal, or returns what that waits for.</summary>
    private async Task<string?> TryPruneAsync(BeginningMover beginning, CancellationToken cancellationToken)
    {
        const string Repair = "a repair, because the last pruning has failed";
        if (await beginning.PlanAsync(cancellationToken) is not { } plan)
            return "the signed snapshot of another epoch";
        if (_failure is { } failure && failure.Newer == plan.Newer.Position && bookmarks.Age - failure.Age < RetryPause)
            return Repair;
        _failure = null;

        // Whoever lacks a block that is already gone gains nothing from a wait.
        (ulong first, ulong next) = (Status!.FirstBlock, plan.Block.Header.Height);
        _hold = (await ListHoldsAsync(cancellationToken))
            .Where(hold => hold.Height < next && IsInReach(hold, first))
            .MaxBy(static hold => hold.NeedsOperator);
        if (_hold is not null)
            return _hold.Holder;
        try
        {
            await beginning.MoveAsync(plan, cancellationToken);
        }
        catch (JournalPrunedException)
        {
            // Another process has pruned the shared journal meanwhile.
            return null;
        }
        catch (Exception ex) when (IsOfData(ex))
        {
            // The next epoch's snapshot deletes the older one, which is no failure.
            if (!(await plan.Older.Folder.ListAsync(cancellationToken)).Contains(plan.Older.Position))
                return "the signed snapshot of another epoch";
            _failure = (plan.Newer.Position, bookmarks.Age, $"The ledger's journal cannot be pruned, so it keeps growing. {ex.Message}");
            return Repair;
        }

        bookmarks.RecordPruning(next);
        LogPruned(logger, next);
        await MeasureAsync(cancellationToken);
        return null;
    }

    private static bool IsOfData(Exception failure) =>
        failure is ProtocolException or StorageException or StateStoreException or IOException or InvalidDataException;

    /// <summary>A hold at height 0 stands for somebody whose place is not known.</summary>
    private static bool IsInReach(JournalHold hold, ulong first) => hold.Height == 0 || hold.Height + 1 >= first;

    private async Task<List<JournalHold>> ListHoldsAsync(CancellationToken cancellationToken)
    {
        List<JournalHold> holds = [];
        foreach (IJournalHolds holder in holders)
            holds.AddRange(await holder.ListAsync(cancellationToken));
        return [.. holds, .. bookmarks.ListFollowers()];
    }

    /// <summary>Reports a wait that cannot end by itself, or has lasted longer than an absence and two snapshots can explain.</summary>
    private string? ExplainDelay(string wait)
    {
        if (_hold is { NeedsOperator: true } hold && hold.Holder == wait)
            return $"The ledger's journal is above its limit, and keeps growing. Its pruning waits for {wait}.";
        TimeSpan epoch = TimeSpan.FromMilliseconds(replica.Read(static machine => machine.Genesis.EpochDurationMs));
        return bookmarks.Overdue > 2 * (IJournalHolds.MaxAbsence + epoch)
            ? $"The ledger's journal has been above its limit for {bookmarks.Overdue.Days} days. Its pruning waits for {wait}."
            : null;
    }

    [LoggerMessage(1, LogLevel.Information, "The ledger's journal has dropped its oldest blocks, and now begins with block {Height}.")]
    private static partial void LogPruned(ILogger logger, ulong height);

    [LoggerMessage(2, LogLevel.Debug, "The ledger's journal is measured again later. {Cause}")]
    private static partial void LogPostponed(ILogger logger, string cause);
}
