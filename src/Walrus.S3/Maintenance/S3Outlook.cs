using Walrus.Client.Text;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Outlook;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;

namespace Walrus.S3.Maintenance;

/// <summary>Reports how long S3's account can pay for its blobs at the current price, including refills.</summary>
internal sealed class S3Outlook(BlobAccount account, AccountRefill refill) : IOutlookSource
{
    /// <summary>The latest measurement; null while S3 is unused.</summary>
    public BucketUsage? Usage { get; set; }

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<OutlookEntry>>(Usage is { } usage ? [Describe(usage)] : []);

    private OutlookEntry Describe(BucketUsage usage)
    {
        ulong balance = account.Balance;
        double perDay = account.CostPerEpoch(usage.Units) / account.EpochDuration.TotalDays;
        bool isRefilled = account.SponsorBalance > 0 || refill.RunsOut(balance: 0, frostPerDay: 1) is null;
        string cost = $"Its objects cost {HumanText.RoundWal(perDay)} a day.";
        string state = $"{HumanText.Wal(balance)} left. {cost} {refill.Obstacle}".TrimEnd();
        return new OutlookEntry(OutlookKind.Account, "s3", "S3's account", state)
        {
            RunsOut = refill.RunsOut(balance + account.SponsorBalance, perDay),
            Left = isRefilled ? null : balance,
            Account = account.Address,
            Consequence = $"Stores stop {StoreBudget.FundedTime.Days} days earlier, and objects are no longer renewed.",
            Remedy = "Send WAL to the account.",
            Command = account.FundingCommand,
            LosesData = true,
        };
    }
}
