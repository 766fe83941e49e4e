using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Staking;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Holders;

/// <summary>Compares the nodes by what they have recently earned, lost and proven.</summary>
internal sealed class YieldBook(LedgerReplica replica, EpochArchive archive, ProofBook proofs)
{
    private const double YearMs = 365.25 * 24 * 60 * 60 * 1000;

    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<YieldsBody> CompareAsync(CancellationToken cancellationToken)
    {
        uint last = Math.Max(replica.Read(static machine => machine.Epoch.Value), 1) - 1;
        EpochReportBody[] past = await archive.ListAsync(last, (int)StakeEarnings.RecentEpochs, cancellationToken);
        ILookup<ObjectId, NodeResultBody> results = past.SelectMany(static epoch => epoch.Nodes).ToLookup(static node => node.Id);
        return replica.Read(machine => Compare(machine, results));
    }

    private YieldsBody Compare(LedgerMachine machine, ILookup<ObjectId, NodeResultBody> results)
    {
        NodeWarnings warnings = new(machine, proofs);
        Epoch effective = machine.Epoch.Plus(machine.NextCommittee is null ? 1u : 2u);
        Dictionary<ObjectId, ulong> expected =
            EpochChange.ForecastRewards(machine.State).ToDictionary(static reward => reward.Node, static reward => reward.Amount);
        IReadOnlyList<StorageNode> nodes = machine.Nodes();
        double total = Math.Max(1, nodes.Sum(node => (double)machine.ExpectedBalance(node.Id, effective)));
        IEnumerable<NodeYieldBody> ranked = nodes.Select(Describe).OrderByDescending(static node => node.YearlyYield)
            .ThenBy(static node => node.Name.Length).ThenBy(static node => node.Name, StringComparer.Ordinal);
        return new YieldsBody(machine.Epoch.Value, StakeEarnings.RecentEpochs, [.. ranked]);

        NodeYieldBody Describe(StorageNode node)
        {
            ulong stake = machine.ExpectedBalance(node.Id, effective);
            IEnumerable<NodeResultBody> recent = results[node.Id];
            return new NodeYieldBody(
                node.Id, node.Name, AcceptsStake: !node.IsRetired, machine.CurrentCommittee.Find(node.Id)?.Weight ?? 0, stake,
                stake / total, StakeEarnings.FindRecentYield(machine, node.Id) * YearMs / machine.Genesis.EpochDurationMs,
                NodeWarnings.CommissionOf(PoolRules.Find(machine.State, node.Id), machine.Epoch),
                Challenges: recent.Count(static epoch => epoch.Result != NodeResultBody.Unchallenged),
                ChallengesPassed: recent.Count(static epoch => epoch.Result == NodeResultBody.Passed),
                Earned: recent.Aggregate(0UL, static (sum, epoch) => sum + epoch.Reward.Value),
                Lost: recent.Aggregate(0UL, static (sum, epoch) => sum + epoch.Penalty.Value),
                expected.GetValueOrDefault(node.Id), warnings.Of(node));
        }
    }
}
