using Walrus.Core.Parameters;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;

namespace Walrus.Ledger.Committees;

/// <summary>Warns operators when assigning shards by stake, without a cap, puts their network at risk.</summary>
internal static class ShardWarnings
{
    // With fewer shards per node, rounding can give a third of the shards to less than 30% of the stake (control plane 4.2).
    private const int LeastShardsPerNode = 9;

    // In a smaller committee, some node always holds at least a third of the shards.
    private const int LeastTolerantCommittee = 4;
    private const int NamedNodes = 4;

    /// <summary>Returns the warning for a new network, or null if there is none.</summary>
    public static string? Of(Genesis genesis) =>
        GenesisMarks.FeaturesOf(genesis).Contains(Feature.OpenNetwork) ? FindRounding(genesis.Shards, genesis.Nodes.Length) : null;

    /// <summary>Returns the warnings about the shard distribution of a running network.</summary>
    public static string[] Of(LedgerMachine machine)
    {
        if (!machine.IsActive(Feature.OpenNetwork))
            return [];
        Committee planned = machine.ForecastCommittee();
        string[] absent = [.. from node in machine.AbsentNodes() where !node.IsRetired && !machine.IsKept(node.Id) select node.Name];
        bool couldTolerate = planned.Members.Count + absent.Length >= LeastTolerantCommittee;
        string?[] warnings =
        [
            absent.Length == 0 ? null : $"Absent, and left out of the next committees until they run again: {List(absent)}.",
            .. machine.KeptNodes().Select(kept => Describe(machine, kept)),
            couldTolerate ? FindThird(machine, planned) : null,
            FindRounding(machine.Genesis.Shards, planned.Members.Count),
            RecommendKeeping(machine),
        ];
        return [.. warnings.OfType<string>()];
    }

    private static string Describe(LedgerMachine machine, KeptNode kept)
    {
        string obstacle = kept.Reason == KeepReason.NoRoom ? "lacks room for more" : "would get a third of all shards";
        return $"{machine.FindNode(kept.Node)!.Name} is absent or failing, but keeps its shards, unpaid, because "
            + $"{machine.FindNode(kept.Receiver)!.Name} {obstacle}. Repair it, or add a node.";
    }

    private static string? RecommendKeeping(LedgerMachine machine) =>
        machine.MissingRules().Contains(Feature.KeptShards) && machine.LaggingMembers(Release.Introducing(Feature.KeptShards)) is []
            ? "The shards of a dead node would move even if they fill the other nodes. Run `walrus node adopt-rules --keys DIR`."
            : null;

    private static string? FindRounding(int shards, int nodes) => shards < LeastShardsPerNode * nodes
        ? $"{nodes} nodes share {shards} shards, fewer than {LeastShardsPerNode} each. "
            + "Rounding can then give a large node noticeably more than its share of the stake."
        : null;

    private static string? FindThird(LedgerMachine machine, Committee planned)
    {
        int shards = machine.Genesis.Shards;
        string[] large =
        [
            .. from member in machine.CurrentCommittee.Members.Concat(planned.Members)
               where !ShardWeights.IsQuorum(shards - member.Weight, shards)
               group member.Weight by machine.FindNode(member.Node)!.Name into weights
               orderby weights.Key.Length, weights.Key
               select $"{weights.Key} ({weights.Max()} of {shards})",
        ];
        return large.Length == 0
            ? null
            : $"A node with a third of the shards can stop all writes alone. These have or will get as many: {List(large)}.";
    }

    private static string List(string[] names) =>
        string.Join(", ", names.Take(NamedNodes)) + (names.Length > NamedNodes ? $" and {names.Length - NamedNodes} more" : "");
}
