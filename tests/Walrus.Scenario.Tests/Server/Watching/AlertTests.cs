using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using System.Text.RegularExpressions;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>Checks the alert rules, the dashboard and their documentation against the metrics that a running server exports.</summary>
public sealed partial class AlertTests(WatchedNetwork network) : IClassFixture<WatchedNetwork>
{
    private const string Consensus = "walrus_consensus_";

    private static readonly string[] Kinds = ["_bucket", "_count", "_sum"];
    private static readonly string Rules = FileOf("deploy/alerts.yml");

    [Theory, InlineData("deploy/alerts.yml"), InlineData("deploy/dashboard.json")]
    public async Task Every_metric_used_by_the_alerts_or_the_dashboard_is_exported(string file)
    {
        string[] named = [.. (await MetricsInAsync(file)).Where(static name => !IsOfConsensus(name))];
        Assert.NotEmpty(named);
        await network.StoreAndReadAsync(seed: 1);
        await network.UseS3Async();
        string[] missing = [];
        await Until(
            "all metrics are published",
            async () =>
            {
                HashSet<string> exported = [.. (await Scrape.TakeAsync(network.Gateway)).Names];
                missing = [.. named.Where(name => !exported.Contains(name) && !exported.Contains(name + "_count"))];
                return missing.Length == 0;
            },
            () => $"{file} names what is not exported: {string.Join(", ", missing)}");
    }

    [Fact]
    public async Task Every_exported_metric_is_documented()
    {
        await network.StoreAndReadAsync(seed: 2);
        await network.UseS3Async();
        string page = await File.ReadAllTextAsync(FileOf("docs/metrics.md"));
        IEnumerable<string> exported = (await Scrape.TakeAsync(network.Gateway)).Names
            .Where(static name => name.StartsWith("walrus_", StringComparison.Ordinal))
            .Select(static name =>
                Kinds.FirstOrDefault(kind => name.EndsWith(kind, StringComparison.Ordinal)) is { } kind ? name[..^kind.Length] : name);
        Assert.All(exported.Distinct(), name => Assert.Contains($"| `{name}` |", page, StringComparison.Ordinal));
    }

    // These metrics have series only if the committee orders the ledger, and some only after a fault.
    [Fact]
    public async Task The_docs_and_the_alert_rules_match_the_consensus_metrics()
    {
        ConcurrentBag<string> published = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, _) =>
            published.Add(instrument.Name.Replace('.', '_') + (instrument is Counter<long> ? "_total" : ""));
        listener.Start();
        await using WalrusNetwork process = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10 });

        Assert.Equal(
            published.Where(IsOfConsensus).Distinct().Order(), (await MetricsInAsync("docs/metrics.md")).Where(IsOfConsensus).Order());
        Assert.All((await MetricsInAsync("deploy/alerts.yml")).Where(IsOfConsensus), name => Assert.Contains(name, published));
    }

    [Fact]
    public async Task Every_alert_is_documented()
    {
        string page = await File.ReadAllTextAsync(FileOf("docs/metrics.md"));
        Assert.All(Alerts().Matches(await File.ReadAllTextAsync(Rules)), rule =>
            Assert.Contains($"| `{rule.Groups["name"].Value}` |", page, StringComparison.Ordinal));
    }

    [Fact]
    [Needs(Tool.Promtool)]
    public async Task Stopping_a_node_raises_only_the_expected_alerts()
    {
        await network.StoreAndReadAsync(seed: 3);
        Scrape before = await Scrape.TakeAsync(network.Gateway);
        await RequireAlertsAsync(before);
        await PostAsync("/dev/v1/nodes/3/stop");
        await network.StoreAndReadAsync(seed: 4);
        await RequireAlertsAsync(before, "WalrusDegraded", "WalrusNodeDown");
        await PostAsync("/dev/v1/nodes/3/start");
        await RequireAlertsAsync(before);
    }

    [Fact]
    [Needs(Tool.Promtool)]
    public async Task A_network_that_cannot_store_also_raises_the_store_failure_alert()
    {
        int[] away = [0, 1, 2, 4];
        Scrape before = await Scrape.TakeAsync(network.Gateway);
        foreach (int node in away)
            await PostAsync($"/dev/v1/nodes/{node}/stop");
        WalrusRequestException refused = await Assert.ThrowsAsync<WalrusRequestException>(() => network.StoreAndReadAsync(seed: 7));
        Assert.Equal(HttpStatusCode.GatewayTimeout, refused.Code);
        await RequireAlertsAsync(before, "WalrusDegraded", "WalrusNodeDown", "WalrusStoresFail");
        foreach (int node in away)
            await PostAsync($"/dev/v1/nodes/{node}/start");
        await RequireAlertsAsync(await Scrape.TakeAsync(network.Gateway));
    }

    private async Task RequireAlertsAsync(Scrape before, params string[] expected)
    {
        string difference = "";
        await Until(
            "the expected alerts fire",
            async () =>
                (difference = await AlertRules.CompareAsync(Rules, before, await Scrape.TakeAsync(network.Gateway), expected)).Length == 0,
            () => difference);
    }

    private async Task PostAsync(string path)
    {
        using HttpResponseMessage answer = await network.Gateway.PostAsync(new Uri(path, UriKind.Relative), content: null);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private static bool IsOfConsensus(string metric) => metric.StartsWith(Consensus, StringComparison.Ordinal);

    private static async Task<IEnumerable<string>> MetricsInAsync(string file) =>
        Metrics().Matches(await File.ReadAllTextAsync(FileOf(file))).Select(static name => name.Value).Distinct();

    private static string FileOf(string path) => Path.Combine(AppContext.BaseDirectory, path);

    [GeneratedRegex(@"\bwalrus_[a-z0-9_]+")]
    private static partial Regex Metrics();

    [GeneratedRegex("- alert: (?<name>[A-Za-z0-9]+)")]
    private static partial Regex Alerts();
}
