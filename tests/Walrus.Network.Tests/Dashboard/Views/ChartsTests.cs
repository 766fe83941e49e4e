using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Watching;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Parts;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class ChartsTests : BunitContext
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly TestLedger _ledger = new(nodes: 4, shards: 100, epochMs: 3_600_000);

    public ChartsTests() => _ledger.Sync();

    [Theory]
    [InlineData(1, false, 1)]
    [InlineData(2.5, false, 4)]
    [InlineData(230, false, 300)]
    [InlineData(0.051, false, 0.06)]
    [InlineData(5000, true, 6 << 10)]
    [InlineData(1020 << 10, true, 1 << 20)]
    public void The_vertical_axis_ends_at_a_round_number(double peak, bool isBytes, double top) =>
        Assert.Equal(top, ChartAxis.RoundUp(peak, isBytes), precision: 9);

    [Fact]
    public void A_chart_has_axes_and_a_value_for_each_time()
    {
        IRenderedComponent<TrendCard> card = Show(After(samples: 2));
        AngleSharp.Dom.IElement requests = card.Find("figure");
        Assert.Equal(["4/s", "2/s", "0/s"], requests.QuerySelectorAll(".y-axis span").Select(static label => label.TextContent));
        Assert.Equal(
            ["11:55", "11:56", "11:57", "11:58", "11:59", "12:00"],
            requests.QuerySelectorAll(".x-axis span").Select(static label => label.TextContent));
        Assert.Equal(
            """[[0.983,"1 Jan 11:59:55 UTC","3/s","0/s","1/s"],[1,"1 Jan 12:00:00 UTC","3/s","0/s","1/s"]]""",
            requests.QuerySelector(".plot")!.GetAttribute("data-values"));
    }

    [Theory]
    [InlineData(null, 10, "5m", 10)]
    [InlineData(null, 720, "1h", 121)]
    [InlineData("5m", 720, "5m", 61)]
    [InlineData("nonsense", 100, "15m", 67)]
    public void Merging_samples_preserves_the_rate(string? name, int samples, string chosen, int points)
    {
        NetworkMoment moment = After(samples);
        TimeRange range = TimeRange.Find(name, moment);
        Assert.Equal(chosen, range.Name);
        Assert.Equal(Enumerable.Repeat<double?>(3, points), new Charts(moment, range).OfNetwork()[0].Lines[0].Values);
    }

    [Fact]
    public void A_node_that_was_down_has_a_gap_in_its_latency()
    {
        IRenderedComponent<TrendCard> card = Show(After(samples: 3), _ledger.IdOf(0));
        Assert.Equal(
            ["M580 0h0L590 120L600 0", "M580 0h0M600 0h0"],
            card.FindAll(".line").Take(2).Select(static line => line.GetAttribute("d")));
    }

    [Fact]
    public void The_figure_of_the_stored_data_says_how_much_more_fits()
    {
        Figure stored = Figures.Of(After(samples: 1) with { Room = new(FullBytes: 2UL << 30, CompactBytes: 6UL << 30) })[0];

        Assert.Matches(@"^about 2(\.0+)? GiB more fits, or 6(\.0+)? GiB if compact$", stored.Note);
        Assert.Matches(@"or 6(\.0+)? GiB in compact ones\.$", stored.Exact);
    }

    [Fact]
    public void An_empty_server_gives_the_room_in_its_default_encoding() =>
        Assert.Equal(EncodingType.Balanced, (After(samples: 1) with { PrefersBalanced = true }).CheapEncoding);

    [Fact]
    public void Server_errors_are_counted_for_an_hour_and_alert_for_five_minutes()
    {
        NetworkMoment moment = After(samples: 100);
        Assert.Empty(Notices.Of(WithErrors(at: 0)));
        Assert.Equal("7", Figures.Of(WithErrors(at: 0)).Single(static figure => figure.Name == "Errors").Value);
        Assert.StartsWith("7 requests failed", Assert.Single(Notices.Of(WithErrors(at: 90))).Text, StringComparison.Ordinal);

        NetworkMoment WithErrors(int at) =>
            moment with { Recent = moment.Recent.SetItem(at, moment.Recent[at] with { Counts = new(0, 0, 7) }) };
    }

    [Fact]
    public void Gateway_and_S3_errors_are_split_into_client_and_server_errors()
    {
        using ServiceProvider process = new ServiceCollection().AddMetrics().BuildServiceProvider();
        IMeterFactory meters = process.GetRequiredService<IMeterFactory>();
        using TrafficMeter traffic = new(meters, TimeProvider.System);
        Meter meter = meters.Create(WalrusTelemetry.Name);
        foreach (string result in (string[])["done", "refused", "failed", "abandoned"])
            meter.CreateCounter<long>("walrus.reads").Add(1, new KeyValuePair<string, object?>("result", result));
        foreach (int status in (int[])[200, 304, 403, 404, 503])
            meter.CreateCounter<long>("walrus.s3.requests").Add(1, new("operation", "GetObject"), new("status", status));
        Assert.Equal(new RequestCounts(S3: 5, ClientErrors: 3, ServerErrors: 2), traffic.TakeIncrease().Counts);
        Assert.Equal(default, traffic.TakeIncrease().Counts);
    }

    [Fact]
    public void S3_requests_count_toward_traffic_and_latency_and_their_errors_are_listed()
    {
        using ServiceProvider process = new ServiceCollection().AddMetrics().BuildServiceProvider();
        IMeterFactory meters = process.GetRequiredService<IMeterFactory>();
        FakeTimeProvider time = new();
        using TrafficMeter traffic = new(meters, time);
        Meter meter = meters.Create(WalrusTelemetry.Name);
        (string, int)[] requests = [("GetObject", 200), ("GetObject", 206), ("GetObject", 404), ("PutObject", 200), ("PutObject", 503)];
        foreach ((string operation, int status) in requests.Append(("Health", 200)))
        {
            KeyValuePair<string, object?> name = new("operation", operation);
            meter.CreateCounter<long>("walrus.s3.requests").Add(1, name, new("status", status));
            meter.CreateHistogram<double>("walrus.s3.requests.duration").Record(operation == "Health" ? 9 : 0.25, name);
        }

        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(new Traffic(Reads: 1, Writes: 0.5), traffic.Read());
        TrafficIncrease sample = traffic.TakeIncrease();
        TrendPoint point = SampleOf(Noon, isUp: true) with { Counts = sample.Counts, S3 = sample.S3, Failures = sample.Failures };
        NetworkMoment moment = After(samples: 0) with { Recent = [point] };
        Assert.Equal([0.25], new Charts(moment, TimeRange.Find(null, moment)).OfNetwork()[2].Lines[2].Values);
        Assert.Equal("status", Figures.Of(moment)[^1].Link);
        IRenderedComponent<FailedRequests> errors = Render<FailedRequests>(parts => parts.AddCascadingValue(new NetworkView(moment)));
        Assert.Equal("S3 PutObject, HTTP 503", errors.Find("tbody th").TextContent);
    }

    /// <summary>
    /// Returns a network snapshot whose samples end at noon and have three reads per second. The first node is down in every other sample.
    /// </summary>
    private NetworkMoment After(int samples) => _ledger.Take() with
    {
        HasGateway = true,
        Recent = [.. Enumerable.Range(0, samples).Reverse().Select(age => SampleOf(Noon - age * NetworkTrends.Step, isUp: age % 2 == 0))],
    };

    private TrendPoint SampleOf(DateTimeOffset ended, bool isUp)
    {
        NodeSign sign = new(isUp) { Times = isUp ? AnswerTimes.None.With(TimeSpan.FromMilliseconds(2)) : null };
        return new TrendPoint(ended, NetworkTrends.Step, new RequestTotal(15, 0.3), Stores: default, Stored: 0)
        {
            Counts = new RequestCounts(S3: 5, 0, 0),
            Nodes = ImmutableDictionary<ObjectId, NodePoint>.Empty.Add(_ledger.IdOf(0), NodePoint.Of(sign)),
        };
    }

    private IRenderedComponent<TrendCard> Show(NetworkMoment moment, ObjectId? node = null) =>
        Render<TrendCard>(parameters => parameters.AddCascadingValue(new NetworkView(moment)).Add(static card => card.Node, node));
}
