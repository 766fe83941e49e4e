using Microsoft.Extensions.Logging;
using Walrus.Grains.Health;
using Walrus.Grains.Jobs;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Nodes;
using Walrus.Storage;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Process;

/// <summary>
/// Reads over the whole journal soon after the start and then daily, in the process that orders the ledger: a writer looks at the journal's
/// end only. Damage cannot be repaired here, so it says so as loudly as it can: the process continues with the state it has, and the
/// journal has to be restored before the next start.
/// </summary>
internal sealed partial class LedgerScrub(
    ILedgerJournal journal, LedgerReplica replica, ScrubPlan plan, TimeProvider time, HealthBoard board, ILogger<LedgerScrub> logger)
    : IJob
{
    private static readonly Problem Damaged = new("journal_damaged") { IsLogged = false };
    private static readonly TimeSpan Pause = TimeSpan.FromDays(1);
    private static readonly TimeSpan PauseWhereNothingIsOrdered = TimeSpan.FromMinutes(1);

    private readonly JournalScrub _scrub = new(journal, new ScrubOptions { BytesPerSecond = plan.BytesPerSecond, Time = time });

    public JobOptions Options { get; } = new("journal_scrub") { NeedsLedger = false, StartsAtOnce = true };

    public TimeSpan Period { get; private set; } = PauseWhereNothingIsOrdered;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        bool isOrdering = replica.IsLed || replica.Copier is not null;
        if (isOrdering)
            await ScrubAsync(cancellationToken);
        Period = isOrdering ? time.GetElapsedTime(started) + Pause : PauseWhereNothingIsOrdered;
        return StepResult.Done;
    }

    private async Task ScrubAsync(CancellationToken stopping)
    {
        try
        {
            await _scrub.RunAsync(stopping);
            board.Report(Damaged, null);
        }
        catch (StorageException damage)
        {
            Log.Damaged(logger, damage.Message);
            board.Report(Damaged, $"The ledger's journal is damaged: {damage.Message} Restore it before the next start.");
        }
        catch (IOException unreachable)
        {
            Log.Interrupted(logger, unreachable.Message);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Critical, "The ledger's journal is damaged: {Damage}")]
        public static partial void Damaged(ILogger logger, string damage);

        [LoggerMessage(2, LogLevel.Warning, "The ledger's journal could not be read to its end, and is checked again tomorrow: {Cause}")]
        public static partial void Interrupted(ILogger logger, string cause);
    }
}
