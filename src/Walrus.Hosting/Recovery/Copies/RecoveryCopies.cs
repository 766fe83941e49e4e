using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Maintains the recovery copies: copies of the ledger and of S3's catalog (its "names") on the sliver disks. Once a second, this job
/// captures the server's state as a recovery point, and moves each copy's mark to that point. In between, it takes points for
/// the requests that wait in the <see cref="CommitLog"/>. Slivers are erased only after a mark has their deletion. Decision 0066 explains
/// the design.
/// </summary>
internal sealed partial class RecoveryCopies : IJob, IErasureGate, IJournalHolds, IHostedLifecycleService, IDisposable
{
    // The wait is long, because a sleeping disk may need most of the shutdown period to spin up.
    private static readonly TimeSpan StopWait = TimeSpan.FromSeconds(8);

    private readonly RecoveryDisks _disks;
    private readonly RecoveryPoints _points;
    private readonly CopySource _source;
    private readonly LedgerReplica _replica;
    private readonly CommitLog? _commits;
    private readonly ILogger _logger;
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly CancellationTokenSource _stopped = new();

    // A disk that has been replaced stays in this list, so that its files get closed.
    private volatile DiskCopy[] _all = [];
    private volatile DiskCopy[]? _holders;
    private long _recentAt;

    public RecoveryCopies(
        RecoveryDisks disks, RecoveryPoints points, CopySource source, LedgerReplica replica, LocalNodes nodes, HealthRegistry health,
        ILogger<RecoveryCopies> logger, CommitLog? commits = null)
    {
        (_disks, _points, _source, _replica, _commits, _logger) = (disks, points, source, replica, commits, logger);
        _recentAt = source.Time.GetTimestamp();
        foreach (LocalNode node in nodes.All)
            node.ErasureGate = this;
        health.Watch(new Problem(Problems.RecoveryBehind) { Grace = source.Limits.Alarm }, ExplainLag);
        health.Watch(new Problem(Problems.RecoveryCopyFailing) { Grace = source.Limits.Alarm }, ExplainTrouble);
        if (commits is not null)
            health.Watch(Problems.RecoveryWindow, ExplainWindow);
    }

