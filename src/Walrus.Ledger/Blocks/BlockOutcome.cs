using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Blocks;

/// <summary>What a block did, of which the state forgets all within two epochs. It is neither hashed nor part of a snapshot.</summary>
/// <param name="Effects">The effects of its transactions.</param>
/// <param name="Decisions">The proposals that it decided, with the last votes of their holders.</param>
internal sealed record BlockOutcome(
    IReadOnlyList<TransactionEffects> Effects, IReadOnlyList<(Proposal Proposal, ChangeDecided Result)> Decisions)
{
    public static readonly BlockOutcome None = new([], []);

    /// <param name="before">The state before the block.</param>
    public static BlockOutcome Of(LedgerState before, IReadOnlyList<TransactionEffects> effects, ImmutableArray<LedgerEvent> events) =>
        new(effects, events.Any(static item => item.Body is ChangeDecided) ? ListDecisions(before, events) : []);

    /// <summary>Follows the block's events, because one block can open a proposal, vote on it and decide it.</summary>
    private static List<(Proposal, ChangeDecided)> ListDecisions(LedgerState before, ImmutableArray<LedgerEvent> events)
    {
        Dictionary<ObjectId, Proposal> open = new(before.Markets.Proposals.Sorted());
        List<(Proposal, ChangeDecided)> decisions = [];
        foreach (LedgerEvent item in events)
        {
            switch (item.Body)
            {
                case ChangeProposed made:
                    open[made.ProposalId] = Proposal.Open(made.ProposalId, made.NodeId, made.Epoch, made.Change, made.Earliest);
                    break;
                case HolderVoted vote:
                    Proposal voted = open[vote.ProposalId];
                    open[vote.ProposalId] = voted with { HolderVotes = voted.HolderVotes.SetItem(vote.PositionId, vote.Support) };
                    break;
                case ChangeDecided result:
                    decisions.Add((open[result.ProposalId], result));
                    break;
            }
        }

        return decisions;
    }
}
