using System.Globalization;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.S3.Maintenance;

/// <summary>Reports when the first of S3's blobs expires. If S3 stops, it must be running again by then.</summary>
internal sealed class BlobExpiryOutlook(LedgerReplica replica, HealthRegistry health) : IOutlookSource
{
    private static readonly OutlookEntry Blank = new(OutlookKind.Renewals, "s3_blobs", "Renewals of S3's blobs", "") { LosesData = true };

    private volatile OutlookEntry? _entry;

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult<IReadOnlyList<OutlookEntry>>(_entry is { } entry ? [entry] : []);

    /// <summary>Reports the earliest expiry while the database is available. The backlog entry shows whether renewals keep up.</summary>
    public void ReportFirstEnd(Epoch? end) => Publish(end is null ? null : Blank with { State = DescribeEnd(end.Value) });

    /// <summary>Reports the state of an account that this process renews without a database.</summary>
    public void ReportRescue(AccountSurvey survey) => Publish(Describe(
        survey,
        "S3 cannot use its database, and renews every blob of its account.",
        "Keep S3 running and its account funded. Put the database back, or run `walrus s3 restore`."));

    /// <summary>Reports the state of an account whose key this process has, although it does not run S3.</summary>
    public void ReportWithoutRole(AccountSurvey survey, bool hasKeyFile) => Publish(Describe(
        survey,
        "Only a process with the role s3 renews them.",
        "Start a process with s3 in --roles, and with this buckets.key."
        + (hasKeyFile ? " If S3's objects are no longer needed, move that file out of the keys folder and restart." : "")));

    private void Publish(OutlookEntry? entry)
    {
        _entry = entry;
        health.Report(Problems.S3BlobsOverdue, entry is { IsAtRisk: true }
            ? $"S3's blobs were not renewed in time. {entry.State} {entry.Remedy}"
            : null);
    }

    private OutlookEntry? Describe(AccountSurvey survey, string situation, string remedy)
    {
        if (survey.Result is not { } found)
            return Blank with { State = $"{situation} The blobs are still being examined.", LacksHistory = true };
        if (found.MostUrgent is not { } urgent)
            return null;

        string expired = found.Expired > 0 ? $" {HumanText.Count(found.Expired, "blob")} expired." : "";
        string next = found.FirstEnd is { } end ? $" {DescribeEnd(end)}" : "";
        OutlookEntry entry = Blank with { State = situation + expired + next };
        if (!survey.IsNeglected)
            return entry;

        Epoch firstEnd = found.FirstEnd < urgent.End ? found.FirstEnd.Value : urgent.End;
        return entry with
        {
            RunsOut = StartOf(firstEnd),
            IsAtRisk = true,
            Consequence = "The objects in a blob are lost when it expires.",
            Remedy = remedy,
        };
    }

    private string DescribeEnd(Epoch end) => string.Create(
        CultureInfo.InvariantCulture, $"If renewals stop, the first blob expires at epoch {end}, on {StartOf(end):yyyy-MM-dd}.");

    private DateTimeOffset StartOf(Epoch epoch) => replica.Read(machine => machine.StartOf(epoch.Value));
}
