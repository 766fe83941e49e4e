using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Views;

/// <summary>The data of one chart.</summary>
/// <param name="Axis">The horizontal axis.</param>
/// <param name="Format">Formats a value with its unit.</param>
/// <param name="MinTop">The minimum upper bound of the vertical axis.</param>
/// <param name="Lines">The data series.</param>
internal sealed record Chart(string Title, ChartAxis Axis, Func<double, string> Format, double MinTop, params TrendLine[] Lines)
{
    public bool IsBytes { get; init; }

    public bool HasBars { get; init; }
}

/// <summary>The charts of the overview and of a node.</summary>
internal sealed class Charts(NetworkMoment moment, TimeRange range)
{
    private const int MaxEpochs = 20;

    private readonly TrendPoint[] _points = range.Select(moment);

    private ChartAxis Times => field ??= ChartAxis.OfTimes([.. _points.Select(static point => point.Ended)], range);

    public Chart[] OfNetwork() =>
    [
        .. moment.HasTraffic ? OfTraffic() : [],
        Bytes(
            "Stored data",
            Line("user data", "violet", static point => point.UserBytes),
            Line("encoded", "blue", static point => point.Stored)),
        new("Nodes", Times, Count, moment.Ledger.Current.Members.Count, Line("up", "green", static point => point.NodesUp)),
        OfChallenges(),
    ];

    public Chart[] OfNode(ObjectId id)
    {
        return
        [
            new("Availability", Times, Percent, 1, NodeLine("up", "green", static node => (double)node.Answers / node.Probes)),
            new("Latency", Times, Seconds, 0.002, NodeLine("health check", "blue", static node => node.Latency.Average?.TotalSeconds)),
            Bytes("Disk usage", NodeLine("used", "violet", static node => node.Disk)),
            new("Repair backlog", Times, Count, 2, NodeLine("blobs", "amber", static node => node.Backlog)),
        ];

        TrendLine NodeLine(string name, string colour, Func<NodePoint, double?> value) =>
            Line(name, colour, point => point.Nodes.GetValueOrDefault(id) is { } node ? value(node) : null);
    }

    private Chart[] OfTraffic() =>
    [
        new(
            "Requests", Times, PerSecond, 1,
            Rate("reads", "blue", static point => point.Reads.Count),
            Rate("writes", "violet", static point => point.Stores.Count),
            Rate("S3", "slate", static point => point.Counts.S3)),
        new(
            "Errors", Times, PerSecond, 1,
            Rate("server (5xx)", "red", static point => point.Counts.ServerErrors),
            Rate("client (4xx)", "amber", static point => point.Counts.ClientErrors)),
        new(
            "Average latency", Times, Seconds, 0.002,
            Line("read", "blue", static point => point.Reads.Average?.TotalSeconds),
            Line("write", "violet", static point => point.Stores.Average?.TotalSeconds),
            Line("S3", "slate", static point => point.S3.Average?.TotalSeconds)),
    ];

    private Chart OfChallenges()
    {
        ChallengeSettled[] held =
            [.. moment.History.Epochs.Select(static epoch => epoch.Challenge).OfType<ChallengeSettled>().Take(MaxEpochs).Reverse()];
        ChartAxis epochs = ChartAxis.OfEpochs([.. held.Select(static challenge => challenge.Epoch.Value)]);
        TrendLine proven = new("of shards proven", "blue", [.. held.Select(ProvenShare)]);
        return new Chart("Storage challenges by epoch", epochs, Percent, 1, proven) { HasBars = true };
    }

    private static double? ProvenShare(ChallengeSettled challenge)
    {
        int proven = challenge.Members.Sum(static member => member.Proven);
        return (double)proven / Math.Max(1, proven + challenge.Members.Sum(static member => member.Unproven.Length));
    }

    private Chart Bytes(string title, params TrendLine[] lines) =>
        new(title, Times, static bytes => Words.Bytes((ulong)bytes), 1024, lines) { IsBytes = true };

    private TrendLine Line(string name, string colour, Func<TrendPoint, double?> value) => new(name, colour, [.. _points.Select(value)]);

    private TrendLine Rate(string name, string colour, Func<TrendPoint, long> count) =>
        Line(name, colour, point => count(point) / point.Length.TotalSeconds);

    private static string PerSecond(double rate) => $"{Words.Rate(Math.Round(rate, 3))}/s";

    private static string Seconds(double seconds) => Words.Moment(TimeSpan.FromSeconds(seconds));

    private static string Percent(double share) => Words.Percent(share, 1);

    private static string Count(double count) => Words.Rate(count);
}
