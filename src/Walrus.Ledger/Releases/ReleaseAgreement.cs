using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Releases;

/// <summary>
/// Keeps a change unknown to the ledger until all members run a release that knows it (control plane 8.5). Two releases would otherwise
/// compute different headers for the block that proposes it.
/// </summary>
internal static class ReleaseAgreement
{
    /// <summary>Whether release 1.0 knows a change. These are the numbers that it shipped with, so nothing is ever added here.</summary>
    public static bool IsKnownToFirstRelease(GovernedChange change) => change switch
    {
        GovernedChange.SetParameter set => (int)set.Parameter is (>= 1 and <= 3) or (>= 10 and <= 17) or 20 or 21,
        GovernedChange.Activate activation => (int)activation.Feature is 1 or 2,
        _ => false,
    };

    /// <summary>The first release that knows a change.</summary>
    public static Release RequiredFor(GovernedChange change)
    {
        if (change is GovernedChange.Activate activation && Features.NewRules.Contains(activation.Feature))
            return Release.OfNewRules;
        return IsKnownToFirstRelease(change) ? Release.First : Release.OfOpenNetwork;
    }

    /// <summary>Whether a change may be proposed, if this program knows it.</summary>
    public static bool Admits(LedgerState state, GovernedChange change) => !Lagging(state, RequiredFor(change)).Any();

    /// <summary>The members that hold back the changes of a release, by id.</summary>
    public static IEnumerable<StorageNode> Lagging(LedgerState state, Release release) =>
        release <= Implied(state) ? [] : Members(state).Where(node => Of(state, node) < release);

    /// <summary>The earliest release that a member runs.</summary>
    public static Release Agreed(LedgerState state) => Members(state).Min(node => Of(state, node));

    /// <summary>The release that a node has stated, and at least the one without which it could not follow this ledger.</summary>
    public static Release Of(LedgerState state, StorageNode node) => Release.Max(Release.StatedIn(node.Profile), Implied(state));

    private static Release Implied(LedgerState state)
    {
        if (Features.NewRules.Any(state.IsActive))
            return Release.OfNewRules;
        return state.IsActive(Feature.OpenNetwork) ? Release.OfOpenNetwork : Release.First;
    }

    /// <summary>Until the next committee is chosen, the nodes that the present stakes would choose stand in for it.</summary>
    private static IEnumerable<StorageNode> Members(LedgerState state)
    {
        EpochState epochs = state.Epochs.Value;
        Committee next = epochs.Next ?? CommitteeSelection.Forecast(state);
        return epochs.Current.Members.Concat(next.Members)
            .Select(static member => member.Node)
            .Distinct()
            .Order()
            .Select(node => state.Nodes.Find(node)!);
    }
}
