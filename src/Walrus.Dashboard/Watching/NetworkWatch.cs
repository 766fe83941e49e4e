using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Watching;

/// <summary>
/// Monitors the network for all viewers in this process. It builds views from the state of the ledger and the nodes, and notifies the
/// viewers at most twice a second. It is idle when there are no viewers.
/// </summary>
internal sealed partial class NetworkWatch(
    LedgerReplica replica, NetworkClock clock, INodeProbe probe, EpochHistorian historian,
    IMeterFactory meters, ILogger<NetworkWatch> logger, NetworkTrends? trends)
    : IAsyncDisposable
{
    private const string Stale = "The dashboard cannot refresh its data. See the server log.";
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BetweenProbes = TimeSpan.FromSeconds(2);

    // How long to keep monitoring without viewers. This covers the gap between serving a page and opening its live connection.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending = new();
    private ImmutableList<Action> _viewers = [];
    private TaskCompletionSource<NetworkView> _first = NewSignal();
    private Task _watching = Task.CompletedTask;
    private long _lastViewer;
    private volatile NetworkView? _current;
    private LedgerFacts? _ledger;
    private long _position;
    private Task<ImmutableDictionary<ObjectId, NodeSign>>? _asking;
    private ImmutableDictionary<ObjectId, NodeSign>? _signs;
    private long _asked;
    private EpochHistory _history = EpochHistory.Empty;
    private EpochReportBody? _lastEpoch;

    /// <summary>Creates an instance that does not record trends.</summary>
    public NetworkWatch(
        LedgerReplica replica, NetworkClock clock, INodeProbe probe, EpochHistorian historian,
        IMeterFactory meters, ILogger<NetworkWatch> logger)
        : this(replica, clock, probe, historian, meters, logger, trends: null) { }

    /// <summary>The source of <see cref="NetworkMoment.Consensus"/>.</summary>
    internal ConsensusMonitor? Consensus { get; set; }

    /// <summary>The health registry to which failures to query the network are reported.</summary>
    internal HealthRegistry? Board { get; set; }

    internal AccountNames? Names { get; set; }

    internal StatusFeed? Status { get; set; }

    internal EpochArchive? Epochs { get; set; }

    internal NeededBlobs Needed { get; set; } = new();

    internal KeyLocation? Keys { get; set; }

    internal bool HasS3 { get; set; }

    internal bool PrefersBalanced { get; set; }

    /// <summary>
    /// Whether a process with <c>--disks</c> has been seen. It is never reset, so that an outage does not change the page layout.
    /// </summary>
    internal bool HasDisks { get; set; }

    /// <summary>Returns the latest view. If there were no viewers, it starts monitoring and waits for the first view.</summary>
    public Task<NetworkView> LookAsync()
    {
        lock (_lock)
        {
            Begin();
            return _current is { } current ? Task.FromResult(current) : _first.Task;
        }
    }

    /// <summary>Calls <paramref name="seen"/> at every change, until the result is disposed.</summary>
    public IDisposable Watch(Action seen)
    {
        lock (_lock)
        {
            _viewers = _viewers.Add(seen);
            Begin();
        }

        return new Viewer(this, seen);
    }

    /// <summary>The latest view, or null if none has been created yet.</summary>
    public NetworkView? Current => _current;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Task watching;
        lock (_lock)
            watching = _watching;
        await _ending.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
    }

    private long Timestamp => clock.Underlying.GetTimestamp();

    private static TaskCompletionSource<NetworkView> NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Begin()
    {
        _lastViewer = Timestamp;
        if (_watching.IsCompleted && !_ending.IsCancellationRequested)
            _watching = Task.Run(WatchAsync, CancellationToken.None);
    }

    private bool IsWanted()
    {
        lock (_lock)
        {
            if (!_ending.IsCancellationRequested && (_viewers.Count > 0 || clock.Underlying.GetElapsedTime(_lastViewer) < Linger))
                return true;
            // The next viewer starts with a fresh view.
            _watching = Task.CompletedTask;
            _first = NewSignal();
            (_current, _signs, _asking) = (null, null, null);
            Status?.Reset();
            Board?.Report(Problems.DashboardFailing, null);
            return false;
        }
    }

    private async Task WatchAsync()
    {
        using TrafficMeter traffic = new(meters, clock.Underlying);
        do
        {
            Task moved = replica.NextMove();
            try
            {
                _current = new NetworkView(await TakeAsync(traffic));
                _first.TrySetResult(_current);
                Board?.Report(Problems.DashboardFailing, null);
            }
            catch (Exception ex) when (!_ending.IsCancellationRequested)
            {
                // The next round may succeed. Until then, keep the last view but remove the parts that are no longer being checked.
                LogFailure(logger, ex);
                Board?.Report(Problems.DashboardFailing, $"The dashboard cannot query the network, and shows stale data: {ex.Message}");
                if (_current is { } last)
                    _current = new NetworkView(last.Moment with { Nodes = null, Trouble = Stale });
            }

            foreach (Action seen in _viewers)
                seen();
            await Task.Delay(Rest, clock.Underlying, _ending.Token);
            await Task.WhenAny(moved, Task.Delay(Tick - Rest, clock.Underlying, _ending.Token));
        }
        while (IsWanted());
    }

    private async Task<NetworkMoment> TakeAsync(TrafficMeter traffic)
    {
        LedgerFacts ledger = await FollowLedgerAsync();
        await TakeSignsAsync();
        SurveyResult? survey = Status is null ? null : await Status.ReadAsync();
        NetworkStatusBody? status = survey?.Status.WithoutReasons();
        ProcessStatusBody[] processes = status?.Processes ?? [];
        HasDisks |= processes.Any(static process => process.Disks is [_, ..]);
        return new NetworkMoment
        {
            Now = clock.GetUtcNow(),
            S3Now = clock.Calendar.GetUtcNow(),
            Ledger = ledger,
            Nodes = _signs,
            Traffic = traffic.Read(),
            HasGateway = traffic.HasGateway,
            Trends = trends?.Points ?? [],
            Recent = trends?.Recent ?? [],
            UserBytes = replica.Read(static machine => machine.CertifiedBytes),
            AccountNames = Names?.Read(ledger.Genesis, processes) ?? ImmutableDictionary<Address, string>.Empty,
            ReusableBytes = replica.Read(machine => machine.CountReusableBytes(Names?.S3Account)),
            Outlook = Status is null ? [] : status?.Outlook,
            Problems = [.. from process in processes from problem in process.Problems select problem.Name],
            Room = status?.Room,
            DiskTolerance = status?.DiskTolerance,
            Layout = survey?.Margin.Layout ?? DiskLayout.Unknown,
            Unreadable = survey?.Margin.Unreadable ?? UnreadableKind.None,
            KeysForOwner = Keys,
            Status = status,
            StatusForOwner = survey?.Status,
            Incidents = survey?.Incidents.WithoutReasons() ?? [],
            IncidentsForOwner = survey?.Incidents ?? [],
            LastEpoch = _lastEpoch,
            IsStorageServer = HasS3 && HasDisks,
            PrefersBalanced = PrefersBalanced,
            History = _history,
            Trouble = replica.Trouble,
            Outdated = Board?.FindReason(Problems.CatchingUp) ?? Board?.FindReason(Problems.LedgerUnconfirmed),
            MissedChallenge = Board?.FindReason(Problems.ChallengeMissed),
            Consensus = Consensus?.Describe(),
        };
    }

    private async Task<LedgerFacts> FollowLedgerAsync()
    {
        long position = replica.Position;
        EncodingType weakest = replica.Read(Needed.WeakestEncoding);
        if (_ledger is not null && position == _position && weakest == _ledger.Weakest)
            return _ledger;
        uint? before = _ledger?.Status.Epoch.Value;
        (_ledger, _position) = (replica.Read(LedgerFacts.Of) with { Weakest = weakest }, position);
        _history = await historian.FollowAsync(_history, _ending.Token);

        // The events of an epoch's last block may reach the event log only after the first attempt.
        uint now = _ledger.Status.Epoch.Value;
        if (Epochs is not null && (now != before || (_lastEpoch?.Epoch != now - 1 && _history.Find(now - 1) is not null)))
            _lastEpoch = await Epochs.FindAsync(now - 1, _ending.Token);
        return _ledger;
    }

    /// <summary>
    /// Waits briefly for the first probe results, so that the first view is complete. Later results are used once they are available.
    /// </summary>
    private async Task TakeSignsAsync()
    {
        if (_asking is null && (_signs is null || clock.Underlying.GetElapsedTime(_asked) >= BetweenProbes))
        {
            _asked = clock.Underlying.GetTimestamp();
            _asking = probe.AskAsync(_ending.Token);
        }

        if (_asking is null)
            return;
        await Task.WhenAny(_asking, Task.Delay(_signs is null ? Rest : TimeSpan.Zero, clock.Underlying, _ending.Token));
        if (!_asking.IsCompleted)
            return;
        Task<ImmutableDictionary<ObjectId, NodeSign>> answered = _asking;
        _asking = null;
        _signs = await answered;
        trends?.Nodes?.Observe(_signs);
    }

    private sealed class Viewer(NetworkWatch watch, Action seen) : IDisposable
    {
        public void Dispose()
        {
            lock (watch._lock)
            {
                watch._viewers = watch._viewers.Remove(seen);
                watch._lastViewer = watch.Timestamp;
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The dashboard could not query the network")]
    private static partial void LogFailure(ILogger logger, Exception failure);
}
