using System.Collections.Immutable;
using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Committees;

/// <summary>A node's id on the ledger.</summary>
internal readonly record struct NodeId(Digest Value);

/// <summary>A node of the committee, and the number of its shards.</summary>
internal readonly record struct Member(NodeId Id, int Weight);

/// <summary>The committee of one epoch, with the members in the same order as in the ledger's certificates.</summary>
internal sealed class ValidatorSet
{
    private readonly Dictionary<NodeId, int> _positions = [];

    public ValidatorSet(uint epoch, ImmutableArray<Member> members)
    {
        if (members.IsDefaultOrEmpty)
            throw new ArgumentException($"The committee of epoch {epoch} has no members.", nameof(members));
        foreach (Member member in members)
        {
            if (member.Weight <= 0)
                throw new ArgumentException($"Node {member.Id.Value} has no shards in epoch {epoch}.", nameof(members));
            if (!_positions.TryAdd(member.Id, _positions.Count))
                throw new ArgumentException($"Node {member.Id.Value} is listed twice in epoch {epoch}.", nameof(members));
        }

        (Epoch, Members) = (epoch, members);
        TotalWeight = members.Sum(static member => member.Weight);
        Quorum = (2 * TotalWeight / 3) + 1;
        MaxFaulty = (TotalWeight - 1) / 3;
    }

    public uint Epoch { get; }

    public ImmutableArray<Member> Members { get; }

    public int Count => Members.Length;

    public int TotalWeight { get; }

    /// <summary>The smallest weight that is more than two thirds of the total (2f + 1 in the Tendermint paper).</summary>
    public int Quorum { get; }

    /// <summary>The largest weight that is less than a third of the total (f in the Tendermint paper).</summary>
    public int MaxFaulty { get; }

    /// <summary>Returns the node's position, or -1 if the node is not a member.</summary>
    public int PositionOf(NodeId node) => _positions.GetValueOrDefault(node, -1);

    /// <summary>
    /// Returns the total weight of the members at these positions, or 0 if the positions are out of range or not in ascending order.
    /// </summary>
    public int WeightOf(ReadOnlySpan<int> positions)
    {
        int weight = 0, previous = -1;
        foreach (int position in positions)
        {
            if (position <= previous || position >= Count)
                return 0;
            weight += Members[position].Weight;
            previous = position;
        }

        return weight;
    }
}
