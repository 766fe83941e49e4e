using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Governance;

/// <summary>
/// Proposes a change and votes for it on behalf of several nodes. It is meant for development servers, which hold all nodes' keys.
/// </summary>
internal static class JointVote
{
    /// <summary>Proposes a change on behalf of the first node, and has all nodes vote for it. It takes effect two epochs later.</summary>
    /// <param name="nodes">Members of the current committee.</param>
    /// <param name="change">
    /// The change. For example, <c>SetParameter(ChallengeRounds, 3)</c> enables storage challenges on an older network.
    /// </param>
    /// <param name="submit">Sends a command from a node's account, and waits until it has succeeded.</param>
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
