using Microsoft.Extensions.Logging;
using Walrus.Grains.Health;
using Walrus.Grains.Jobs;
using Walrus.Grains.Ledger;

namespace Walrus.Hosting;

/// <summary>
/// Says once when the table in which the processes of a cluster find each other cannot be read, and once when it can again. Orleans writes
/// a stack for each of its tries, which the console leaves out (<see cref="Process.ConsoleLog"/>). A process that has vanished from the
/// table, as from a Redis that was restarted without its data, ends: those that start now would never find it.
/// </summary>
internal sealed partial class MembersWatch(
    IMembershipTable table, ILocalSiloDetails self, IFatalErrorHandler end, LedgerReplica replica, TimeProvider time,
    ILogger<MembersWatch> logger) : IJob
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // One failure may be a connection that the server has closed.
    private static readonly Problem Unreadable = new("membership_unreadable") { Grace = 1.5 * Interval, IsLogged = false };

    // Within half a minute the ledger writes a block, and says so itself when its database is the one that is away.
    private const int FailuresToSay = 7;

    private bool _isMember, _isLogged;
    private int _failures;

    public JobOptions Options { get; } =
        new("membership") { Problem = Unreadable, NeedsLedger = false, StartsAtOnce = true, MaxBackoffPeriods = 1 };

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

        // If the same database holds the ledger, its outage is in the log already.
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
            if (_isMember && !isMember)
                end.OnFatalException();
            _isMember = isMember;
            return null;
        }
        catch (TimeoutException)
        {
            return "its server does not respond.";
        }
        catch (Exception failure) when (!stop.IsCancellationRequested)
        {
            return failure.Message;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "The cluster's membership table cannot be read: {Reason}. This process continues.")]
        public static partial void Away(ILogger logger, string reason);

        [LoggerMessage(2, LogLevel.Warning, "The cluster's membership table can be read again.")]
        public static partial void Back(ILogger logger);
    }
}
