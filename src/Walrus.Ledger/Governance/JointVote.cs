using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Governance;

/// <summary>Makes nodes propose a change and vote for it: for a development server, which has the accounts of all nodes.</summary>
public static class JointVote
{
    /// <summary>Proposes a change in the name of the first node; all of them vote for it. It takes effect two epochs later.</summary>
    /// <param name="nodes">Members of the current committee.</param>
    /// <param name="change">What to change: <c>SetParameter(ChallengeRounds, 3)</c> enables storage challenges on an older network.</param>
    /// <param name="submit">Sends a command in the name of a node's account, and waits until it has succeeded.</param>
    public static async Task AdoptAsync(
        IReadOnlyList<ObjectId> nodes, GovernedChange change, Func<ObjectId, Command, Task<TransactionEffects>> submit)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        ArgumentNullException.ThrowIfNull(submit);
        TransactionEffects proposed = await submit(nodes[0], new ProposeChange(nodes[0], change, default));
        ObjectId proposal = proposed.Events.Select(static item => item.Body).OfType<ChangeProposed>().Single().ProposalId;
        foreach (ObjectId node in nodes)
            await submit(node, new VoteOnChange(node, proposal, true));
    }
}
