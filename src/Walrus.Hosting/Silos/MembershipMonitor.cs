using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Logs once when the cluster's membership table becomes unreadable, and once when it recovers. Orleans logs a stack trace for every
/// attempt, which <see cref="Process.ConsoleLog"/> filters out. A process exits if its row disappears from the table, for example after
/// Redis restarted without its data, because new processes would never find it.
/// </summary>
internal sealed partial class MembershipMonitor(
    IMembershipTable table, ILocalSiloDetails self, IFatalErrorHandler end, LedgerReplica replica, TimeProvider time,
    ILogger<MembershipMonitor> logger, ILedgerJournal journal, DatabaseStatus database) : IJob
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // The ledger writes a block within 30 seconds, and reports the outage itself if it uses the same database.
    private const int FailuresToSay = 7;

    private bool _isMember, _isLogged;
    private int _failures;

    public JobOptions Options { get; } =
        new("membership") { Problem = Problems.MembershipUnreadable, NeedsLedger = false, StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => Interval;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (await FindTroubleAsync(cancellationToken) is not { } trouble)
        {
            if (_isLogged)
                Log.Back(logger);
            (_failures, _isLogged) = (0, false);
            return StepResult.Done;
        }

        // If the ledger uses the same database, the outage has already been logged.
        if (++_failures >= FailuresToSay && !_isLogged && replica.Trouble is null)
        {
            Log.Away(logger, trouble.TrimEnd('.'));
            _isLogged = true;
        }

        return StepResult.FailedIf($"The cluster's membership table cannot be read: {trouble}");
    }

    private async Task<string?> FindTroubleAsync(CancellationToken stop)
    {
        try
        {
            MembershipTableData members = await table.ReadAllAsync(CancellationToken.None).WaitAsync(Period, time, stop);
            bool isMember = members.Members.Any(row => row.Item1.SiloAddress.Equals(self.SiloAddress));
            if (_isMember && !isMember && await HasGoneBackAsync(stop))
                return null;
            if (_isMember && !isMember)
                end.OnFatalException();
            _isMember = isMember;
            return null;
        }
        catch (TimeoutException)
        {
            return "its server does not respond.";
        }
        catch (Exception ex) when (!stop.IsCancellationRequested)
        {
            return ex.Message;
        }
    }

    /// <summary>If the whole database has gone back, the process must stay. It serves blobs, and may have the newest blocks.</summary>
    private async Task<bool> HasGoneBackAsync(CancellationToken stop)
    {
        if (journal is not GuardedJournal guarded)
            return false;
        await guarded.CheckAsync(stop);
        return database.IsLedgerInDoubt;
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The cluster's membership table cannot be read: {Reason}. This process continues.")]
        public static partial void Away(ILogger logger, string reason);

        [LoggerMessage(2, LogLevel.Warning, "The cluster's membership table can be read again.")]
        public static partial void Back(ILogger logger);
    }
}
