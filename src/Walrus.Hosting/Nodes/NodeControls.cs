using Walrus.Client.Committees;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Development;
using Walrus.Hosting.Files;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Development and operator controls for the cluster's storage nodes. They cover the genesis nodes in any process, and the nodes of this
/// process that joined later, unless they have left together with their disks.
/// </summary>
internal sealed class NodeControls(
    LedgerFounding founding, LocalNodes local, CommitteeDirectory committees, IGrainFactory grains, RestartedNodes restarted,
    NodeNotes? notes = null) : INodeControls, INodeAdministration
{
    // A node of this process may have moved since the genesis.
    private readonly SortedDictionary<int, (string Name, Uri Url)> _nodes = new(local.All
        .Select(static node => (node.Index, node.Name, node.Url))
        .Concat(founding.Genesis.Nodes.Select(static (node, index) => (Index: index, node.Name, Url: new Uri(node.Url))))
        .DistinctBy(static node => node.Index)
        .ToDictionary(static node => node.Index, static node => (node.Name, node.Url)));

    public async Task<IReadOnlyList<ControlledNode>> ListAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(
            from node in _nodes where !HasLeft(node.Value.Name) select DescribeAsync(node.Key, node.Value.Name, node.Value.Url));

    public Task<bool> StopAsync(int index, CancellationToken cancellationToken) =>
        ControlAsync(index, static node => node.StopAsync(), cancellationToken);

    public async Task<bool> StartAsync(int index, CancellationToken cancellationToken)
    {
        if (!await ControlAsync(index, static node => node.StartAsync(), cancellationToken))
            return false;
        restarted.Add(_nodes[index].Name);
        return true;
    }

    public Task<bool> InjectAsync(int index, NodeFault fault, CancellationToken cancellationToken) =>
        ControlAsync(index, node => node.InjectAsync(fault.Name, fault.Rate, fault.Seed), cancellationToken);

    public Task<bool> DrainAsync(int index, CancellationToken cancellationToken) =>
        ControlAsync(index, static node => node.DrainAsync(), cancellationToken);

    public Task<bool> ResumeAsync(int index, CancellationToken cancellationToken) =>
        ControlAsync(index, static node => node.ResumeAsync(), cancellationToken);

    public Task<bool> ScrubAsync(int index, CancellationToken cancellationToken) =>
        ControlAsync(index, static node => node.ScrubAsync(), cancellationToken);

    public async Task<RehearsalReport?> RehearseAsync(int index, CancellationToken cancellationToken)
    {
        RehearsalReport? report = null;
        await ControlAsync(index, async node => report = await node.RehearseAsync(), cancellationToken);
        return report;
    }

    private async Task<bool> ControlAsync(int index, Func<INodeControlGrain, Task> control, CancellationToken cancellationToken)
    {
        if (!_nodes.TryGetValue(index, out (string Name, Uri Url) node) || HasLeft(node.Name))
            return false;
        try
        {
            await control(grains.GetGrain<INodeControlGrain>(node.Name)).WaitAsync(cancellationToken);
            return true;
        }
        catch (Exception ex) when (IsGone(ex) && !cancellationToken.IsCancellationRequested)
        {
            throw new NotSupportedException($"The process of storage node '{node.Name}' is not running.");
        }
    }

    private async Task<ControlledNode> DescribeAsync(int index, string name, Uri url)
    {
        CommitteeMember? member = committees.Find(name);
        (NodeReport? report, ScrubState? scrub) = await ReportAsync(name);
        return new ControlledNode(
            index, member?.NodeId.ToString() ?? "", name, url, report is null ? ControlledNode.Stopped : ControlledNode.Running,
            [.. (member?.Shards ?? []).Select(static shard => (int)shard.Value)], report?.Status, report?.Backlog)
        {
            Scrub = scrub,
        };
    }

    /// <summary>Returns the node's status, or nulls if the node is stopped or its process has exited.</summary>
    private async Task<(NodeReport? Report, ScrubState? Scrub)> ReportAsync(string name)
    {
        try
        {
            INodeControlGrain control = grains.GetGrain<INodeControlGrain>(name);
            return await control.IsRunningAsync()
                ? (await grains.GetGrain<INodeGrain>(name).ReportAsync(), await control.ReadScrubAsync())
                : default;
        }
        catch (Exception ex) when (IsGone(ex))
        {
            return default;
        }
    }

    private bool HasLeft(string node) => notes?.Left(node).IsSet == true;

    private static bool IsGone(Exception failure) => failure is NodeUnavailableException || LostActor.IsLost(failure);
}
