using System.CommandLine;
using Walrus.Client.Health;

namespace Walrus.Hosting.Documents;

/// <summary><c>problems</c>: prints the manual's table of problems. A test compares it with the one in docs/reference/health.md.</summary>
internal static class HealthPage
{
    public static string Table => $"""
        | name | title and cause | risk | what to do | role | status | after |
        |---|---|---|---|---|---|---|
        {string.Join('\n', Problems.All.Select(Row))}

        """;

    public static Command CreateCommand()
    {
        Command command = new("problems", "Prints all health problems as a Markdown table, and starts nothing.");
        command.SetAction(static parsed => parsed.InvocationConfiguration.Output.Write(Table));
        return command;
    }

    private static string Row(ProblemKind kind)
    {
        string title = kind.IsEvent ? kind.Title.InPast() : kind.Title.InPresent();
        string link = kind.Manual is null ? "" : $" See [the manual](../{kind.Manual}).";
        string[] cells =
        [
            $"`{kind.Name}`", $"**{title}.** {kind.Cause}", DescribeRisk(kind.Risk), kind.Remedy + link, kind.Reporter,
            DescribeStatus(kind), kind.After ?? DescribeGrace(kind.Grace),
        ];
        return $"| {string.Join(" | ", cells)} |";
    }

    private static string DescribeRisk(Risk risk) => risk switch
    {
        Risk.None => "none",
        Risk.FailsRequests => "requests",
        Risk.WeakensProtection => "protection",
        Risk.LosesData => "**data**",
        _ => "unknown",
    };

    private static string DescribeStatus(ProblemKind kind) => kind switch
    {
        { IsEvent: true } => "only an incident",
        { Stops: ListenerRoles.None } => "Degraded",
        _ => $"Unhealthy for {string.Join(" and ", ListStopped(kind.Stops))}",
    };

    private static IEnumerable<string> ListStopped(ListenerRoles stops) =>
        from role in Enum.GetValues<ListenerRoles>()
        where role != ListenerRoles.None && stops.HasFlag(role)
        select role == ListenerRoles.S3 ? "S3" : $"the {role.ToString().ToLowerInvariant()}";

    private static string DescribeGrace(TimeSpan grace) => grace switch
    {
        { Ticks: 0 } => "",
        { TotalMinutes: < 1 } => $"{grace.TotalSeconds:0} s",
        { TotalHours: < 1 } => $"{grace.TotalMinutes:0} min",
        _ => $"{grace.TotalHours:0} h",
    };
}