    public JobOptions Options { get; } = new("recovery_copies") { StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public string? Progress => ListCurrent() is [_, ..] current
        ? $"current on {string.Join(", ", current.Select(static copy => copy.Disk.Name))}"
        : "no copy is current";

    // Make no recovery copies if the committee agrees on blocks by consensus. The other operators then have their own copies of the ledger,
    // and a restored ledger would conflict with those.
    private int Wanted => _replica.OrdersByCommittee ? 0 : _disks.CountWantedCopies(Shards);

    // Until the first step has read it from the ledger, any number gives the same answer to whether copies are wanted.
    private int Shards { get; set; }

    private bool IsPromised => Wanted > 0 && _disks.AreEnough;

    public DiskCopy[] ListCurrent() => Array.FindAll(_holders ?? [], static copy => copy.IsCurrent);

    public int CountCurrent() => ListCurrent().Length;

    public string? ExplainTrouble()
    {
        string[] reasons =
        [
            .. from copy in _all
               let trouble = copy.Trouble
               where trouble is not null && copy.Disk.Works && IsPromised
               select $"The recovery copy on {copy.Disk.Name} cannot be kept up to date. {trouble}",
        ];
        return reasons is [] ? null : string.Join(' ', reasons);
    }

    public bool AllowsBlock(ulong height) => Allows(place => place.Head.Height >= height);

    public bool AllowsEpoch(Epoch epoch) => Allows(place => place.Epoch >= epoch);

    /// <summary>
    /// Holds the journal until enough copies are current. Each copy keeps its own blocks until it has stored the new beginning, so from
    /// then on, the state at the new first block is on that many disks at every moment.
    /// </summary>
    ValueTask<IReadOnlyList<JournalHold>> IJournalHolds.ListAsync(CancellationToken cancellationToken)
    {
        const string Holder = "the recovery copies";
        ulong[] heights = [.. from copy in _holders ?? [] where copy.IsRecent select copy.Reached?.Place.Head.Height ?? 0];
        bool areEnough = !IsPromised || heights.Length >= Math.Min(Wanted, _disks.CountNeededCopies(Shards));
        return new([.. (areEnough ? heights : [0]).Select(static height => new JournalHold(Holder, height))]);
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (_holders is null)
        {
            await _replica.WaitUntilCaughtUpAsync(cancellationToken);
            Shards = _replica.Read(static machine => machine.Genesis.Shards);
            Volatile.Write(ref _recentAt, _source.Time.GetTimestamp());
        }

        await _turn.WaitAsync(cancellationToken);
        try
        {
            DiskCopy[] holders = AssignCopies();
            _commits?.UseCopies(holders, Wanted == 0 ? 0 : _disks.CountNeededCopies(Shards));
            RecoveryPoint? point = holders is [] ? null : await TakePointAsync(holders, cancellationToken);
            _commits?.CatchUp(point);
            if (point is not null)
                Array.ForEach(holders, copy => copy.StartWriting(point, _stopped.Token));
            return StepResult.Done;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// Copies the final changes after all other services have stopped. The host's shutdown timeout may already have expired, so this method
    /// uses its own timeout.
    /// </summary>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _holders, null) is not { } holders)
            return;
        _commits?.UseCopies([], needed: 0);
        _stopped.CancelAfter(StopWait);
        CancellationToken limit = _stopped.Token;
        RecoveryPoint? last = holders is [] ? null : await TakeLastPointAsync(holders, limit);
        Task<bool>[] finishing = Array.ConvertAll(_all, copy => copy.FinishAsync(holders.Contains(copy) ? last : null, limit));
        await ((Task)Task.WhenAll(finishing).WaitAsync(limit)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (last is not null && !finishing.Any(static copy => copy is { IsCompletedSuccessfully: true, Result: true }))
            LogUnfinished(_logger, ExplainTrouble() ?? "The disks are too slow.");
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        if (_commits is not null)
            _ = ServeRequestsAsync(_commits, _stopped.Token);
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        if (!_stopped.IsCancellationRequested)
            _stopped.Cancel();
        _stopped.Dispose();
        _turn.Dispose();
    }

    /// <summary>
    /// Returns whether the nodes may erase slivers after a ledger change, such as a blob's deletion. The change should reach the recovery
    /// copies first. Otherwise a restore would bring back the blob without its data.
    /// </summary>
    private bool Allows(Func<LedgerPlace, bool> hasChange)
    {
        if (_holders is not { } holders)
            return false;

        // Wait only for the copies that are keeping up with the ledger.
        if (Array.FindAll(holders, static copy => copy.IsRecent) is [_, ..] recent)
            return recent.All(HasChange);

        // No copy is up to date, perhaps because the disks are full. Blocking erasure would keep them full. So allow it once any copy has
        // the change, all copies have failed, or a timeout has passed.
        return holders.Any(HasChange)
            || holders.All(static copy => copy.HasFailed)
            || _source.Time.GetElapsedTime(Volatile.Read(ref _recentAt)) > _source.Limits.Alarm;

        bool HasChange(DiskCopy copy) => copy.Reached is { } point && hasChange(point.Place);
    }

    /// <summary>
    /// Chooses which disks should hold a recovery copy. Once enough of those copies are up to date, removes the copies on other disks.
    /// </summary>
    private DiskCopy[] AssignCopies()
    {
        IEnumerable<RecoveryDisk> added = _disks.List().Except(_all.Select(static copy => copy.Disk));
        _all = [.. _all, .. added.Select(disk => new DiskCopy(disk, _source, _commits, _logger))];
        DiskCopy[] holders = _holders = ChooseHolders();
        if (holders.Any(static copy => copy.IsRecent))
            Volatile.Write(ref _recentAt, _source.Time.GetTimestamp());

        bool areEnough = CountCurrent() >= Math.Min(Wanted, Math.Max(1, _disks.Devices));
        foreach (DiskCopy other in _all.Except(holders))
        {
            if (areEnough && other is { HasFiles: true, Disk.Works: true })
                other.StartRemoving(_stopped.Token);
            else
                other.StartClosing();
        }

        return holders;
    }

    private DiskCopy[] ChooseHolders()
    {
        if (ListCurrent() is var current && current.Length >= Wanted)
            return current[..Wanted];

        DiskCopy[] kept = Array.FindAll(_holders ?? [], static copy => copy.Disk.Works);
        IEnumerable<DiskCopy> candidates = _all
            .Where(static copy => copy.Disk is { IsEligible: true, Works: true })
            .OrderByDescending(static copy => (copy.HasFiles, copy.Disk.Space?.Free))
            .ExceptBy(kept.Select(static copy => copy.Disk.Device), static copy => copy.Disk.Device);
        return [.. kept, .. candidates.Take(Wanted - kept.Count(static copy => !copy.IsStalled))];
    }

    private async Task<RecoveryPoint?> TakePointAsync(DiskCopy[] holders, CancellationToken cancellationToken)
    {
        _commits?.CloseBatch();

        // A request may have been answered by the orderer before the replica has applied its block.
        if (_commits is not null)
            await _replica.CatchUpAsync(cancellationToken);
        RecoveryPoint? point = await _points.TakeAsync(holders.Select(static copy => copy.Reached), cancellationToken);
        if (point is not null && _commits is not null)
            await _commits.AddAsync(point, cancellationToken);
        return point;
    }

    /// <summary>Takes a recovery point whenever requests wait for one. If that fails, they wait for the next step.</summary>
    private async Task ServeRequestsAsync(CommitLog commits, CancellationToken stopped)
    {
        while (!stopped.IsCancellationRequested)
        {
            await commits.WaitForRequestsAsync();
            try
            {
                await CommitAsync(stopped);
            }
            catch (Exception exception)
            {
                LogUnflushed(_logger, exception.Message);
            }
        }
    }

    private async Task CommitAsync(CancellationToken stopped)
    {
        await _turn.WaitAsync(stopped);
        try
        {
            if (_holders is not [_, ..] holders)
                _commits!.CloseBatch();
            else if (await TakePointAsync(holders, stopped) is { } point)
                Array.ForEach(holders, copy => copy.StartCommitting(point, stopped));
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Takes the final recovery point at shutdown.</summary>
    private async Task<RecoveryPoint?> TakeLastPointAsync(DiskCopy[] holders, CancellationToken limit)
    {
        try
        {
            await _turn.WaitAsync(limit);
            RecoveryPoint? last = await _points.TakeAsync(holders.Select(static copy => copy.Reached), limit);
            if (_points.NamesFailure is { } failure)
                LogUnfinished(_logger, failure);

            // While the server runs, a copy may lack the latest blocks if they are empty. At shutdown, require every block, so that a
            // restored ledger is not behind the storage nodes.
            return last is null ? null : last with { NeededPosition = last.Place.Position };
        }
        catch (Exception exception)
        {
            LogUnfinished(_logger, exception.Message);
            return null;
        }
    }

    private string? ExplainLag() => IsPromised && _holders is not null && CountCurrent() == 0
        ? $"No disk has a current recovery copy, so take a backup. {_points.NamesFailure ?? ExplainTrouble()}".TrimEnd()
        : null;

    private string? ExplainWindow() => _commits!.HasWindow && IsPromised
        ? ("Too few disks keep up with the commit log, so the latest changes would be lost with the data folder. "
            + (_points.NamesFailure ?? ExplainTrouble())).TrimEnd()
        : null;

    [LoggerMessage(5, LogLevel.Debug, "A change was not added to the commit log at once. {Cause}")]
    private static partial void LogUnflushed(ILogger logger, string cause);

    [LoggerMessage(3, LogLevel.Warning, "The server stops before a recovery copy has its last changes. {Cause}")]
    private static partial void LogUnfinished(ILogger logger, string cause);
}
