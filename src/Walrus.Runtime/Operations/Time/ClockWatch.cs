using Microsoft.Extensions.Logging;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Time;

/// <summary>
/// Decides when to trust the machine's clock after it has jumped. The clock must be stable for a minute, and must not be contradicted by
/// most storage nodes on other machines. This service also reports clock problems.
/// </summary>
internal sealed partial class ClockWatch(
    NetworkClock clock, LedgerReplica replica, CommitteeDirectory committees, LocalNodes own,
    StorageNodeClients clients, ILogger<ClockWatch> logger) : IJob
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly OutageLog _outages = new(logger);
    private Fault _fault;
    private TimeSpan _aheadOfOthers;

    private enum Fault
    {
        None,
        Leapt,
        Contradicted,
        LedgerAhead,
    }

    /// <summary>One sentence that describes a problem with the clock; null if there is none.</summary>
    public string? Trouble { get; private set; }

    public JobOptions Options { get; } = new("clock_watch") { MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        foreach (GuardedClock guard in (GuardedClock[])[clock.Machine, clock.Confirmed])
        {
            if (!guard.Check())
                continue;
            _aheadOfOthers = await CompareAsync(cancellationToken);
            if (_aheadOfOthers == TimeSpan.Zero)
                guard.Follow();
            else
                guard.Distrust();
        }

        if (clock.Confirmed.Leap == TimeSpan.Zero)
            _aheadOfOthers = TimeSpan.Zero;
        Report();
        return StepResult.Done;
    }

    /// <summary>
    /// Returns how far this machine's clock is ahead of most nodes in other processes. Returns zero if at least half of them agree with it,
    /// or if none responds.
    /// </summary>
    private async Task<TimeSpan> CompareAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        IEnumerable<CommitteeMember> others =
            committees.Current.Members.ExceptBy(own.All.Select(static node => node.Name), static member => member.Name);
        TimeSpan?[] answers = await Task.WhenAll(others.Select(member => CompareAsync(member, limit.Token)));
        TimeSpan[] known = [.. answers.OfType<TimeSpan>().Order()];
        TimeSpan[] off = [.. known.Where(static by => by.Duration() > GuardedClock.Tolerance)];
        return off.Length * 2 > known.Length ? off[off.Length / 2] : TimeSpan.Zero;
    }

    private async Task<TimeSpan?> CompareAsync(CommitteeMember member, CancellationToken cancellationToken)
    {
        try
        {
            TimeSpan? ahead = clock.Machine.Raw - await clients.For(member).GetTimeAsync(cancellationToken);
            _outages.Answered(member.Name);
            return ahead;
        }
        // Whatever the cause, a node without a valid response is left out of the comparison.
        catch (Exception exception)
        {
            _outages.Failed(member.Name, exception);
            return null;
        }
    }

    private void Report()
    {
        (Fault fault, Trouble) = Judge();
        if (fault == _fault)
            return;
        _fault = fault;
        if (Trouble is { } trouble)
            Log.IsWrong(logger, trouble);
        else
            Log.IsRight(logger);
    }

    private (Fault Fault, string? Trouble) Judge()
    {
        if (_aheadOfOthers != TimeSpan.Zero)
            return (Fault.Contradicted, $"The clock of this machine is {Describe(_aheadOfOthers)} the clocks of other storage nodes, "
                + "and is ignored until it is correct.");
        if (clock.Machine.Leap is var leap && leap != TimeSpan.Zero)
            return (Fault.Leapt, $"The clock of this machine has jumped: it is {Describe(leap)} the monotonic clock, "
                + "and is ignored until it has been stable for a minute.");
        TimeSpan ahead = clock.BehindLedger(replica);
        return ahead > GuardedClock.Tolerance
            ? (Fault.LedgerAhead,
                $"The ledger's time is {Describe(ahead)} the clock of this machine: epochs are paused until the clock has caught up.")
            : (Fault.None, null);
    }

    internal static string Describe(TimeSpan off)
    {
        TimeSpan by = off.Duration();
        string length = by switch
        {
            { TotalDays: >= 2 } => $"{by.TotalDays:0} days",
            { TotalHours: >= 2 } => $"{by.TotalHours:0} hours",
            { TotalMinutes: >= 2 } => $"{by.TotalMinutes:0} minutes",
            _ => $"{by.TotalSeconds:0} seconds",
        };
        return $"{length} {(off > TimeSpan.Zero ? "ahead of" : "behind")}";
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "{Trouble}")]
        public static partial void IsWrong(ILogger logger, string trouble);

        [LoggerMessage(2, LogLevel.Warning, "The time is right again.")]
        public static partial void IsRight(ILogger logger);
    }
}
