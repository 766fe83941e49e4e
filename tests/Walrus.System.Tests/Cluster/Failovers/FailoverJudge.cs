using System.Text.Json;
using System.Text.RegularExpressions;
using Walrus.Client.Json;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>One interruption of the database, in the times of the load.</summary>
/// <param name="Writable">When the database confirmed a write again.</param>
/// <param name="Served">When all gateways had served every kind of request after that.</param>
/// <param name="Limit">How long that may take.</param>
internal sealed record Failover(string Fault, TimeSpan Began, TimeSpan Writable, TimeSpan Served, TimeSpan Limit);

/// <summary>Watches a cluster while its database is interrupted, and checks how soon it served again and what it reported.</summary>
internal sealed partial class FailoverJudge(S3Cluster cluster, int processes) : IDisposable
{
    /// <summary>The problems that are true while the database is down. Any other one is a false alarm.</summary>
    private static readonly string[] Outages =
        ["ledger_stalled", "membership_unreadable", "node_stalled", "s3_database_down", "s3_database_read_only"];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly SortedSet<string> _problems = [];

    private IEnumerable<ServerProcessHandle> Processes => Enumerable.Range(0, processes).Select(process => cluster[process]);

    public static void Note(string text) => TestContext.Current.TestOutputHelper!.WriteLine(text);

    /// <summary>Requests count as served once each kind has succeeded, and none that begins later fails before the next fault.</summary>
    public static void CheckTimes(ModelledLoad load, List<Failover> failovers)
    {
        List<string> late = [];
        foreach ((int index, Failover failover) in failovers.Index())
        {
            TimeSpan next = failovers.ElementAtOrDefault(index + 1)?.Began ?? TimeSpan.MaxValue;
            Attempt? lastFailure = load.Attempts.Where(attempt => !attempt.Succeeded && attempt.End < next).MaxBy(static one => one.Start);
            TimeSpan took = (lastFailure?.Start > failover.Served ? lastFailure.Start : failover.Served) - failover.Writable;
            string what = $"{failover.Fault}, with a write confirmed after {(failover.Writable - failover.Began).TotalSeconds:0.0} s";
            Timing.Report($"{what}: requests succeed after another", took, failover.Limit);
            if (took > failover.Limit)
                late.Add($"{what}: {took}. The last failure was {lastFailure}.");
        }

        Assert.True(late is [], string.Join('\n', late));
    }

    public async Task<TimeSpan> UntilServedAsync(ModelledLoad load, TimeSpan after)
    {
        await Until(
            "both gateways serve every kind of request",
            async () =>
            {
                await ReadStatusAsync();
                return load.FindServedAfter(after) is not null;
            },
            () => string.Join('\n', load.Attempts.TakeLast(30)));
        return load.FindServedAfter(after)!.Value;
    }

    public async Task UntilHealthyAsync(int standbys)
    {
        NetworkStatusBody? status = null;
        await Until(
            "the cluster is healthy, and has a synchronous standby",
            async () => (status = await ReadStatusAsync()) is { Status: NetworkStatusBody.Healthy, Databases: [var database] }
                && database.Standby == DatabaseBody.Synchronous && database.Standbys?.Length == standbys,
            () => $"{status?.DescribeStandby()} {string.Join('\n', status?.ListProblems() ?? [])}");
    }

    public Task UntilReportedAsync(string problem) => Until($"the status has the problem {problem}", async () =>
    {
        await ReadStatusAsync();
        return _problems.Contains(problem);
    });

    /// <summary>Checks that no process has ended or was declared dead, and that none has raised a false alarm.</summary>
    /// <param name="expected">The problems that the faults explain, apart from the outages.</param>
    public async Task CheckProcessesAsync(string database, params string[] expected)
    {
        Assert.DoesNotContain(Processes, static process => process.HasExited);
        await using ClusterMembers members = new(Membership.Postgres, "", database);
        Assert.Equal(Enumerable.Repeat(false, processes), (await members.ReadAsync()).Select(static member => member.IsDead));

        string[] lines = [.. Processes.SelectMany(static process => process.Output)];
        _problems.UnionWith(from line in lines from found in Alarm().Matches(line) select found.Groups["name"].Value);
        Note($"reported while the database was down: {string.Join(", ", _problems)}");
        Assert.DoesNotContain(lines, static line => line.Contains("database_went_back", StringComparison.Ordinal));
        Assert.Empty(_problems.Except(Outages).Except(expected));
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Reads the status, and notes its problems, because some are not logged.</summary>
    private async Task<NetworkStatusBody> ReadStatusAsync()
    {
        string json = await _http.GetStringAsync(new Uri(cluster.GatewayUrl(0), "/v1/network/status"));
        NetworkStatusBody status = ApiJson.Read<NetworkStatusBody>(JsonElement.Parse(json));
        _problems.UnionWith(status.Processes.SelectMany(static process => process.Problems).Select(static problem => problem.Name));
        return status;
    }

    [GeneratedRegex(@"(Degraded|Unhealthy) \((?<name>\w+)\)", RegexOptions.ExplicitCapture)]
    private static partial Regex Alarm();
}
