using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Objects;

namespace Walrus.Runtime.Replication.History;

/// <summary>The principal with which an account's stakes voted on a proposal, in FROST.</summary>
internal readonly record struct AccountVote(Address Account, ulong For, ulong Against);

/// <summary>A proposal whose votes have been counted.</summary>
/// <param name="Epoch">The epoch in which it was open.</param>
/// <param name="Effect">The epoch in which the change takes effect, or null if it was rejected.</param>
/// <param name="Votes">The accounts whose stakes voted themselves, instead of following their nodes.</param>
internal sealed record DecidedProposal(
    ObjectId Id, ObjectId Proposer, Epoch Epoch, GovernedChange Change, ProposalTally Tally, Epoch? Effect, AccountVote[] Votes)
    : IBcs<DecidedProposal>
{
    // The next block waits while the stakes are looked up, so a proposal with more than the rest of these keeps only its tally.
    private const int StakesPerBlock = 20_000;

    /// <summary>Lists the proposals that the machine's last block has decided.</summary>
    public static DecidedProposal[] ListOfHead(LedgerMachine machine)
    {
        List<DecidedProposal> decided = [];
        int left = StakesPerBlock;
        foreach ((Proposal proposal, ChangeDecided result) in machine.HeadOutcome.Decisions)
        {
            bool fits = proposal.HolderVotes.Count <= left;
            left -= fits ? proposal.HolderVotes.Count : 0;
            AccountVote[] votes = fits ? [.. SumByAccount(machine, proposal)] : [];
            decided.Add(new(proposal.Id, proposal.Proposer, proposal.Epoch, proposal.Change, result.Tally, result.Effect, votes));
        }

        return [.. decided];
    }

    public void Write(BcsWriter writer)
    {
        writer.Value(Id);
        writer.Value(Proposer);
        writer.U32(Epoch.Value);
        writer.Value(Change);
        writer.Value(Tally);
        writer.Option(Effect, static (w, effect) => w.U32(effect.Value));
        writer.Vector(Votes, static (w, vote) =>
        {
            w.Value(vote.Account);
            w.U64(vote.For);
            w.U64(vote.Against);
        });
    }

    public static DecidedProposal Read(ref BcsReader reader) => new(
        reader.Value<ObjectId>(),
        reader.Value<ObjectId>(),
        new Epoch(reader.U32()),
        reader.Value<GovernedChange>(),
        reader.Value<ProposalTally>(),
        reader.Option(static (ref BcsReader r) => new Epoch(r.U32())),
        reader.Vector(static (ref BcsReader r) => new AccountVote(r.Value<Address>(), r.U64(), r.U64())));

    private static Dictionary<Address, AccountVote>.ValueCollection SumByAccount(LedgerMachine machine, Proposal proposal)
    {
        Dictionary<Address, AccountVote> sums = [];
        foreach ((ObjectId id, bool support) in proposal.HolderVotes)
        {
            // A stake that has been withdrawn has lost its vote.
            if (machine.FindObject(id) is not StakedWal { Owner: { } owner } stake)
                continue;
            AccountVote sum = sums.GetValueOrDefault(owner, new AccountVote(owner, For: 0, Against: 0));
            sums[owner] = support ? sum with { For = sum.For + stake.Principal } : sum with { Against = sum.Against + stake.Principal };
        }

        return sums.Values;
    }
}
