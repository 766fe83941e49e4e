using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Ledger;
using Walrus.Ledger.Publishing;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Outlook;

/// <summary>Lists the sites and kept collections that expire next. They belong to users, so they never affect health.</summary>
internal sealed class ContentOutlook(LedgerReplica replica, EarliestParts parts) : IOutlookSource
{
    private const int Candidates = 100, MaxUpcoming = 3, MaxOffline = 2, MaxNameLength = 63;

    private static readonly OutlookEntry Incomplete =
        new(OutlookKind.Site, "others", "Other sites and collections", "Not all have been examined since the server started.")
        {
            LacksHistory = true,
            LosesData = true,
            IsForOperator = false,
        };

    private readonly ExpirySurvey _survey = new(Candidates) { FindEarliestPart = parts.Find };

    public async ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        OutlookEntry[] entries = replica.Read(Survey);
        return await parts.CheckAsync(cancellationToken) ? replica.Read(Survey) : entries;
    }

    private OutlookEntry[] Survey(LedgerMachine machine)
    {
        ExpiryReport report = _survey.Step(machine);
        DateTimeOffset now = machine.StartOf(machine.Epoch.Value);

        // Limit the list so that short-lived sites do not crowd out kept sites, and an abandoned site is not listed forever.
        IEnumerable<PublishedExpiry> upcoming = report.Next
            .GroupBy(static expiry => expiry.IsKept)
            .SelectMany(static group => group.Take(MaxUpcoming));
        IEnumerable<PublishedExpiry> offline = report.Offline
            .Where(expiry => (now - expiry.Site!.Moved).Duration() <= Forecast.Notice)
            .Take(MaxOffline);
        OutlookEntry[] entries = [.. upcoming.Concat(offline).Select(expiry => Describe(machine, expiry))];
        return report.IsComplete ? entries : [.. entries, Incomplete];
    }

    private static string? FindName(PublishedExpiry expiry) =>
        expiry.Site is { } site ? site.Name : FileHeaders.Of(expiry.Attributes.Pairs).Name?.Visible();

    private static OutlookEntry Describe(LedgerMachine machine, PublishedExpiry expiry)
    {
        (OutlookKind kind, string id) = expiry.Site is null
            ? (OutlookKind.Collection, expiry.Collection.ToString())
            : (OutlookKind.Site, expiry.Object.ToString());
        string name = FindName(expiry) is { Length: <= MaxNameLength } given ? $"\"{given.AsName()}\"" : id;
        string title = $"The {(expiry.Site is null ? "collection" : "site")} {name}";
        OutlookEntry expired = new(kind, id, title, "Some or all of its files are no longer stored.")
        {
            RunsOut = machine.StartOf(machine.Epoch.Value),
            Remedy = "Its owner can publish it again, or delete the site.",
            LosesData = true,
            IsForOperator = false,
        };
        if (expiry.End is not { } end)
            return expired;

        return expired with
        {
            State = expiry.IsKept ? $"Its funds last until epoch {end}, at today's price." : "It is not kept, so nothing renews it.",
            RunsOut = machine.StartOf(end.Value),
            Consequence = "Its files are deleted when it expires.",
            Remedy = "Pay to keep it. Its owner or anyone else can.",
            Command = $"walrus keep {expiry.Collection} --for 1y",
        };
    }
}
