using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus;

/// <summary>
/// Makes this process's nodes vote for the clock offset that their operator has consented to (consensus 6). That is either the network's
/// offset at the switch to consensus, or an offset from <c>clock/catch-up</c>. In development, the nodes vote for any offset.
/// </summary>
internal sealed partial class ClockVoter(
    ConsensusDependencies parts, LocalNodes nodes, LedgerReplica replica, AccountSubmitters accounts, NetworkClock clock,
    ILogger<ClockVoter> logger)
    : BackgroundService
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(5);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitUntilCommitteeOrdersAsync(stoppingToken);
        while (true)
        {
            Task moved = replica.NextMove();
            List<(LocalNode Node, Command Command)> steps = replica.Read(FindSteps);
            bool[] succeeded = await Task.WhenAll(steps.Select(step => TrySubmitAsync(step.Node, step.Command, stoppingToken)));
            if (succeeded.Contains(false))
                await Task.Delay(PauseAfterFailure, clock.Underlying, stoppingToken);
            else
                await moved.WaitAsync(stoppingToken);
        }
    }

    private List<(LocalNode, Command)> FindSteps(LedgerMachine machine)
    {
        // Allow some tolerance, because operators approve the change at different times and so have slightly different offsets.
        ulong slack = parts.IsDevelopment ? 0 : (ulong)GuardedClock.Tolerance.TotalMilliseconds;
        ulong wanted = (ulong)clock.ConsentedOffset.TotalMilliseconds;
        bool wantsMove = wanted > (ulong)machine.ClockOffsetMs + slack;
        if (!wantsMove && !parts.IsDevelopment)
            return [];
        Proposal[] open = [.. machine.Proposals().Where(proposal =>
            ProposalRules.ClockOffsetOf(proposal) is { } offset && (parts.IsDevelopment || offset <= wanted + slack))];
        bool proposes = wantsMove && !open.Any(proposal => ProposalRules.ClockOffsetOf(proposal) + slack >= wanted);
        if (open.Length == 0 && !proposes)
            return [];

        (LocalNode Node, ObjectId Id)[] members = [.. from member in machine.CurrentCommittee.Members
                                                      from node in nodes.All
                                                      where !node.Stopped && machine.FindNode(member.Node)!.Account == node.Account.Address
                                                      select (node, member.Node)];
        GovernedChange change = new GovernedChange.SetParameter(GovernedParameter.ClockOffsetMillis, wanted);
        return proposes
            ? [.. members.Take(1).Select(member => (member.Node, (Command)new ProposeChange(member.Id, change, default)))]
            : [.. from proposal in open
                  from member in members
                  where !proposal.NodeVotes.ContainsKey(member.Id)
                  select (member.Node, (Command)new VoteOnChange(member.Id, proposal.Id, Support: true))];
    }

    private async Task<bool> TrySubmitAsync(LocalNode node, Command command, CancellationToken cancellationToken)
    {
        try
        {
            await accounts.For(node.Account).SubmitAsync(new TransactionBuilder().Add(command), cancellationToken);
            return true;
        }
        catch (LedgerRefusedException ex) when (ex.Reason is Reason.EObjectNotFound or Reason.EInvalidParameterValue)
        {
            // Usually the proposal has already passed without this node. If the step is still due, delay the retry.
            return !replica.Read(FindSteps).Contains((node, command));
        }
        catch (Exception ex) when (ex is LedgerRefusedException or LedgerSilentException)
        {
            Log.NotVoted(logger, node.Name, ex.Message);
            return false;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "Node {Node} could not vote on the ledger's clock, and will try again. {Reason}")]
        public static partial void NotVoted(ILogger logger, string node, string reason);
    }
}
