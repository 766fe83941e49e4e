using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Staking;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Runtime.Operations.Holders;

/// <summary>Finds what a holder should know about nodes, at one height of the ledger. Use it under the replica's lock.</summary>
internal sealed class NodeWarnings(LedgerMachine machine, ProofBook proofs)
{
    private const ushort HighCommissionBp = 5000;

    private readonly Dictionary<ObjectId, NodeWarningBody[]> _found = [];
    private Committee? _planned;

    /// <summary>Returns a node's commission in basis points. An idle pool takes up a due rate only when it returns.</summary>
    public static ushort CommissionOf(StakingPool pool, Epoch now) =>
        pool.PendingCommissionRates.Where(rate => rate.Key <= now).Select(static rate => rate.Value).LastOrDefault(pool.CommissionBp);

    public NodeWarningBody[] Of(StorageNode node) =>
        _found.TryGetValue(node.Id, out NodeWarningBody[]? known) ? known : _found[node.Id] = [.. Find(node)];

    private IEnumerable<NodeWarningBody> Find(StorageNode node)
    {
        string name = node.Name.AsName();
        if (proofs.Find(machine, node.Name) is { } failed)
        {
            yield return new NodeWarningBody(
                NodeWarningBody.FailedProof,
                $"{name} failed to prove {failed.Unproven} of its {HumanText.Count(failed.Shards, "shard")} in epoch {failed.Epoch}. "
                + "An unproven shard earns nothing.");
        }

        if (CommitteeStanding.Of(machine, node, _planned ??= machine.ForecastCommittee(), machine.IsKept(node.Id)).Describe() is { } loss)
            yield return new NodeWarningBody(NodeWarningBody.Leaves, $"{name} {loss}");
        else if (node.IsRetired)
            yield return new NodeWarningBody(NodeWarningBody.Leaves, $"{name} was retired by its operator, and may stop at any time.");

        StakingPool pool = PoolRules.Find(machine.State, node.Id);
        ushort present = CommissionOf(pool, machine.Epoch);
        if (present >= HighCommissionBp)
        {
            yield return new NodeWarningBody(
                NodeWarningBody.HighCommission, $"{name} takes {HumanText.BasisPoints(present)} of its rewards as commission.");
        }

        foreach ((Epoch from, ushort rate) in pool.PendingCommissionRates.Where(next => next.Key > machine.Epoch && next.Value > present))
        {
            yield return new NodeWarningBody(
                NodeWarningBody.CommissionRise,
                $"{name} raises its commission from {HumanText.BasisPoints(present)} to {HumanText.BasisPoints(rate)} in epoch {from}.");
        }
    }
}
