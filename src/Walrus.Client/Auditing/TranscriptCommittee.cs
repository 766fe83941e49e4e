using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Client.Auditing;

/// <summary>The committee of a transcript, indexed by node and by shard.</summary>
internal sealed class TranscriptCommittee
{
    private readonly Dictionary<ObjectId, TranscriptMember> _members = [];
    private readonly SortedDictionary<ShardIndex, ObjectId> _holders = [];

    /// <exception cref="ChallengeAuditException">The members do not hold each shard of a network exactly once.</exception>
    public TranscriptCommittee(IEnumerable<TranscriptMember> members)
    {
        foreach (TranscriptMember member in members)
        {
            if (!_members.TryAdd(member.Node, member) || !member.Shards.All(shard => _holders.TryAdd(shard, member.Node)))
                throw new ChallengeAuditException($"Node {member.Node} or one of its shards appears twice in the committee.");
        }

        int shards = _holders.Count;
        if (shards is < RedStuffParameters.MinShards or > RedStuffParameters.MaxShards || _holders.Keys.Last().Value != shards - 1)
            throw new ChallengeAuditException($"The {shards} shards of the committee are not those of a network.");
        Parameters = new RedStuffParameters(shards);
    }

    public RedStuffParameters Parameters { get; }

    /// <summary>Every shard with its node, in ascending order.</summary>
    public IReadOnlyCollection<KeyValuePair<ShardIndex, ObjectId>> Holders => _holders;

    /// <exception cref="ChallengeAuditException">The node is not in the committee.</exception>
    public TranscriptMember this[ObjectId node] =>
        _members.TryGetValue(node, out TranscriptMember? member)
            ? member
            : throw new ChallengeAuditException($"Node {node} is not in the committee.");

    public bool Holds(ObjectId node, ShardIndex shard) => _holders.TryGetValue(shard, out ObjectId holder) && holder == node;

    /// <summary>Returns the total number of shards that the nodes hold, ignoring duplicate nodes.</summary>
    public int WeightOf(IEnumerable<ObjectId> nodes) => nodes.Distinct().Sum(node => this[node].Shards.Length);
}
