using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Renews S3's blobs while its database is lost, outdated or unreachable. Only the database records which blobs are needed, so this class
/// renews all blobs that the account owns. It waits until renewals are long overdue, because a server with another database may be handling
/// them.
/// </summary>
internal sealed class RescueRenewals(
    BlobAccount account, LockTerms terms, RenewalService renewals, BlobExpiryOutlook outlook, LedgerReplica replica, NetworkClock clock)
{
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(30), MaxRetryPause = TimeSpan.FromHours(1);

    private AccountSurvey? _survey;
    private Pass? _pass;
    private DateTimeOffset _nextPass;

    /// <summary>Discards the rescue state, because normal renewals have resumed.</summary>
    public void Stop() => (_survey, _pass, _nextPass) = (null, null, default);

    /// <summary>Does a bounded amount of work.</summary>
    public async Task StepAsync(CancellationToken cancellationToken)
    {
        if (replica.IsBehind)
            return;
        if (_survey is null)
        {
            _survey = new AccountSurvey(account.Address, replica, clock);
            renewals.ReportBacklog(account.Payer.Name, due: 0, earliestEnd: null);
        }

        AccountSurvey survey = _survey;
        if (_pass is null)
            Survey(survey);
        if (_pass is null && IsPassDue(survey))
            _pass = new Pass(survey.Result!.Units);
        if (_pass is not { } pass || !await RenewForAWhileAsync(pass, cancellationToken))
            return;

        renewals.ReportBacklog(account.Payer.Name, pass.Result.StillDue, pass.Result.EarliestEnd);
        TimeSpan pause = account.EpochDuration < MaxRetryPause ? account.EpochDuration : MaxRetryPause;
        (_pass, _nextPass) = (null, clock.GetUtcNow() + pause);
        survey.Invalidate();
        Survey(survey);
    }

    private void Survey(AccountSurvey survey)
    {
        survey.Step();
        outlook.ReportRescue(survey);
    }

    private bool IsPassDue(AccountSurvey survey) => survey is { IsNeglected: true, IsRunning: false, Result: { } found }
        && found.FirstOverdue <= account.Epoch.Value && clock.GetUtcNow() >= _nextPass;

    /// <summary>Renews blobs for a limited time. Returns true if the pass is complete.</summary>
    private async Task<bool> RenewForAWhileAsync(Pass pass, CancellationToken cancellationToken)
    {
        ulong reserve = account.CostPerEpoch(pass.Units * 2 * terms.Margin);
        await account.TopUpAsync(reserve);

        // When funds are low, extend all blobs by a few epochs instead of extending a few blobs fully.
        pass.Affordable ??= (uint)Math.Clamp(account.EpochsCovered(pass.Units) / 2 ?? ulong.MaxValue, 1, account.MaxEpochs);
        long started = clock.Underlying.GetTimestamp();
        while (clock.Underlying.GetElapsedTime(started) < RoundTime)
        {
            LedgerObject[] page = account.ListObjects(pass.After, RenewalService.PageSize);
            if (page is [])
                return true;

            ILookup<bool, BlobObject> byGift = replica.Read(
                machine => page.OfType<BlobObject>()
                    .Where(blob => blob.CertifiedEpoch is not null && blob.End > machine.Epoch)
                    .ToLookup(blob => AccountSurvey.IsLikelyGift(machine, blob)));
            DueBlob[] due = [.. FindDue(byGift[false], pass.Affordable.Value)];
            pass.Result = pass.Result.Plus(await renewals.RenewAsync(account.Payer, due, cancellationToken));
            DueBlob[] gifts = FindDueGifts(byGift[true], reserve);
            pass.Result = pass.Result.Plus(await renewals.RenewAsync(account.Payer, gifts, cancellationToken));
            pass.After = page[^1].Id;
        }

        return false;
    }

    /// <summary>Finds the due blobs. Lock dates are only in the database, so a permanent blob is extended only by its margins.</summary>
    private IEnumerable<DueBlob> FindDue(IEnumerable<BlobObject> blobs, uint affordable)
    {
        (Renewal renewal, Epoch now) = (terms.FindRenewal(), account.Epoch);
        return
            from blob in blobs
            where blob.End <= (blob.Deletable ? renewal.Deletable : renewal.Permanent)
            let wanted = blob.Deletable ? now.Plus(account.MaxEpochs) : terms.EndFor(lockedEpoch: 0)
            select new DueBlob(blob.Id, new Epoch(Math.Min(wanted.Value, blob.End.Value + affordable)));
    }

    /// <summary>
    /// Finds the due blobs that another account probably sent. They could still be S3's own, so they get a minimal extension if the other
    /// blobs do not need the funds.
    /// </summary>
    private DueBlob[] FindDueGifts(IEnumerable<BlobObject> gifts, ulong reserve)
    {
        Epoch until = account.Epoch.Plus(AccountSurvey.GiftMargin + 1);
        BlobObject[] due = [.. gifts.Where(gift => gift.End < until)];
        long unitEpochs = due.Sum(gift => RedStuffParameters.StorageUnits((long)gift.Storage.Size) * (until.Value - gift.End.Value));
        bool isAffordable = account.Balance >= (UInt128)reserve + account.CostPerEpoch(unitEpochs);
        return isAffordable ? Array.ConvertAll(due, gift => new DueBlob(gift.Id, until)) : [];
    }

    private sealed record Pass(long Units)
    {
        public ObjectId? After { get; set; }

        /// <summary>The number of epochs by which the balance can extend every blob.</summary>
        public uint? Affordable { get; set; }

        public RenewalResult Result { get; set; } = RenewalResult.None;
    }
}
