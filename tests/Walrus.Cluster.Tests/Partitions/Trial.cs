using System.Diagnostics;
using System.Net;
using System.Text;
using Walrus.Cluster.Tests.Hosts;
using Walrus.Core.Bcs;
using Walrus.Ledger.Networks;
using Walrus.Support.Hosts;

namespace Walrus.Cluster.Tests.Partitions;

/// <summary>A cluster on hosts under a recorded load, for one fault. It writes its figures and all logs to the test's output.</summary>
internal sealed class Trial : IAsyncDisposable
{
    /// <summary>The tests' collection. A trial takes most of a core, so a second one would starve a process that restarts.</summary>
    public const string OneAtATime = "Trials";

    private const int MaxLogLinesPerHost = 30;

    // S3 retries a failed task after two minutes, and reports it until then.
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(4);

    private readonly DateTimeOffset _loadStarted = TimeProvider.System.GetUtcNow();

    private Trial(HostCluster cluster, RecordedLoad load) => (Cluster, Load) = (cluster, load);

    public HostCluster Cluster { get; }

    public RecordedLoad Load { get; }

    /// <summary>Starts the cluster and the load, and returns when every gateway stores.</summary>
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

    /// <summary>Checks again and again that something stays true for this long.</summary>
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

    /// <summary>Waits until these gateways have served requests of these kinds that began after an instant of the load.</summary>
    public Task UntilServedAsync(TimeSpan since, IEnumerable<TestHost> gateways, params RequestKind[] kinds) => UntilAsync(
        $"{string.Join(" and ", gateways)} served {string.Join(", ", kinds)}",
        () => Task.FromResult(gateways.All(gateway => kinds.All(kind => Load.Requests.Any(request =>
            request.Start > since && request.Succeeded && request.Kind == kind && request.Gateway == gateway)))));

    /// <summary>
    /// Reports the longest time in which a gateway served no request of a kind. Timeouts decide it more than the machine does, so three
    /// times the target is a fault.
    /// </summary>
    public void ReportPause(string fault, RequestKind kind, TestHost gateway, TimeSpan since, TimeSpan target)
    {
        TimeSpan pause = Load.LongestGap(kind, gateway, since);
        Timing.Report($"pause of {kind} at {gateway.Name} when {fault}", pause, target);
        Assert.InRange(pause, TimeSpan.Zero, 3 * target);
    }

    /// <summary>Waits for a condition, and notes how long that took.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> holds) =>
        Note($"after {(await Until(what, holds, limit: WaitLimit)).TotalSeconds:0.0} s: {what}");

    /// <summary>Sends a GET from a host, by default the client.</summary>
    public async Task<(HttpStatusCode Status, string Text)> GetAsync(Uri url, TestHost? from = null)
    {
        using HttpClient http = (from ?? Cluster.Client).CreateClient();
        using HttpRequestMessage request = new(HttpMethod.Get, url);
        (HttpStatusCode status, byte[] body) = await http.TrySendAsync(request, TimeSpan.FromSeconds(5));
        return (status, Encoding.UTF8.GetString(body));
    }

    /// <summary>The answer of a host's <c>/health</c> to the client; empty if there is none.</summary>
    public async Task<string> HealthOfAsync(TestHost host) => (await GetAsync(new Uri(Cluster.UrlOf(host), "/health"))).Text;

    public Task UntilReportedAsync(TestHost host, string problem) => UntilAsync(
        $"{host.Name} reports {problem}", async () => (await HealthOfAsync(host)).Contains(problem, StringComparison.Ordinal));

    /// <summary>The lines that a host has logged under the load.</summary>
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

    /// <summary>Ends the faults, and checks what must hold after any of them.</summary>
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
