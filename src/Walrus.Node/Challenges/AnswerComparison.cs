using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Time;
using Walrus.Ledger.Challenges;
using Walrus.Node.Challenges;

namespace Walrus.Grains.Challenges;

/// <summary>Compares the answers that other members committed to with the node's own.</summary>
public sealed class AnswerComparison(
    LocalNode node, LedgerReplica replica, CommitteeDirectory committees, StorageNodeClients clients,
    EpochAnswers answers, PairInquiry inquiry, NetworkClock clock)
{
    private const int MembersAtOnce = 4;
    private static readonly TimeSpan AskAgain = TimeSpan.FromSeconds(5);

    // The first set holds the shards that agree or are already disputed. The second holds this node's shards with damaged slivers.
    private readonly HashSet<ShardIndex> _settled = [];
    private readonly HashSet<ShardIndex> _distrusted = [];
    private readonly Lock _lock = new();
    private Epoch _epoch;

    /// <summary>Checks the shards that have no verdict yet in this epoch.</summary>
    /// <returns>The shards to dispute, and the delay before retrying unresponsive nodes (null if there are none).</returns>
    internal async Task<(IReadOnlyList<ShardIndex> Wrong, TimeSpan? Again)> CompareAsync(ChallengeDuty duty)
    {
        if (_epoch != duty.Epoch)
        {
            _settled.Clear();
            _distrusted.Clear();
            _epoch = duty.Epoch;
        }

        EpochChallenge challenge = replica.Read(static machine => machine.Challenge);
        _settled.UnionWith(challenge.Disputes.GetValueOrDefault(duty.Member.Node, []));
        if (node.Conduct == ChallengeConduct.DisputesAll)
            return ([.. challenge.Commitments.Keys.Except(_settled).Except(duty.Member.Shards)], null);
        CommitteeSnapshot committee = committees.Current;
        List<ShardIndex> wrong = [];
        bool isWaiting = false;
        ParallelOptions options = new() { MaxDegreeOfParallelism = MembersAtOnce };
        await Parallel.ForEachAsync(committee.Members.Where(member => member.Name != node.Name), options, async (member, _) =>
        {
            if (!challenge.Answered.TryGetValue(member.NodeId, out byte round) || await answers.FindAsync(round) is not { } own)
                return;
            foreach (ShardIndex shard in member.Shards.Where(shard => challenge.Commitments.ContainsKey(shard) && !IsSettled(shard)))
            {
                PairVerdict? verdict = await JudgeAsync(committee, member, shard, challenge.Commitments[shard], own);
                bool isSilent = verdict is null && clock.GetUnixMilliseconds() < duty.Schedule.SilenceMs;
                lock (_lock)
                {
                    isWaiting |= isSilent;
                    if (!isSilent && verdict is null or PairVerdict.Dispute)
                        wrong.Add(shard);
                    else if (!isSilent)
                        _settled.Add(shard);
                }
            }
        });
        return (wrong, isWaiting ? AskAgain : null);
    }

    private bool IsSettled(ShardIndex shard)
    {
        lock (_lock)
            return _settled.Contains(shard);
    }

    /// <summary>Returns the verdict on a shard, or null if its node does not provide its answers.</summary>
    private async Task<PairVerdict?> JudgeAsync(
        CommitteeSnapshot committee, CommitteeMember holder, ShardIndex shard, Bytes32 commitment, RoundAnswers own)
    {
        if (await FindAnswersAsync(committee.Epoch, holder, shard, commitment) is not { } theirs)
            return null;
        foreach (ShardAnswers mine in own.Own.Shards.Where(mine => mine[shard] != theirs[mine.Shard] && !IsDistrusted(mine.Shard)))
        {
            PairVerdict? verdict = await inquiry.JudgeAsync(own, mine, theirs, holder);
            if (verdict is null or PairVerdict.Dispute)
                return verdict;
            if (verdict == PairVerdict.OwnSliverWrong)
                Distrust(mine.Shard);
        }

        return PairVerdict.Agreement;
    }

    private bool IsDistrusted(ShardIndex own)
    {
        lock (_lock)
            return _distrusted.Contains(own);
    }

    private void Distrust(ShardIndex own)
    {
        lock (_lock)
            _distrusted.Add(own);
    }

    /// <summary>Fetches the answers that match a commitment. Returns null if the shard's node does not provide them.</summary>
    private async Task<ShardAnswers?> FindAnswersAsync(Epoch epoch, CommitteeMember holder, ShardIndex shard, Bytes32 commitment)
    {
        try
        {
            ShardAnswers shown = await clients.For(holder).GetChallengeAnswersAsync(epoch, shard, CancellationToken.None);
            return shown.ComputeCommitment() == commitment ? shown : null;
        }
        catch (StorageNodeException)
        {
            // Retry later. The node may come back before its lack of a response is treated as a wrong answer.
            return null;
        }
    }
}
