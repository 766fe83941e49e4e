using System.Collections.Immutable;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Watching;

/// <summary>Probes the health of the storage nodes.</summary>
internal interface INodeProbe
{
    /// <summary>Probes all members of the committee.</summary>
    Task<ImmutableDictionary<ObjectId, NodeSign>> AskAsync(CancellationToken cancellation);
}

/// <summary>
/// Probes the committee's storage nodes with <c>CommitteeProbe</c>, which is also used for the network's status report. Records each node's
/// response time, and collects detailed reports from the nodes in this cluster.
/// </summary>
internal sealed class NodeProbe(
    CommitteeDirectory committees, ClusterNodes nodes, StorageNodeClients clients, IGrainFactory grains, NetworkClock clock) : INodeProbe
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);

    // A report queries every shard of a node, so reports are cached. A node that is repairing is queried on every probe.
    private static readonly TimeSpan BetweenReports = TimeSpan.FromSeconds(10);

    private ImmutableDictionary<ObjectId, NodeSign> _last = ImmutableDictionary<ObjectId, NodeSign>.Empty;
    private long _reported;
    private ImmutableDictionary<ObjectId, AnswerTimes> _times = ImmutableDictionary<ObjectId, AnswerTimes>.Empty;

    /// <summary>
    /// The probe that queries the nodes. A server replaces this default with a probe that uses the operator's configured node addresses.
    /// </summary>
    internal CommitteeProbe Committee { get; set; } = new(committees.Replica, clients, parts: new(), clock, evidence: new());

    /// <summary>Logs why a node counts as down.</summary>
    internal OutageLog? Outages { get; set; }

    /// <summary>
    /// Probes all nodes concurrently. A node that does not respond within three seconds counts as down. Reports are fetched less often, and
    /// whenever a node has just come back.
    /// </summary>
    public async Task<ImmutableDictionary<ObjectId, NodeSign>> AskAsync(CancellationToken cancellation)
    {
        if (clock.Underlying.GetElapsedTime(_reported) >= BetweenReports)
        {
            _last = _last.Clear();
            _reported = clock.Underlying.GetTimestamp();
        }

        using CancellationTokenSource limit = new(NodeTimeout, clock.Underlying);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        KeyValuePair<ObjectId, NodeSign>[] signs = await Task.WhenAll(committees.Current.Members.Select(async member =>
            KeyValuePair.Create(member.NodeId, await AskAsync(member, either.Token, cancellation))));
        cancellation.ThrowIfCancellationRequested();
        _times = signs.Where(static sign => sign.Value.Times is not null)
            .ToImmutableDictionary(static sign => sign.Key, static sign => sign.Value.Times!);
        return _last = signs.ToImmutableDictionary();
    }

    private async Task<NodeSign> AskAsync(CommitteeMember member, CancellationToken deadline, CancellationToken caller)
    {
        var (node, height) = committees.Replica.Read(machine => (machine.FindNode(member.NodeId)!, machine.Head.Height));
        long start = clock.Underlying.GetTimestamp();
        ProbeResult result = await Committee.QueryAsync(node, deadline);
        if (result.Health is not { } health)
        {
            if (!caller.IsCancellationRequested)
                Outages?.Failed(member.Name, result.Cause ?? new IOException(result.Failure));
            return new NodeSign(Answers: false);
        }

        AnswerTimes times = _times.GetValueOrDefault(member.NodeId, AnswerTimes.None).With(clock.Underlying.GetElapsedTime(start));
        Outages?.Answered(member.Name);
        string[] problems = committees.Replica.Read(machine => result.ListProblems(machine, height));
        int incomplete = health.CountIncomplete(member.Weight);
        if (incomplete > 0 || _last.GetValueOrDefault(member.NodeId) is not { Report.Backlog: 0 } sign)
            sign = nodes.Hosts(member.Name) ? await RequestReportAsync(member, deadline) : new NodeSign(Answers: true);
        return sign with { Times = times, Problems = problems, IncompleteShards = incomplete };
    }

    private async Task<NodeSign> RequestReportAsync(CommitteeMember member, CancellationToken cancellationToken)
    {
        try
        {
            Task<NodeReport> report = grains.GetGrain<INodeGrain>(member.Name).ReportAsync();
            Task<ScrubState> scrub = grains.GetGrain<INodeControlGrain>(member.Name).ReadScrubAsync();
            return new NodeSign(Answers: true, await report.WaitAsync(cancellationToken), await scrub.WaitAsync(cancellationToken));
        }
        catch (Exception ex)
            when (ex is NodeUnavailableException or NotSupportedException or OperationCanceledException || LostActor.IsLost(ex))
        {
            // The node is stopping, or is too busy to report in time.
            return new NodeSign(Answers: true);
        }
    }
}
