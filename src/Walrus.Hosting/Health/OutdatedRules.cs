using Walrus.Ledger;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;

namespace Walrus.Hosting.Health;

/// <summary>Says what the operators of an older network have to do next to get <see cref="Feature.OpenNetwork"/>.</summary>
internal static class OutdatedRules
{
    private const string Risk = "This network still has the rules of release 1.0, under which anybody with a few WAL can stop it.";
    private const string Propose = $"`walrus node enable-feature {nameof(Feature.OpenNetwork)} --propose --keys DIR`";

    private static readonly GovernedChange Opening = new GovernedChange.Activate(Feature.OpenNetwork);

    /// <summary>Null once the feature has been adopted. The text names only what the ledger has, so anybody may see it.</summary>
    public static string? Explain(LedgerMachine machine)
    {
        if (machine.IsActive(Feature.OpenNetwork) || machine.ScheduledChanges.Any(static adopted => adopted.Change == Opening))
            return null;
        if (machine.Proposals().FirstOrDefault(static open => open.Change == Opening) is { } proposal)
            return $"{Risk} Each operator should vote for the new ones in this epoch: `walrus node vote {proposal.Id} --keys DIR`.";
        string lagging = string.Join(", ", machine.LaggingMembers().Select(static node => node.Name).Order(StringComparer.Ordinal));
        return lagging.Length > 0
            ? $"{Risk} Upgrade {lagging} to release {Release.OfOpenNetwork}, then run {Propose}."
            : $"{Risk} Run {Propose}, and have the other operators vote.";
    }
}
