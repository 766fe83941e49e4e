using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Governance;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Holders;

/// <summary>Puts proposals into words: the open ones once for each block, and those that have been decided.</summary>
internal sealed class ProposalBook(LedgerReplica replica, ReceiptBook receipts)
{
    private const int RecentDecisions = 10;

    private Listing? _last;
    private Decisions? _recent;

    /// <summary>Lists the open proposals. Call this under the replica's lock.</summary>
    public ProposalsBody List(LedgerMachine machine)
    {
        if (_last is { } last && ReferenceEquals(last.Head, machine.Head))
            return last.Body;
        ProposalsBody body = new(machine.Epoch.Value, [.. machine.Proposals().Select(proposal => Describe(machine, proposal))]);
        _last = new Listing(machine.Head, body);
        return body;
    }

    /// <summary>Lists the last proposals that were decided, newest first. Returns null if this process cannot read them.</summary>
    /// <param name="voter">The account whose own votes are wanted, or null.</param>
    public async Task<DecidedProposalBody[]?> ListDecidedAsync(Address? voter, CancellationToken cancellationToken)
    {
        try
        {
            ulong last = await receipts.FindLastDecisionAsync(cancellationToken);
            if (_recent is not { } recent || recent.Height != last)
            {
                IAsyncEnumerable<DecidedProposal> newest = receipts.ListDecidedAsync(last, cancellationToken).Take(RecentDecisions);
                _recent = recent = new Decisions(last, await newest.ToArrayAsync(cancellationToken));
            }

            return [.. recent.Proposals.Select(proposal => Describe(proposal, voter))];
        }
        catch (EventsUnreadableException)
        {
            return null;
        }
    }

    /// <summary>Finds a proposal that was decided while this process kept the events.</summary>
    /// <exception cref="EventsUnreadableException">The log is damaged, or its device has failed.</exception>
    public async Task<DecidedProposalBody?> FindDecidedAsync(ObjectId id, Address? voter, CancellationToken cancellationToken)
    {
        DecidedProposal? found = await receipts.ListDecidedAsync(await receipts.FindLastDecisionAsync(cancellationToken), cancellationToken)
            .FirstOrDefaultAsync(proposal => proposal.Id == id, cancellationToken);
        return found is null ? null : Describe(found, voter);
    }

    /// <summary>Says what a feature does, or what value a parameter has now.</summary>
    public static string Explain(LedgerMachine machine, GovernedChange change) => change is GovernedChange.SetParameter set
        ? $"The present value is {GovernanceText.ValueOf(set.Parameter, machine.Parameter(set.Parameter))}."
        : $"{GovernanceText.Explain(((GovernedChange.Activate)change).Feature)} It cannot be turned off again.";

    private static ProposalBody Describe(LedgerMachine machine, Proposal proposal)
    {
        ProposalTally tally = machine.Tally(proposal.Id)!;
        int shards = machine.Genesis.Shards;
        return new ProposalBody(
            proposal.Id, GovernanceText.Describe(proposal.Change), Explain(machine, proposal.Change), proposal.Proposer,
            machine.FindNode(proposal.Proposer)!.Name, tally.Passes(shards), tally.NodesFor, tally.NodesAgainst, shards,
            tally.HoldersFor, tally.HoldersAgainst, tally.ActivePrincipal);
    }

    private DecidedProposalBody Describe(DecidedProposal proposal, Address? voter)
    {
        (string? name, int shards) = replica.Read(machine => (machine.FindNode(proposal.Proposer)?.Name, machine.Genesis.Shards));
        (ProposalTally tally, AccountVote own) = (proposal.Tally, proposal.Votes.FirstOrDefault(vote => vote.Account == voter));
        return new DecidedProposalBody(
            proposal.Id, GovernanceText.Describe(proposal.Change), proposal.Proposer, name ?? $"{proposal.Proposer}", proposal.Epoch.Value,
            proposal.Effect?.Value, tally.NodesFor, tally.NodesAgainst, shards, tally.HoldersFor, tally.HoldersAgainst,
            tally.ActivePrincipal, own.For, own.Against);
    }

    private sealed record Listing(LedgerHead Head, ProposalsBody Body);

    private sealed record Decisions(ulong Height, DecidedProposal[] Proposals);
}
