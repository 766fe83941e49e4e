using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Watching;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Lifecycle;

/// <summary>Metrics of this process's storage nodes: stored bytes, damage, repairs and unproven shards.</summary>
internal sealed class NodeGauges(LocalNodes nodes, NodeHealers healers, LedgerReplica replica, ProofBook proofs, IMeterFactory meters)
    : IHostedService
{
    private readonly LocalNode[] _nodes = [.. nodes.All];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        Meter meter = meters.Create(WalrusTelemetry.Name);
        meter.CreateObservableGauge(
            "walrus.node.stored", () => Measure(static node => node.Store.GetStatistics().StoredBytes),
            "By", "Bytes that the node's store takes on its disk.");
        meter.CreateObservableCounter(
            "walrus.node.rewritten", () => Measure(static node => node.Store.GetStatistics().RewrittenBytes),
            "By", "Bytes that the node's store copied to free the space around them.");
        meter.CreateObservableGauge(
            "walrus.node.repairs", () => Measure(node => healers.For(node).Backlog), "{blob}",
            "Certified blobs that the node does not hold completely.");
        meter.CreateObservableCounter(
            "walrus.node.healed", () => Measure(node => healers.For(node).Healed), "{blob}",
            "Blobs that the node has completed from other nodes.");
        meter.CreateObservableCounter(
            "walrus.node.damage", () => Measure(static node => node.Store.GetStatistics().DamagedRecords), "{record}",
            "Damaged records that were found in the node's store since it was opened.");
        meter.CreateObservableGauge(
            "walrus.node.unproven", () => Measure(CountUnproven), "{shard}",
            "Shards that the node has not proven in its last storage challenge, until it passes one or is repaired.");
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private long CountUnproven(LocalNode node) => replica.Position == 0
        ? 0
        : replica.Read(machine => proofs.Find(machine, node.Name) is { IsRepaired: false } proof ? proof.Unproven : 0);

    private IEnumerable<Measurement<long>> Measure(Func<LocalNode, long> value) =>
        _nodes.Select(node => new Measurement<long>(value(node), new KeyValuePair<string, object?>("node", node.Name)));
}
