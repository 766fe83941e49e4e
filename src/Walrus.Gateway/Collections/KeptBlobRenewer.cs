using Walrus.Client.Health;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Ledger;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Finds the kept blobs that are due and renews them from their own funds (collections 3). Every gateway runs this job, so renewals do not
/// depend on a single operator. Each pass processes the queue one page at a time, ordered by end epoch, and restarts when the epoch
/// changes. A gateway does not renew blobs that are on its blocklist.
/// </summary>
internal sealed class KeptBlobRenewer(IRenewalLedger ledger, RenewalService renewals, ProcessAccount gateway, Blocklist? blocked = null)
    : IJob
{
    // Blobs that are waiting or have no funds stay in the queue. After this many pages without a renewal, the pass pauses for one period.
    private const int IdlePagesPerPeriod = 16;
    private const double ShortestPeriodMs = 100, LongestPeriodMs = 5000;

    private readonly RenewalPayer _payer = new("kept blobs", gateway.Account) { UsesBlobFunds = true };
    private Pass? _pass;

    public JobOptions Options { get; } = new("kept_renewals")
    {
        Problem = Problems.RenewalsFailing,
        RunsAfterClockStep = true,
    };

    public TimeSpan Period => TimeSpan.FromMilliseconds(
        Math.Clamp(ledger.Read(static machine => machine.Genesis.EpochDurationMs) / 4.0, ShortestPeriodMs, LongestPeriodMs));

    public string? Progress => _pass is { } pass ? $"{pass.Result.Renewed} blobs renewed" : null;

    public Task<StepResult> StepAsync(CancellationToken cancellationToken) => RenewAsync(IdlePagesPerPeriod, cancellationToken);

    public Task<StepResult> SettleAsync(CancellationToken cancellationToken) => RenewAsync(int.MaxValue, cancellationToken);

    private async Task<StepResult> RenewAsync(int idlePages, CancellationToken cancellationToken)
    {
        if (ledger.IsBehind)
            return StepResult.Done;
        if (ledger.Read(static machine => !machine.Published.Renewals.IsEmpty))
            await renewals.PrepareAsync(_payer, cancellationToken);

        while (true)
        {
            Pass pass = _pass = ledger.Read(machine => _pass?.Epoch == machine.Epoch ? _pass : new Pass(machine));
            (Epoch End, ObjectId Id)[] page = ledger.Read(pass.ReadPage);
            if (page.Length == 0)
                return Finish(pass.Result);

            RenewalResult result = await RenewPageAsync(pass, page, cancellationToken);
            pass.Advance(page[^1], result);
            if (result.Renewed == 0 && --idlePages == 0)
                return StepResult.FailedIf(pass.Result.Failure);
        }
    }

    private async Task<RenewalResult> RenewPageAsync(Pass pass, (Epoch End, ObjectId Id)[] page, CancellationToken cancellationToken)
    {
        (Epoch End, ObjectId Id)[] funded = ledger.Read(machine => FindFunded(machine, page));
        if (blocked is not null)
            funded = Array.FindAll(funded, entry => !blocked.Contains(BlobOf(entry.Id)));
        if (funded.Length == 0)
            return RenewalResult.None;

        // Report an estimate of the backlog first, in case this page takes a long time or throws.
        long queued = ledger.Read(machine => machine.Published.Renewals.Count(funded[0].End, pass.LastEnd));
        long left = page.Length < RenewalService.PageSize ? pass.Result.StillDue + funded.Length : queued;
        renewals.ReportBacklog(_payer.Name, left, pass.Result.EarliestEnd ?? funded[0].End);
        DueBlob[] due = Array.ConvertAll(funded, static blob => new DueBlob(blob.Id, Until: new Epoch(uint.MaxValue)));
        return await renewals.RenewAsync(_payer, due, cancellationToken);
    }

    private static (Epoch End, ObjectId Id)[] FindFunded(LedgerMachine machine, (Epoch End, ObjectId Id)[] page)
    {
        var keeping = Keeping.Of(machine);
        return Array.FindAll(page, blob => keeping.EpochsToAdd((SharedBlob)machine.FindObject(blob.Id)!, machine.Epoch) > 0);
    }

    private BlobId BlobOf(ObjectId shared) => ledger.Read(machine => ((SharedBlob)machine.FindObject(shared)!).Blob.BlobId);

    private StepResult Finish(RenewalResult result)
    {
        _pass = null;
        renewals.ReportBacklog(_payer.Name, result.StillDue, result.EarliestEnd);
        return StepResult.FailedIf(result.Failure);
    }

    private sealed class Pass(LedgerMachine start)
    {
        private (Epoch End, ObjectId Id) _place = (start.Epoch.Plus(1), default);

        public Epoch Epoch { get; } = start.Epoch;

        /// <summary>The latest end epoch for which a blob is due for renewal.</summary>
        public Epoch LastEnd { get; } = start.Epoch.Plus(Keeping.Of(start).Window);

        public RenewalResult Result { get; private set; } = RenewalResult.None;

        public (Epoch End, ObjectId Id)[] ReadPage(LedgerMachine machine) =>
            [.. machine.Published.Renewals.List(_place, LastEnd).Take(RenewalService.PageSize)];

        public void Advance((Epoch End, ObjectId Id) last, RenewalResult result) => (_place, Result) = (last, Result.Plus(result));
    }
}
