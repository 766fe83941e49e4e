using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Parameters;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster.Upgrades;

/// <summary>
/// Restarts a cluster's processes one at a time under load. The only failure that clients may see is an unreachable gateway.
/// </summary>
internal sealed class RollingRestart
{
    private readonly ServerCluster _cluster;
    private readonly ITestOutputHelper _output;
    private readonly ClientLoad _load;
    private readonly Task _running;

    /// <summary>Starts the load.</summary>
    public RollingRestart(ServerCluster cluster, ITestOutputHelper output)
    {
        (_cluster, _output, _load) = (cluster, output, new ClientLoad(cluster, writers: 2, readers: 2, seed: 3));
        _running = _load.RunAsync();
    }

    public async Task ReplaceNodesAsync()
    {
        for (int node = 0; node < _cluster.Nodes; node++)
            Assert.Empty(await ReplaceAsync($"node {node}", () => _cluster.StopNodeAsync(node), () => _cluster.StartNodeAsync(node)));
    }

    public async Task ReplaceGatewaysAsync()
    {
        for (int gateway = 0; gateway < _cluster.Gateways; gateway++)
        {
            FailedAttempt[] failed =
                await ReplaceAsync(
                    $"gateway {gateway}", () => _cluster.StopGatewayAsync(gateway), () => _cluster.StartGatewayAsync(gateway));
            Assert.All(failed, attempt => Assert.True(attempt.Gateway == gateway && attempt.WasNotAnswered, attempt.ToString()));
        }
    }

    /// <summary>Ends the load, and reads every blob at every gateway.</summary>
    public async Task EndAsync()
    {
        _load.End();
        await _running;
        Say($"{_load.Writes} blobs stored, {_load.Reads} read, {_load.Failed.Count} attempts at a gateway that was away");
        for (int gateway = 0; gateway < _cluster.Gateways; gateway++)
            await _load.ReadAllAsync(gateway);
    }

    /// <summary>Stops the whole cluster, starts it again, and checks that it works. Call this after the load has ended.</summary>
    public async Task RestartAllAtOnceAsync()
    {
        IEnumerable<int> nodes = Enumerable.Range(0, _cluster.Nodes), gateways = Enumerable.Range(0, _cluster.Gateways);
        await Task.WhenAll([.. gateways.Select(_cluster.StopGatewayAsync), .. nodes.Select(_cluster.StopNodeAsync)]);
        await Task.WhenAll([.. nodes.Select(_cluster.StartNodeAsync), .. gateways.Select(_cluster.StartGatewayAsync)]);
        await _load.UseEveryGatewayAsync();
        await _load.ReadAllAsync(gateway: 0);
        Say("restarted all processes at once");
    }

    private async Task<FailedAttempt[]> ReplaceAsync(string process, Func<Task> stop, Func<Task> start)
    {
        (int writes, int reads, int earlier) = (_load.Writes, _load.Reads, _load.Failed.Count);
        Say($"stop {process}");
        await stop();
        Say($"start {process} of this release");
        await start();
        await UntilRepairedAsync();
        await _load.UseEveryGatewayAsync();
        Say($"{process} has what it missed; meanwhile {_load.Writes - writes} blobs stored, {_load.Reads - reads} read");
        FailedAttempt[] failed = [.. _load.Failed.Skip(earlier)];
        foreach ((string kind, int count) in failed.CountBy(static attempt => $"gateway {attempt.Gateway}: {attempt.Failure.Message}"))
            _output.WriteLine($"    {count} attempts, {kind}");
        foreach (int gateway in
            failed.Where(static attempt => !attempt.WasNotAnswered).Select(static attempt => attempt.Gateway).Distinct())
            _output.WriteLine($"    log of gateway {gateway}:\n{string.Join('\n', _cluster.OutputOf(gateway))}");
        // The load stops with an exception if a request failed at every gateway.
        if (_running.IsFaulted)
            await _running;
        return failed;
    }

    /// <summary>Waits until no node is missing a sliver, so that it is safe to stop the next process.</summary>
    private async Task UntilRepairedAsync()
    {
        using SocketNodeConnector connector = new();
        await Until(
            "no node lacks a sliver", () => IsWholeAsync(connector, TestContext.Current.CancellationToken), limit: TimeSpan.FromMinutes(3));
    }

    private async Task<bool> IsWholeAsync(SocketNodeConnector connector, CancellationToken cancellationToken)
    {
        LedgerInfo network = await new LedgerClient(_cluster.Gateway(0)).GetInfoAsync(cancellationToken);
        StorageNodeClients nodes = new(connector, new RedStuffParameters(network.Shards), TimeProvider.System);
        try
        {
            NodeHealth[] reports = await Task.WhenAll(
                network.Members.Select(
                    member => nodes.For(member.Url, member.NetworkKey).GetHealthAsync(detailed: false, cancellationToken)));
            return reports.All(static report => report.ShardSummary.Ready == report.ShardSummary.Owned);
        }
        catch (StorageNodeException exception)
        {
            Say(exception.Message);
            return false;
        }
    }

    private void Say(string what) => _output.WriteLine($"{_load.Elapsed.TotalSeconds:F1} s: {what}");
}
