using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Dashboard.Watching;

/// <summary>A storage node's measurements in one chart interval.</summary>
/// <param name="Probes">The number of samples.</param>
/// <param name="Answers">The number of samples in which the node was up.</param>
/// <param name="Latency">The node's response times.</param>
/// <param name="Disk">The node's disk usage in bytes, or null if it is not reported.</param>
/// <param name="Backlog">The maximum number of blobs that the node had to repair, or null if it is not reported.</param>
internal sealed record NodePoint(int Probes, int Answers, RequestTotal Latency, long? Disk, int? Backlog)
{
    public static NodePoint Of(NodeSign sign) => new(
        Probes: 1, sign.IsUp ? 1 : 0, sign.Times?.Last is [.., var time] ? new RequestTotal(1, time.TotalSeconds) : default,
        sign.Report?.StoredBytes, sign.Report?.Backlog);

    public NodePoint With(NodePoint next) => new(
        Probes + next.Probes, Answers + next.Answers, Latency + next.Latency, next.Disk ?? Disk, new[] { Backlog, next.Backlog }.Max());
}

/// <summary>Provides node data for the charts. It reuses the probes that run for viewers, and otherwise probes once a minute.</summary>
internal sealed partial class NodeSampler(INodeProbe probe, NetworkClock clock, ILogger<NodeSampler> logger)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private volatile Sample _last = new(Nodes: null, clock.Underlying.GetTimestamp());

    public void Observe(ImmutableDictionary<ObjectId, NodeSign>? signs) => _last = new Sample(
        signs?.ToImmutableDictionary(static sign => sign.Key, static sign => NodePoint.Of(sign.Value)), clock.Underlying.GetTimestamp());

    /// <summary>Returns the latest node data, or null before the first probe and after a failed one.</summary>
    public async Task<ImmutableDictionary<ObjectId, NodePoint>?> SampleAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (clock.Underlying.GetElapsedTime(_last.Taken) >= MaxAge)
                Observe(await probe.AskAsync(cancellationToken));
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailure(logger, ex);
            Observe(signs: null);
        }

        return _last.Nodes;
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The dashboard could not probe the nodes, so their charts have a gap")]
    private static partial void LogFailure(ILogger logger, Exception failure);

    private sealed record Sample(ImmutableDictionary<ObjectId, NodePoint>? Nodes, long Taken);
}
