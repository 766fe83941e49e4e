using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;

namespace Walrus.Hosting;

/// <summary>
/// Says once when the table in which the processes of a cluster find each other cannot be read, and once when it can again. Orleans writes
/// a stack for each of its tries, which the console leaves out (<see cref="Process.ConsoleLog"/>). A process that has vanished from the
/// table, as from a Redis that was restarted without its data, ends: those that start now would never find it.
/// </summary>
internal sealed partial class MembersWatch(
    IMembershipTable table, ILocalSiloDetails self, IFatalErrorHandler end, LedgerReplica replica, HealthBoard health, TimeProvider time,
    ILogger<MembersWatch> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // One failure may be a connection that the server has closed.
    private static readonly Problem Unreadable = new("membership_unreadable") { Grace = 1.5 * Period, IsLogged = false };

    // Within half a minute the ledger writes a block, and says so itself when its database is the one that is away.
    private const int FailuresToSay = 7;

    private bool _isMember;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer tick = new(Period, time);
        bool isSaid = false;
        // The table may be lost before the first tick.
        await FindTroubleAsync(stoppingToken);
        for (int failures = 0; await tick.WaitForNextTickAsync(stoppingToken);)
        {
            string? trouble = await FindTroubleAsync(stoppingToken);
            failures = trouble is null ? 0 : failures + 1;
            health.Report(Unreadable, trouble is null ? null : $"The cluster's membership table cannot be read: {trouble}");
            // A database that holds the ledger as well has been spoken of.
            if (failures >= FailuresToSay && !isSaid && replica.Trouble is null)
            {
                Log.Away(logger, trouble!.TrimEnd('.'));
                isSaid = true;
            }
            else if (failures == 0 && isSaid)
            {
                Log.Back(logger);
                isSaid = false;
            }
        }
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
