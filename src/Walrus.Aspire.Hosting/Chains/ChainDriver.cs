using System.Diagnostics;
using System.Text.Json.Nodes;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Aspire.Hosting;

/// <summary>
/// Synchronizes a chain's clock with its network's, and keeps contracts for that network deployed. The chain and the network may each
/// restart.
/// </summary>
internal sealed class ChainDriver(WalrusChainResource chain, ChainFiles files, string server) : IHealthCheck
{
    // Calls see the time of the latest block, and a proof may be at most 60 seconds ahead of that.
    private const int MaxBlockAgeSeconds = 15;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private volatile string? _problem = "The chain is starting.";
    private volatile bool _hasOwnTime = true;
    private volatile bool _hasSeenNetwork, _needsReset;

    /// <summary>The number of seconds by which the network's clock is ahead of this machine's clock.</summary>
    private long _lead;

    private string ChainUrl => $"http://127.0.0.1:{chain.Endpoint.Port}";

    private string GatewayUrl => chain.Network.PrimaryEndpoint.Url;

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(_problem is { } problem ? HealthCheckResult.Unhealthy(problem) : HealthCheckResult.Healthy());

    /// <summary>
    /// Records that the chain is starting and its clock must be set again. anvil reloads its blocks, but uses the machine's time.
    /// </summary>
    public Task ChainStartsAsync()
    {
        (_problem, _hasOwnTime) = ("The chain is starting.", true);
        return Task.CompletedTask;
    }

    /// <summary>
    /// Schedules a chain reset when an in-memory network restarts. The network is recreated, so the old light client would reject its
    /// proofs.
    /// </summary>
    public Task NetworkStartsAsync()
    {
        if (_hasSeenNetwork && chain.Network is { DataFolder: null, Cluster: null })
            (_problem, _needsReset) = ("The network is starting.", true);
        _hasSeenNetwork = true;
        return Task.CompletedTask;
    }

    public async Task RunAsync(ILogger log, CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(Pause);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
                _problem = await FindProblemAsync(log, cancellationToken);
        }
        finally
        {
            files.DeleteTemporary();
        }
    }

    private async Task<string?> FindProblemAsync(ILogger log, CancellationToken cancellationToken)
    {
        try
        {
            if (_needsReset)
                await ResetAsync(cancellationToken);
            await FollowClockAsync(cancellationToken);
            if ((string?)await CallAsync("eth_getCode", [WalrusChainResource.Escrow, "latest"], cancellationToken) == "0x")
                return await DeployAsync(log, cancellationToken);
            if (_problem is not null)
                await SendAsync(HttpMethod.Get, $"{GatewayUrl}/v1/evm/keeper", null, cancellationToken);
            return _needsReset ? "The network is starting." : null;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            return $"Waiting for '{chain.Name}', '{chain.Network.Name}' and its keeper: {ex.Message}";
        }
    }

    private async Task ResetAsync(CancellationToken cancellationToken)
    {
        await CallAsync("anvil_reset", [], cancellationToken);
        Volatile.Write(ref _lead, 0);
        _needsReset = false;
    }

    private async Task FollowClockAsync(CancellationToken cancellationToken)
    {
        JsonNode info = await SendAsync(HttpMethod.Get, $"{GatewayUrl}/v1/ledger/info", null, cancellationToken);
        long machine = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        // The ledger's newest block may be old, so keep the largest clock offset seen so far. The real offset never decreases.
        long lead = Math.Max(Volatile.Read(ref _lead), ((DateTimeOffset)info["head"]!["time"]!).ToUnixTimeSeconds() - machine);
        Volatile.Write(ref _lead, lead);

        JsonNode? block = await CallAsync("eth_getBlockByNumber", ["latest", false], cancellationToken);
        long latest = Convert.ToInt64((string?)block!["timestamp"], 16), now = machine + lead;
        if (_hasOwnTime || now - latest > MaxBlockAgeSeconds)
            await CallAsync("evm_mine", [Math.Max(now, latest + 1)], cancellationToken);
        _hasOwnTime = false;
    }

    /// <summary>Deploys the contracts, and returns the status message for the health check.</summary>
    private async Task<string> DeployAsync(ILogger log, CancellationToken cancellationToken)
    {
        if ((string?)await CallAsync("eth_getTransactionCount", [WalrusChainResource.Deployer, "latest"], cancellationToken) != "0x0")
            return $"The contracts were deployed only in part. Stop the application, and delete '{files.PrepareState()}'.";

        _problem = "The contracts are being deployed.";
        string[] arguments =
            [server, "deploy-for-development", GatewayUrl, ChainUrl, files.WriteKey("deployer", WalrusChainResource.DeployerKey)];
        ProcessTextOutput run = await Process.RunAndCaptureTextAsync("dotnet", arguments, cancellationToken);
        bool isDeployed = run.ExitStatus.ExitCode == 0;
        string text = (run.StandardOutput + run.StandardError).Trim();
        LoggerMessage.Define<string>(isDeployed ? LogLevel.Information : LogLevel.Error, default, "{Output}")(log, text, null);
        return isDeployed ? "Waiting for the keeper." : $"The contracts could not be deployed: {text}";
    }

    private async Task<JsonNode?> CallAsync(string method, object[] arguments, CancellationToken cancellationToken)
    {
        JsonContent call = JsonContent.Create(new { jsonrpc = "2.0", id = 1, method, @params = arguments });
        JsonNode answer = await SendAsync(HttpMethod.Post, ChainUrl, call, cancellationToken);
        return answer["error"] is { } error ? throw new HttpRequestException($"{method} failed: {error["message"]}") : answer["result"];
    }

    private static async Task<JsonNode> SendAsync(HttpMethod method, string url, HttpContent? body, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(method, url) { Content = body };
        using HttpResponseMessage response = await LocalHttp.SendAsync(request, cancellationToken);
        string text = await response.Content.ReadAsStringAsync(cancellationToken);
        return response.IsSuccessStatusCode
            ? JsonNode.Parse(text)!
            : throw new HttpRequestException($"{url} returned {(int)response.StatusCode}: {text}");
    }
}
