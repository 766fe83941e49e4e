using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Walrus.Client.Reading;
using Walrus.Client.Watching;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Runtime.Nodes;

/// <summary>
/// Counts the failures of storage nodes that this process's reads and recoveries observe, including invalid data. The counts are also
/// published on the <c>Walrus</c> meter.
/// </summary>
internal sealed class PeerObservations : INodeObserver
{
    private readonly ConcurrentDictionary<(string Node, NodeObservationKind Kind), long> _counts = new();
    private readonly Counter<long> _counter;
    private readonly RequestEvidence _evidence;

    /// <summary>Creates an instance with all counts at zero.</summary>
    public PeerObservations(IMeterFactory meters, RequestEvidence evidence)
    {
        ArgumentNullException.ThrowIfNull(meters);
        _evidence = evidence;
        _counter = meters.Create(WalrusTelemetry.Name)
            .CreateCounter<long>("walrus.node.failures", "{failure}", "Failed requests to storage nodes, by kind.");
    }

    /// <summary>Returns the number of failures of this kind for the node with this name.</summary>
    public long Count(string node, NodeObservationKind kind) => _counts.GetValueOrDefault((node, kind));

    /// <inheritdoc/>
    public void Observe(NodeObservation observation)
    {
        ArgumentNullException.ThrowIfNull(observation);
        _counts.AddOrUpdate((observation.Node.Name, observation.Kind), 1, static (_, count) => count + 1);
        _counter.Add(1, new("node", observation.Node.Name), new("kind", observation.Kind.ToString()));
        if (observation.Kind == NodeObservationKind.Wrong)
            _evidence.NoteCorruptAnswer(observation.Node.NodeId, observation.Blob);
    }
}
