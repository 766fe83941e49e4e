using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>Derives the alerts and the headline of the overview page from the outlook.</summary>
internal static class OutlookView
{
    private const int MaxOperatorAlerts = 3;

    public static Level LevelOf(OutlookBody entry) => entry.Level switch
    {
        OutlookBody.Ok => entry.LacksMargin() ? Level.Notice : Level.Good,
        OutlookBody.Notice => Level.Notice,
        OutlookBody.Warning => Level.Warning,
        OutlookBody.Critical => Level.Alarm,
        _ => Level.Unknown,
    };

    /// <summary>
    /// Returns the outlook entries to show as alerts. At most one alert is about users' content, so that these alerts cannot displace the
    /// operator's alerts.
    /// </summary>
    public static OutlookBody[] ListAlerts(NetworkMoment moment)
    {
        OutlookBody[] all = moment.Outlook ?? [];
        IEnumerable<OutlookBody> forOperator = all.Where(static entry => entry.NeedsOperator()).Take(MaxOperatorAlerts);
        IEnumerable<OutlookBody> forUsers =
            all.Where(static entry => entry is { Level: OutlookBody.Notice, Kind: not (OutlookBody.Redundancy or "backup") }).Take(1);
        IEnumerable<OutlookBody> unsavedKeys = all.Where(static entry => entry.Kind == "backup");
        return [.. all.Intersect([.. forOperator, .. forUsers, .. unsavedKeys])];
    }

    /// <summary>Lists the reported problems that the overview cannot judge for itself, the worst first.</summary>
    public static IEnumerable<ProblemKind> ListProblems(NetworkMoment moment) =>
        from kind in moment.Problems.Distinct().Select(Problems.Get)
        where !kind.IsJudgedByOverview
        orderby kind.Risk descending
        select kind;

    /// <summary>Returns the headline for a network whose nodes hold their data.</summary>
    public static (Level Level, string Headline) Judge(NetworkMoment moment, bool canWrite)
    {
        if (moment.Outlook is not { } outlook)
            return (Level.Unknown, "Checking the outlook");

        // Skip redundancy entries, because the caller evaluates redundancy from newer probes.
        OutlookBody[] urgent = [.. outlook.Where(static entry => entry.NeedsOperator() && entry.Kind != OutlookBody.Redundancy)];
        Level level = urgent.Select(LevelOf).Append(Level.Warning).Max();
        Risk? worst = ListProblems(moment).FirstOrDefault()?.Risk;
        if (urgent.Any(static entry => entry.LosesData) || worst == Risk.LosesData)
            return (level, "Your data is at risk");

        // Report any expiring content, because the server cannot know whether the viewer owns it.
        OutlookBody? expiring = outlook.FirstOrDefault(static entry => entry.IsContent() && entry.NeedsAction());
        bool isIncomplete = outlook.Any(static entry => entry.MayHideRisk());
        string? weakness = moment.Status?.Ledger.Database == "memory" ? "a restart loses it"
            : moment.DiskTolerance is { Reads: <= 0 } ? "a disk failure can lose it"
            : null;
        bool isSafe = expiring is null && !isIncomplete && worst is null && weakness is null && !moment.Layout.IsIncomplete;
        if (!canWrite)
            return (level, isSafe ? "Your data is safe, but writes are unavailable" : "Writes are unavailable");
        if (moment.Layout.HasDiskOut)
            return (level, "A disk is out of service");
        if (Array.Find(urgent, static entry => entry.Kind != "webhook") is { } first)
            return (level, first.Kind is "account" or "gas" ? "Funds are running out" : "Space is running out");
        if (urgent is not [])
            return (level, "A webhook is falling behind");
        if (worst is { } risk)
            return (Level.Warning, HeadlineOf(risk));
        if (moment.Layout.IsIncomplete)
            return (Level.Notice, "Lost data is being rebuilt");
        if (isIncomplete)
            return (Level.Unknown, "The outlook is incomplete");

        // A weakness, such as having only one disk, may be the operator's choice. It changes the text, but the level stays Good.
        if (expiring is null)
            return (Level.Good, isSafe ? "Your data is safe" : $"Your data is intact, but {weakness}");

        string subject = expiring.Kind == "endowment" ? "An endowment" : $"A {expiring.Kind}";
        return (Level.Notice, $"{subject} {(expiring.SecondsLeft == 0 ? "has expired" : "expires soon")}");
    }

    private static string HeadlineOf(Risk risk) => risk switch
    {
        Risk.WeakensProtection => "Your data has less protection",
        Risk.FailsRequests => "Some requests may fail",
        _ => "The server needs attention",
    };
}
