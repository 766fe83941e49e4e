using Walrus.Client.Text;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;

namespace Walrus.Hosting.Health;

/// <summary>Describes the next step that the operators of an older network must take to adopt the current rules.</summary>
internal static class OutdatedRules
{
    private const string Risk = "This network still has the rules of release 1.0, under which anybody with a few WAL can stop it.";
    private const string Propose = $"`walrus node enable-feature {nameof(Feature.OpenNetwork)} --propose --keys DIR`";

    /// <summary>
    /// Describes the next step, or returns null if no action is needed. The message contains only public ledger data, so anyone may see it.
    /// </summary>
    public static string? Explain(LedgerMachine machine) => ExplainOpenNetwork(machine) ?? ExplainNewRules(machine);

    /// <summary>
    /// Explains how to adopt the new rules. Returns null if they are adopted, or if too few members have upgraded to win the vote.
    /// </summary>
    private static string? ExplainNewRules(LedgerMachine machine)
    {
        Feature[] missing = [.. machine.MissingRules().Where(static feature => DescribeRisk(feature) is not null)];
        if (missing is not [var oldest, ..])
            return null;
        Release release = Release.Introducing(oldest);
        IReadOnlyList<StorageNode> lagging = machine.LaggingMembers(release);
        int laggingShards = lagging.Sum(node => machine.CurrentCommittee.Find(node.Id)?.Weight ?? 0);
        if (!ShardWeights.IsQuorum(machine.Genesis.Shards - laggingShards, machine.Genesis.Shards))
            return null;
        return $"This network lacks the rules of release {release}, so {DescribeRisk(oldest)}. "
            + (lagging.Count > 0 ? $"Upgrade {NamesOf(lagging)} first. " : "")
            + "All operators should run `walrus node adopt-rules --keys DIR` in the same epoch.";
    }

    /// <summary>Describes what can go wrong without a feature. Returns null if the feature is only a convenience.</summary>
    private static string? DescribeRisk(Feature feature) => feature switch
    {
        Feature.AssuredRenewals => "anybody who buys up an epoch can block renewals",
        Feature.SizedChallenges or Feature.DeclaredRepairs => "a node with much data can lose its shards to a deadline",
        Feature.GradualExpiry => "anybody who registers many blobs with the same end can stall the ledger",
        Feature.BoundedAttributes => "anybody can slow the ledger down with large attributes",
        _ => null,
    };

    private static string NamesOf(IEnumerable<StorageNode> nodes) =>
        string.Join(", ", nodes.Select(static node => node.Name.AsName()).Order(StringComparer.Ordinal));

    private static string? ExplainOpenNetwork(LedgerMachine machine)
    {
        if (machine.HasAdopted(Feature.OpenNetwork))
            return null;
        if (machine.FindProposal(Feature.OpenNetwork) is { } proposal)
            return $"{Risk} Each operator should vote for the new ones in this epoch: `walrus node vote {proposal.Id} --keys DIR`.";
        string lagging = NamesOf(machine.LaggingMembers());
        return lagging.Length > 0
            ? $"{Risk} Upgrade {lagging} to release {Release.OfOpenNetwork}, then run {Propose}."
            : $"{Risk} Run {Propose}, and have the other operators vote.";
    }
}
