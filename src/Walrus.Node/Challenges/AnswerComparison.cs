using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Challenges;

/// <summary>Compares the answers that other members committed to with the node's own.</summary>
internal sealed class AnswerComparison(
    LocalNode node, LedgerReplica replica, CommitteeDirectory committees, StorageNodeClients clients,
    EpochAnswers answers, PairInquiry inquiry, NetworkClock clock)
{
    private const int MembersAtOnce = 4;
    private const ulong MaxPatienceMs = 30_000;
    private static readonly TimeSpan AskAgain = TimeSpan.FromSeconds(5);

    // The first set holds the shards that agree or are already disputed. The second holds this node's shards with damaged slivers.
    private readonly HashSet<ShardIndex> _settled = [];
    private readonly HashSet<ShardIndex> _distrusted = [];
    private readonly Lock _lock = new();
    private Epoch _epoch;
    private int _rounds;

    /// <summary>Without a way to recover column blobs, the member disputes no shard for lacking one.</summary>
    internal RecoveryChecks Recovery { get; init; } = new(static _ => Task.FromResult(false), NullLogger.Instance);

    /// <summary>Checks the shards that have no verdict yet in this epoch.</summary>
    /// <returns>The shards to dispute, and the delay before retrying unresponsive nodes (null if there are none).</returns>
    internal async Task<(IReadOnlyList<ShardIndex> Wrong, TimeSpan? Again)> CompareAsync(ChallengeDuty duty)
    {
        EpochChallenge challenge = replica.Read(static machine => machine.Challenge);
        ForgetOutdated(duty.Epoch, challenge.Rounds.Length);
        _settled.UnionWith(challenge.Disputes.GetValueOrDefault(duty.Member.Node, []));
        if (node.Conduct == ChallengeConduct.DisputesAll)
            return ([.. challenge.Commitments.Keys.Except(_settled).Except(duty.Member.Shards)], null);

        using CancellationTokenSource patience = new(PatienceFor(duty), clock.Underlying);
        try
        {
            SymbolInquiry symbols = new(node.Store, Recovery, WaitForNextRoundAsync(patience.Token));
            return await CompareAsync(duty, challenge, symbols);
        }
        finally
        {
            await patience.CancelAsync();
        }
    }

    private async Task<(IReadOnlyList<ShardIndex> Wrong, TimeSpan? Again)> CompareAsync(
        ChallengeDuty duty, EpochChallenge challenge, SymbolInquiry symbols)
    {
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
                ShardAnswers? theirs = await FindAnswersAsync(committee.Epoch, member, shard, challenge.Commitments[shard]);
                ShardVerdict verdict = theirs is null ? ShardVerdict.Silent : await JudgeAsync(member, theirs, own, symbols);
                bool isOverdue = verdict == ShardVerdict.Silent && clock.GetUnixMilliseconds() >= duty.Schedule.SilenceMs;
                lock (_lock)
                {
                    if (verdict == ShardVerdict.Wrong || isOverdue)
                        wrong.Add(shard);
                    else if (verdict == ShardVerdict.Accepted)
                        _settled.Add(shard);
                    else
                        isWaiting = true;
                }
            }
        });
        return (wrong, isWaiting ? AskAgain : null);
    }

    private void ForgetOutdated(Epoch epoch, int rounds)
    {
        if (_epoch != epoch)
        {
            _settled.Clear();
            _distrusted.Clear();
        }

        // A round holds reads, so a check that overlapped one may have failed to fetch a blob that is intact.
        if (_epoch != epoch || _rounds != rounds)
            Recovery.Reset();
        (_epoch, _rounds) = (epoch, rounds);
    }

    /// <summary>Returns how long a pass may wait for recovery checks, and still submit its other disputes in time.</summary>
    private TimeSpan PatienceFor(ChallengeDuty duty)
    {
        ulong remainingMs = duty.Schedule.EndMs - Math.Min(duty.Schedule.EndMs, clock.GetUnixMilliseconds());
        return TimeSpan.FromMilliseconds(Math.Min(remainingMs / 2, MaxPatienceMs));
    }

    /// <summary>Completes when the token is cancelled, or when another round begins and needs this member's nonce.</summary>
    private async Task WaitForNextRoundAsync(CancellationToken cancellationToken)
    {
        for (Task moved = replica.NextMove(); replica.Read(static machine => machine.RunningRound is null); moved = replica.NextMove())
            await moved.WaitAsync(cancellationToken);
    }

    private bool IsSettled(ShardIndex shard)
    {
        lock (_lock)
            return _settled.Contains(shard);
    }

    private async Task<ShardVerdict> JudgeAsync(CommitteeMember holder, ShardAnswers theirs, RoundAnswers own, SymbolInquiry symbols)
    {
        foreach (ShardAnswers mine in own.Own.Shards.Where(mine => mine[theirs.Shard] != theirs[mine.Shard] && !IsDistrusted(mine.Shard)))
        {
            PairVerdict? verdict = await inquiry.JudgeAsync(own, mine, theirs, holder);
            if (verdict is null)
                return ShardVerdict.Silent;
            if (verdict == PairVerdict.Dispute)
                return ShardVerdict.Wrong;
            if (verdict == PairVerdict.OwnSliverWrong)
                Distrust(mine.Shard);
        }

        return await symbols.JudgeAsync(own.Question.Compact, theirs);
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
