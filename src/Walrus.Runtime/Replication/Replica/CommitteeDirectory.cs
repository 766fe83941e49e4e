using System.Collections.Immutable;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>
/// Provides snapshots of the local replica's committees to clients and nodes. They are refreshed when the epoch or a member's profile
/// changes.
/// </summary>
internal sealed class CommitteeDirectory(LedgerReplica replica)
{
    // This limit is needed because anybody can register nodes.
    private const int MaxFormerMembers = 64;

    private static readonly Uri Nowhere = new("http://node.invalid");

    // Read and written under the replica's lock.
    private CommitteeSnapshot? _current;
    private NodeProfile[] _profiles = [];
    private ulong _height;

    /// <summary>The committee of the current epoch, with the URLs and network keys that its members have now.</summary>
    public CommitteeSnapshot Current => replica.Read(Follow);

    internal LedgerReplica Replica => replica;

    /// <summary>Forces the next read to take a new snapshot. Changes on the ledger do this automatically.</summary>
    public void Renew() => replica.Read(_ => _current = null);

    /// <summary>Returns the current committee member with this name, or null.</summary>
    public Walrus.Client.Committees.CommitteeMember? Find(string node) => Current.Members.FirstOrDefault(member => member.Name == node);

    /// <summary>Returns a node with its latest address, or null if it is not in the current or the previous committee.</summary>
    internal Walrus.Client.Committees.CommitteeMember? Locate(ObjectId node)
    {
        CommitteeSnapshot current = Current;
        return current.Find(node) ?? current.Previous?.Find(node);
    }

    /// <summary>Returns the shards that the current committee assigns to the node with this name.</summary>
    public ImmutableArray<ShardIndex> ShardsOf(string node) => Find(node)?.Shards ?? [];

    /// <summary>Lists the nodes that have left the committee and may still hold slivers, the most recent first.</summary>
    internal static ImmutableArray<Walrus.Client.Committees.CommitteeMember> ListFormerMembers(LedgerMachine machine) =>
    [
        .. machine.Nodes()
            .Where(node => node.LastSyncDone.Value > 0 && machine.CurrentCommittee.Find(node.Id) is null)
            .Where(static node => AddressOf(node) != Nowhere)
            .OrderByDescending(static node => node.LastSyncDone.Value)
            .Take(MaxFormerMembers)
            .Select(DescribeFormer),
    ];

    private static Walrus.Client.Committees.CommitteeMember DescribeFormer(StorageNode node) =>
        new(node.Id, node.Name, AddressOf(node), node.BlsKey.Bytes, []) { NetworkKey = node.NetworkKey };

    private CommitteeSnapshot Follow(LedgerMachine machine)
    {
        if (_current is not null && _height == machine.Head.Height)
            return _current;
        NodeProfile[] profiles = [.. machine.CurrentCommittee.Members.Concat(machine.PreviousCommittee?.Members ?? [])
            .Select(member => machine.FindNode(member.Node)!.Profile)];
        if (_current?.Epoch != machine.Epoch || !profiles.SequenceEqual<NodeProfile>(_profiles, ReferenceEqualityComparer.Instance))
            _current = Snapshot(machine);
        (_profiles, _height) = (profiles, machine.Head.Height);
        return _current;
    }

    // The previous committee stays available for the whole epoch, because shards may still be moving after
    // a forced end of sync (control plane 5.1).
    private static CommitteeSnapshot Snapshot(LedgerMachine machine)
    {
        RedStuffParameters parameters = new(machine.Genesis.Shards);
        CommitteeSnapshot? previous = machine.PreviousCommittee is { } before ? Snapshot(machine, parameters, before, null) : null;
        return Snapshot(machine, parameters, machine.CurrentCommittee, previous);
    }

    private static CommitteeSnapshot Snapshot(
        LedgerMachine machine, RedStuffParameters parameters, Committee committee, CommitteeSnapshot? previous) =>
        new(committee.Epoch, parameters, committee.Members.Select(member => Describe(machine, member)))
        {
            Previous = previous,
            FormerMembers = machine.HasColumnBlobs() ? ListFormerMembers(machine) : [],
        };

    // The ledger accepts any host name. A node with an invalid URL is treated as unreachable.
    private static Uri AddressOf(StorageNode node) => Uri.TryCreate(node.Url, UriKind.Absolute, out Uri? url) ? url : Nowhere;

    private static Walrus.Client.Committees.CommitteeMember Describe(LedgerMachine machine, Walrus.Ledger.Committees.CommitteeMember member)
    {
        StorageNode node = machine.FindNode(member.Node)
            ?? throw new InvalidOperationException($"The ledger does not know node {member.Node} of its committee.");
        return new(member.Node, node.Name, AddressOf(node), member.Key.Bytes, member.Shards) { NetworkKey = node.NetworkKey };
    }
}
