using System.Diagnostics;
using System.Net;
using System.Text;
using Walrus.Core.Bcs;
using Walrus.Ledger.Networks;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Partitions;

/// <summary>Runs a multi-host cluster under a recorded load to test one fault. Measurements and logs go to the test output.</summary>
internal sealed class Trial : IAsyncDisposable
{
    /// <summary>
    /// The name of the test collection that runs trials sequentially. A trial uses most of a core, so a second trial would starve a
    /// restarting process.
    /// </summary>
    public const string OneAtATime = "Trials";

    private const int MaxLogLinesPerHost = 30;

    // The timeout is long, because S3 reports a failed task until it retries the task two minutes later.
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(4);

    private readonly DateTimeOffset _loadStarted = TimeProvider.System.GetUtcNow();

    private Trial(HostCluster cluster, RecordedLoad load) => (Cluster, Load) = (cluster, load);

    public HostCluster Cluster { get; }

    public RecordedLoad Load { get; }

    /// <summary>Starts the cluster and the load, and returns when every gateway is serving requests.</summary>
    public static async Task<Trial> StartAsync(HostPlan? plan = null, Func<Genesis, Genesis>? amend = null)
    {
        HostCluster cluster = await HostCluster.CreateAsync(plan ?? new HostPlan());
        Trial? trial = null;
        try
        {
            if (amend is not null)
            {
                Genesis genesis = BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(cluster.GenesisFile));
                await File.WriteAllBytesAsync(cluster.GenesisFile, BcsFormat.ToBytes(amend(genesis)));
            }

            await cluster.StartAsync();
            trial = new Trial(cluster, await RecordedLoad.StartAsync(cluster));
            await trial.UntilRecoveredAsync();
            return trial;
        }
        catch
        {
            await (trial?.DisposeAsync() ?? CloseAsync(cluster));
            throw;
        }
    }

    public static void Note(string text) =>
        TestContext.Current.TestOutputHelper!.WriteLine($"{TimeProvider.System.GetUtcNow():HH:mm:ss.f} {text}");

    /// <summary>Repeats a check for the specified duration.</summary>
    public static Task HoldAsync(TimeSpan duration, Func<Task> check)
    {
        long start = Stopwatch.GetTimestamp();
        return Until(
            $"{duration.TotalSeconds} s have passed",
            async () =>
            {
                await check();
                return Stopwatch.GetElapsedTime(start) >= duration;
            },
            limit: TimeSpan.MaxValue);
    }

    /// <summary>
    /// Waits until each gateway has served a request of each kind that started after the specified time on the load's clock.
    /// </summary>
    public Task UntilServedAsync(TimeSpan since, IEnumerable<TestHost> gateways, params RequestKind[] kinds) => UntilAsync(
        $"{string.Join(" and ", gateways)} served {string.Join(", ", kinds)}",
        () => Task.FromResult(gateways.All(gateway => kinds.All(kind => Load.Requests.Any(request =>
            request.Start > since && request.Succeeded && request.Kind == kind && request.Gateway == gateway)))));

    /// <summary>
    /// Reports the longest period in which a gateway served no request of a kind. The period depends more on timeouts than on the machine's
    /// speed, so the test fails if it exceeds three times the target.
    /// </summary>
    public void ReportPause(string fault, RequestKind kind, TestHost gateway, TimeSpan since, TimeSpan target)
    {
        TimeSpan pause = Load.LongestGap(kind, gateway, since);
        Timing.Report($"pause of {kind} at {gateway.Name} when {fault}", pause, target);
        Assert.InRange(pause, TimeSpan.Zero, 3 * target);
    }

    /// <summary>Waits for a condition, and logs how long that took.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> holds) =>
        Note($"after {(await Until(what, holds, limit: WaitLimit)).TotalSeconds:0.0} s: {what}");

    /// <summary>Sends a GET request from a host, which by default is the client host.</summary>
    public async Task<(HttpStatusCode Status, string Text)> GetAsync(Uri url, TestHost? from = null)
    {
        using HttpClient http = (from ?? Cluster.Client).CreateClient();
        using HttpRequestMessage request = new(HttpMethod.Get, url);
        (HttpStatusCode status, byte[] body) = await http.TrySendAsync(request, TimeSpan.FromSeconds(5));
        return (status, Encoding.UTF8.GetString(body));
    }

    /// <summary>Returns the body of a host's <c>/health</c> response, or an empty string if the host does not respond.</summary>
    public async Task<string> HealthOfAsync(TestHost host) => (await GetAsync(new Uri(Cluster.UrlOf(host), "/health"))).Text;

    public Task UntilReportedAsync(TestHost host, string problem) => UntilAsync(
        $"{host.Name} reports {problem}", async () => (await HealthOfAsync(host)).Contains(problem, StringComparison.Ordinal));

    /// <summary>Returns the lines that a host has logged since the load started.</summary>
    public IEnumerable<string> LogOf(TestHost host) =>
        Cluster[host].Log.Where(line => line.Time > _loadStarted).Select(static line => line.Text);

    /// <summary>Waits until every process is a healthy member, and every gateway serves every kind of request.</summary>
    public async Task UntilRecoveredAsync()
    {
        TimeSpan since = Load.Now;
        await UntilAsync("every process is a healthy member", async () =>
        {
            List<int> members = await Cluster.Database.QueryAsync<int>("SELECT port FROM silo WHERE status = 3");
            string[] answers = await Task.WhenAll(Cluster.Members.Select(HealthOfAsync));
            return members.Count == Cluster.Members.Count
                && answers.All(static answer => answer.StartsWith("Healthy", StringComparison.Ordinal));
        });
        await UntilServedAsync(since, Cluster.Gateways, Enum.GetValues<RequestKind>());
    }

    /// <summary>Removes all partitions, and checks the invariants that must hold after any fault.</summary>
    /// <param name="mayRestart">The hosts whose process may have exited once.</param>
    public async Task FinishAsync(params TestHost[] mayRestart)
    {
        await Cluster.Network.HealAsync();
        Note("healed");
        await UntilRecoveredAsync();
        Note($"{await Load.VerifyAsync()} operations are linearizable");
        foreach (TestHost host in Cluster.Members)
        {
            Assert.True(Cluster[host].Exits.Count <= mayRestart.Count(host.Equals), $"{host} exited {Cluster[host].Exits.Count} times.");
            Assert.DoesNotContain(LogOf(host), static line => line.TrimStart().StartsWith("at ", StringComparison.Ordinal));
            Assert.InRange(LogOf(host).Count(IsMessageHeader), 0, MaxLogLinesPerHost);
        }

        Assert.DoesNotContain(Load.Requests, static request => request.Status == HttpStatusCode.InternalServerError);
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.Network.HealAsync();
        await Load.DisposeAsync();
        foreach (var answers in Load.Requests.GroupBy(static request => (request.Kind, request.Status)).OrderBy(static group => group.Key))
            Note($"{answers.Key}: {answers.Count()}, the slowest in {answers.Max(static request => request.Took).TotalSeconds:0.0} s");
        Note($"{Cluster.Members.SelectMany(LogOf).Count(IsMessageHeader)} log messages");
        await CloseAsync(Cluster);
    }

    private static bool IsMessageHeader(string line) => line.Split(": ")[0] is "warn" or "fail" or "crit";

    private static ValueTask CloseAsync(HostCluster cluster)
    {
        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', cluster.Log));
        return cluster.DisposeAsync();
    }
}
