using Walrus.Client.Committees;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading.Compact;

/// <summary>Knows which nodes hold the columns of a column blob, and in which order one read should query them.</summary>
internal sealed class ColumnSources(BlobId blob, CommitteeSnapshot committee, NodeReputation reputation, IEnumerable<ObjectId> askedLast)
{
    private readonly HashSet<ObjectId> _avoidedNodes = [.. askedLast];
    private readonly HashSet<SliverSource> _distrusted = [];
    private readonly List<SliverSource> _discovered = [];

    /// <summary>Every node that may hold a column, including nodes that lost their shards more than an epoch ago.</summary>
    public IEnumerable<CommitteeMember> AllNodes =>
        committee.Members.Concat(committee.Fallback?.Members ?? []).Concat(committee.FormerMembers).DistinctBy(static node => node.NodeId);

    public CommitteeMember OwnerOf(SliverIndex column) => committee.HolderOf(new SliverPairIndex(column.Value), blob);

    /// <summary>Lists the sources of the columns: owners before former owners, and unreliable nodes last.</summary>
    public List<SliverSource> InOrder(SliverIndex[] columns)
    {
        (List<SliverSource> reliable, List<SliverSource> unreliable) = Partition(columns);
        return [.. reliable, .. unreliable.OrderBy(_distrusted.Contains).ThenBy(source => reputation.IsSuspect(source.Node))];
    }

    /// <summary>Lists only the sources whose nodes have not failed recently.</summary>
    public List<SliverSource> Reliable(SliverIndex[] columns) => Partition(columns).Reliable;

    /// <summary>Adds sources that the committees do not list.</summary>
    public void AddDiscovered(IEnumerable<SliverSource> sources) => _discovered.AddRange([.. sources.Except(_discovered)]);

    /// <summary>Makes a source the last resort for the rest of the read, and avoids the other columns of its node.</summary>
    public void Distrust(SliverSource source)
    {
        _distrusted.Add(source);
        _avoidedNodes.Add(source.Node.NodeId);
    }

    private (List<SliverSource> Reliable, List<SliverSource> Unreliable) Partition(SliverIndex[] columns)
    {
        Dictionary<CommitteeMember, List<SliverSource>> listOfNode = [];
        List<SliverSource> reliable = new(columns.Length), unreliable = [];
        foreach (SliverSource source in Enumerate(columns))
        {
            if (!listOfNode.TryGetValue(source.Node, out List<SliverSource>? list))
                listOfNode[source.Node] = list = IsUnreliable(source.Node) ? unreliable : reliable;
            list.Add(source);
        }

        return (reliable, unreliable);
    }

    /// <summary>A suspect node is avoided for the rest of the read, so that a hung node delays only one window.</summary>
    private bool IsUnreliable(CommitteeMember node)
    {
        if (reputation.IsSuspect(node))
            _avoidedNodes.Add(node.NodeId);
        return _avoidedNodes.Contains(node.NodeId);
    }

    private IEnumerable<SliverSource> Enumerate(SliverIndex[] columns)
    {
        foreach (SliverIndex column in columns)
            yield return new SliverSource(column, OwnerOf(column));
        foreach (SliverIndex column in columns)
        {
            if (committee.Fallback?.HolderOf(new SliverPairIndex(column.Value), blob) is { } node && node.NodeId != OwnerOf(column).NodeId)
                yield return new SliverSource(column, node);
        }

        foreach (SliverSource source in _discovered.Where(source => columns.Contains(source.Index)))
            yield return source;
    }
}
