using System.Text.Json;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Walrus.Client.Health;
using Walrus.Client.Json;

namespace Aspire.Hosting;

/// <summary>Asks a server for its own health, or for that of its whole network.</summary>
internal static class ServerHealth
{
    /// <summary>Shows the health of a process. Its endpoint <c>http</c> must serve <c>/health</c>.</summary>
    public static void MonitorProcess<T>(IResourceBuilder<T> server) where T : IResourceWithEndpoints =>
        HealthMonitor.Attach(server, cancellationToken => CheckProcessAsync(server.GetEndpoint("http").Url, cancellationToken));

    /// <summary>Shows the status of the network, as <c>walrus status</c> does, on the resource of its gateway.</summary>
    public static HealthMonitor MonitorNetwork<T>(IResourceBuilder<T> gateway) where T : IResourceWithEndpoints =>
        HealthMonitor.Attach(gateway, cancellationToken => CheckNetworkAsync(gateway.GetEndpoint("http").Url, cancellationToken));

    /// <summary>Reads <c>/health</c>, whose first line is the status. Each further line is a problem.</summary>
    private static async Task<HealthCheckResult> CheckProcessAsync(string server, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await LocalHttp.GetAsync($"{server}/health", cancellationToken);
        string[] lines = (await response.Content.ReadAsStringAsync(cancellationToken)).Split('\n');
        return Enum.TryParse(lines[0], out HealthStatus status)
            ? new HealthCheckResult(status, lines.Length > 1 ? string.Join(' ', lines[1..]) : null)
            : HealthCheckResult.Unhealthy($"{server}/health returned {(int)response.StatusCode}.");
    }

    private static async Task<HealthCheckResult> CheckNetworkAsync(string gateway, CancellationToken cancellationToken)
    {
        HealthCheckResult process = await CheckProcessAsync(gateway, cancellationToken);
        using HttpResponseMessage response = await LocalHttp.GetAsync($"{gateway}/v1/network/status", cancellationToken);
        string text = await response.Content.ReadAsStringAsync(cancellationToken);
        if (!response.IsSuccessStatusCode)
            return HealthCheckResult.Unhealthy(process.Description ?? $"The gateway cannot tell the network's status: {text}");

        using JsonDocument json = JsonDocument.Parse(text);
        NetworkStatusBody status = ApiJson.Read<NetworkStatusBody>(json.RootElement);
        // A gateway that refuses requests, such as a drained one, leaves the application without storage.
        HealthStatus health = process.Status == HealthStatus.Unhealthy ? process.Status : Enum.Parse<HealthStatus>(status.Status);
        return new HealthCheckResult(health, string.Join(' ', Explain(status)));
    }

    private static IEnumerable<string> Explain(NetworkStatusBody status)
    {
        NodeStatusBody[] troubled = Array.FindAll(status.Nodes, static node => node is not { State: NodeStatusBody.Up, Problems: null });
        foreach (IGrouping<string, string> same in troubled.GroupBy(static node => node.DescribeState(), static node => node.Name))
            yield return $"{string.Join(", ", same)}: {same.Key}.";
        if (status.Ledger.IsStalled)
            yield return "The ledger is stalled.";
        if (!status.Ledger.DatabaseAnswers)
            yield return "The ledger's database does not respond.";
        yield return status.Tolerance.Describe();

        foreach (ProcessStatusBody silent in status.Processes.Where(static process => !process.Answers))
            yield return $"{silent.Name} does not respond.";
        // The nodes that are down have been named above.
        foreach ((string where, string what) in status.ListProblems(omitted: Problems.NodesDown))
            yield return status.Processes.Length > 1 ? $"{where}: {what}" : what;
    }
}
