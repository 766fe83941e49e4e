using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Time;

namespace Walrus.Grains.Challenges;

/// <summary>The part of each storage node of this process in storage challenges.</summary>
public sealed class ChallengeMembers(
    LedgerReplica replica, CommitteeDirectory committees, AccountSubmitters submitters, StorageNodeClients clients, NodeHealers healers,
    IGrainFactory grains, BoundedWork work, NetworkClock clock, ILogger<ChallengeMember> logger)
{
    private readonly ConcurrentDictionary<string, ChallengeMember> _members = new(StringComparer.Ordinal);

    /// <summary>The part of one node.</summary>
    public ChallengeMember For(LocalNode node) => _members.GetOrAdd(node.Name, _ => Create(node));

    private ChallengeMember Create(LocalNode node)
    {
        NodeHealer healer = healers.For(node);
        EpochAnswers answers = new(node, replica, committees, healer, grains, work);
        AnswerComparison comparison = new(node, replica, committees, clients, answers, new PairInquiry(node, replica, clients, healer), clock);
        return new ChallengeMember(node, replica, submitters, answers, comparison, clock, logger);
    }
}
