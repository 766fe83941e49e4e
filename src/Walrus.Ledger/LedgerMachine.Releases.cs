using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Ledger.State;

namespace Walrus.Ledger;

/// <content>Tracks which software release each node runs, and detects blocks that require a later release (control plane 8.5).</content>
internal sealed partial class LedgerMachine
{
    /// <summary>Returns the software release that a node runs, according to the ledger.</summary>
    internal Release ReleaseOf(StorageNode node) => ReleaseAgreement.Of(_state, node);

    /// <summary>Returns the members that must upgrade before the changes introduced in release 1.1 can be proposed.</summary>
    internal IReadOnlyList<StorageNode> LaggingMembers() => LaggingMembers(Release.OfOpenNetwork);

    /// <summary>Returns the members that must upgrade before the changes introduced in the given release can be proposed.</summary>
    internal IReadOnlyList<StorageNode> LaggingMembers(Release release) => [.. ReleaseAgreement.Lagging(_state, release)];

    /// <summary>Whether a feature is active or has passed its vote.</summary>
    internal bool HasAdopted(Feature feature) =>
        IsActive(feature) || ScheduledChanges.Any(adopted => adopted.Change == new GovernedChange.Activate(feature));

    /// <summary>
    /// Returns the features that this network has not adopted, but would have by default if it were founded today. Production networks have
    /// their own defaults. A network counts as production if it has adopted <see cref="Feature.OpenNetwork"/>.
    /// </summary>
    internal IReadOnlyList<Feature> MissingRules() =>
        [.. Features.NewRulesFor(_state.OrdersByCommittee, HasAdopted(Feature.OpenNetwork)).Where(feature => !HasAdopted(feature))];

    /// <summary>Returns the open proposal for a feature that has the most nodes in favor, or null if there is none.</summary>
    internal Proposal? FindProposal(Feature feature) => Proposals()
        .Where(open => open.Change == new GovernedChange.Activate(feature))
        // Skip proposals that would take effect more than two epochs from now, because they would delay the feature.
        .Where(open => open.Earliest <= Epoch.Plus(2))
        .MaxBy(static open => open.NodeVotes.Count(static vote => vote.Value));

    /// <summary>Throws if the network uses rules that this release does not know. Call it before decoding the next block.</summary>
    /// <exception cref="UpgradeRequiredException">A feature or parameter of a later release is in effect.</exception>
    internal void RequireKnownRules()
    {
        if (FindRequiredUpgrade() is { } upgrade)
            throw upgrade;
    }

    internal UpgradeRequiredException? FindRequiredUpgrade() => FindUnknownRule(_state.Markets.Governance.Value) is { } rule
        ? new UpgradeRequiredException(Head.Height + 1, ReleaseAgreement.Agreed(_state), $"the network has {rule}")
        : null;

    /// <summary>
    /// Prepares a block that was produced elsewhere by executing its transactions. If the resulting header differs and no exception is
    /// thrown, the received block is invalid.
    /// </summary>
    /// <exception cref="UpgradeRequiredException">The header differs because the block requires a later release.</exception>
    internal PreparedBlock PrepareClaimed(Block claimed)
    {
        PreparedBlock own = Prepare(claimed.Transactions, claimed.Header.TimestampMs);
        if (own.Produced.Block.Header != claimed.Header)
            RequireKnownProposals(claimed, own.Draft.State);
        return own;
    }

    /// <summary>
    /// Checks whether a header mismatch is caused by a later release, and throws if so. This is assumed if the block contains a proposal
    /// and all members report a later release, because a later release first diverges by accepting a proposal that this release aborts.
    /// </summary>
    private void RequireKnownProposals(Block claimed, LedgerState after)
    {
        if (!claimed.Transactions.Any(static signed => signed.Transaction.Commands.OfType<ProposeChange>().Any()))
            return;
        Release agreed = Release.Max(ReleaseAgreement.Agreed(_state), ReleaseAgreement.Agreed(after));
        if (agreed > Release.Current)
            throw new UpgradeRequiredException(claimed.Header.Height, agreed, "it proposes a change that this release does not know");
    }

    private static string? FindUnknownRule(GovernanceState governance)
    {
        foreach ((Feature feature, _) in governance.Features)
        {
            if (!Features.IsKnown(feature))
                return $"switched on feature {(ushort)feature}";
        }

        foreach ((GovernedParameter parameter, _) in governance.Parameters)
        {
            if (!Enum.IsDefined(parameter))
                return $"set parameter {(ushort)parameter}";
        }

        return null;
    }
}
