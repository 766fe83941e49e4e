using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Releases;

/// <summary>
/// Makes the ledger treat a change as unknown until all members run a release that supports it (control plane 8.5). Two releases would
/// otherwise compute different headers for the block that proposes the change.
/// </summary>
internal static class ReleaseAgreement
{
    /// <summary>Checks whether release 1.0 supports a change. The list describes a shipped release, so it must never be extended.</summary>
    public static bool IsKnownToFirstRelease(GovernedChange change) => change switch
    {
        GovernedChange.SetParameter set => (int)set.Parameter is (>= 1 and <= 3) or (>= 10 and <= 17) or 20 or 21,
        GovernedChange.Activate activation => (int)activation.Feature is 1 or 2,
        _ => false,
    };

    /// <summary>Returns the first release that supports a change.</summary>
    public static Release RequiredFor(GovernedChange change)
    {
        if (change is GovernedChange.Activate activation && Features.NewRules.Contains(activation.Feature))
            return Release.Introducing(activation.Feature);
        return IsKnownToFirstRelease(change) ? Release.First : Release.OfOpenNetwork;
    }

    /// <summary>Checks whether a change may be proposed, which requires that all members run a release that supports it.</summary>
    public static bool Admits(LedgerState state, GovernedChange change) => !Lagging(state, RequiredFor(change)).Any();

    /// <summary>Lists the members, ordered by id, that must upgrade before the changes of a release can be proposed.</summary>
    public static IEnumerable<StorageNode> Lagging(LedgerState state, Release release) =>
        release <= Implied(state) ? [] : Members(state).Where(node => Of(state, node) < release);

    /// <summary>Returns the oldest release that any committee member runs.</summary>
    public static Release Agreed(LedgerState state) => Members(state).Min(node => Of(state, node));

    /// <summary>
    /// Returns the release that a node reports in its profile, or the release that the active features require if that is later.
    /// </summary>
    public static Release Of(LedgerState state, StorageNode node) => Release.Max(Release.StatedIn(node.Profile), Implied(state));

    private static Release Implied(LedgerState state) =>
        Features.All.Where(state.IsActive).Select(Release.Introducing).Aggregate(Release.First, Release.Max);

    /// <summary>
    /// Lists the members of the current and next committees. Until the next one is chosen, it is forecast from the current stakes.
    /// </summary>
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
