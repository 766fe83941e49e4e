using Walrus.Client.StorageNodes;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Challenges;

/// <summary>
/// Serves the answers of a node's shards for the current epoch. It refuses while a round is running, because the answers would help nodes
/// that lack the data.
/// </summary>
internal sealed class ChallengeDesk(
    LocalNode node, LedgerReplica replica, CommitteeDirectory committees, EpochAnswers answers, ReadPause pause)
{
    /// <summary>Returns a shard's answers, one for each shard of the network, and its symbols of column blobs.</summary>
    /// <exception cref="StorageNodeRefusalException">Unavailable, InvalidEpoch, ShardNotAssigned, SliverNotFound.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ShowAnswersAsync(Epoch epoch, ShardIndex shard, CancellationToken cancellation)
    {
        (_, ShardAnswers shown) = await FindAsync(epoch, shard, cancellation);
        return shown.ToBytes();
    }

    /// <summary>Returns the values from which the answer for a pair of shards was computed.</summary>
    /// <exception cref="StorageNodeRefusalException">
    /// Unavailable, InvalidEpoch, ShardNotAssigned, IndexOutOfRange, SliverNotFound.
    /// </exception>
    public async ValueTask<ReadOnlyMemory<byte>> ShowValuesAsync(
        Epoch epoch, ShardIndex shard, ShardIndex other, CancellationToken cancellation)
    {
        if (other.Value >= committees.Current.Parameters.Shards)
            throw Refuse(
                StorageNodeReason.IndexOutOfRange,
                $"shard {other} is out of range: the network has {committees.Current.Parameters.Shards} shards");
        (RoundAnswers round, _) = await FindAsync(epoch, shard, cancellation);
        return await round.Values.FindAsync(shard, other, cancellation) is { } values ? values : throw Unanswered(shard);
    }

    private async Task<(RoundAnswers Round, ShardAnswers Shard)> FindAsync(
        Epoch epoch, ShardIndex shard, CancellationToken cancellationToken)
    {
        if (pause.IsOn)
            throw Refuse(StorageNodeReason.Unavailable, "answers are shown when the round is over");
        Epoch now = replica.Read(static machine => machine.Epoch);
        if (epoch != now)
            throw Refuse(StorageNodeReason.InvalidEpoch, $"the request is for epoch {epoch}, this node is in epoch {now}");
        if (committees.Find(node.Name) is not { } me || !me.Shards.Contains(shard))
            throw Refuse(StorageNodeReason.ShardNotAssigned, $"shard {shard} is not assigned to this node");
        byte? committed =
            replica.Read(machine => machine.Challenge.Answered.TryGetValue(me.NodeId, out byte round) ? round : default(byte?));
        if (committed is not { } number || await answers.FindAsync(number).WaitAsync(cancellationToken) is not { } found)
            throw Unanswered(shard);
        return found.Own.Shards.FirstOrDefault(own => own.Shard == shard) is { } shown ? (found, shown) : throw Unanswered(shard);
    }

    private static StorageNodeRefusalException Unanswered(ShardIndex shard) =>
        Refuse(StorageNodeReason.SliverNotFound, $"shard {shard} has no answers in this epoch");

    private static StorageNodeRefusalException Refuse(StorageNodeReason reason, string message) => new(reason, message);
}
