using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Governance;

namespace Walrus.Runtime.Operations.Holders;

/// <summary>Puts the open proposals into words, once for each block.</summary>
internal sealed class ProposalBook
{
    private Listing? _last;

    /// <summary>Lists the open proposals. Call this under the replica's lock.</summary>
    public ProposalsBody List(LedgerMachine machine)
    {
        if (_last is { } last && ReferenceEquals(last.Head, machine.Head))
            return last.Body;
        ProposalsBody body = new(machine.Epoch.Value, [.. machine.Proposals().Select(proposal => Describe(machine, proposal))]);
        _last = new Listing(machine.Head, body);
        return body;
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

    private sealed record Listing(LedgerHead Head, ProposalsBody Body);
}
