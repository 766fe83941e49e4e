using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Ledger.State;

namespace Walrus.Ledger;

/// <content>The releases that the nodes run, and the blocks that only a later release can execute (control plane 8.5).</content>
public sealed partial class LedgerMachine
{
    /// <summary>The release that a node runs, as far as the ledger knows.</summary>
    internal Release ReleaseOf(StorageNode node) => ReleaseAgreement.Of(_state, node);

    /// <summary>
    /// Returns the members whose old release prevents the ledger from accepting proposals that are unknown to release 1.0.
    /// </summary>
    internal IReadOnlyList<StorageNode> LaggingMembers() => LaggingMembers(Release.OfOpenNetwork);

    /// <summary>Returns the members whose old release prevents the ledger from accepting the proposals that a release introduced.</summary>
    internal IReadOnlyList<StorageNode> LaggingMembers(Release release) => [.. ReleaseAgreement.Lagging(_state, release)];

    /// <summary>Whether a feature is active or has passed its vote.</summary>
    internal bool HasAdopted(Feature feature) =>
        IsActive(feature) || ScheduledChanges.Any(adopted => adopted.Change == new GovernedChange.Activate(feature));

    /// <summary>The open proposal for a feature that has the most nodes in favor; null if there is none.</summary>
    internal Proposal? FindProposal(Feature feature) => Proposals()
        .Where(open => open.Change == new GovernedChange.Activate(feature))
        // A proposal with a later epoch would delay the feature.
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
    /// Executes the transactions of a block that was produced elsewhere. If the resulting header differs, the block's source is at fault.
    /// </summary>
    /// <exception cref="UpgradeRequiredException">A later release explains the difference.</exception>
    internal PreparedBlock PrepareClaimed(Block claimed)
    {
        PreparedBlock own = Prepare(claimed.Transactions, claimed.Header.TimestampMs);
        if (own.Produced.Block.Header != claimed.Header)
            RequireKnownProposals(claimed, own.Draft.State);
        return own;
    }

    /// <summary>
    /// Throws if a differing block contains a proposal and all members report a later release. The first sign of a later release is a
    /// proposal that it accepts and this release aborts.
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
