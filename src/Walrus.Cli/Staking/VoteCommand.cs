using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Staking;

/// <summary><c>walrus vote</c>: lists the open proposals, and votes on one with an account's stakes.</summary>
internal static class VoteCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> proposal = new Argument<string>("PROPOSAL")
        {
            Description = "The id of an open proposal. Without it, they are listed.",
            Arity = ArgumentArity.ZeroOrOne,
        }.AcceptObjectId();
        Option<string> inFavor = Flag.Create("--for", "Vote for it."), against = Flag.Create("--against", "Vote against it.");
        Option<string> wallet = AccountKey.Option(), maxFee = NetworkCommand.MaxFeeOption();
        Command command = new("vote", "Lists the open and the last decided proposals, or votes on one with the account's stakes.")
        {
            proposal, inFavor, against, wallet, maxFee,
        };
        command.Validators.Add(result =>
        {
            int sides = new[] { inFavor, against }.Count(side => result.GetResult(side) is not null);
            if (sides != (result.GetResult(proposal)?.Tokens.Count ?? 0))
                result.AddError($"To vote, name a proposal and give either {inFavor.Name} or {against.Name}. A vote is final.");
        });
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            using Ed25519Account? voter = AccountKey.FindIfPresent(parsed, wallet);
            ProposalsBody open = await gateway.Ledger.GetProposalsAsync(voter?.Address, cancellationToken);
            if (parsed.GetValue(proposal) is not { } id)
                return new Report(output => WriteList(output, open), json => ApiJson.Write(json, open));
            ProposalBody chosen = open.Proposals.FirstOrDefault(known => known.Id == ObjectId.Parse(id))
                ?? throw new CommandFailedException(
                    "This proposal is not open. Voting ends with the epoch in which a change was proposed.",
                    "Nothing was spent. `walrus vote` lists the open proposals.");
            using WalrusAccount account = WalrusAccount.Of(AccountKey.Load(parsed, wallet));
            using WalrusClient walrus = new(gateway.Http, new WalrusClientOptions { Account = account, MaxFee = parsed.Frost(maxFee) });
            return await VoteAsync(walrus.Account, gateway.Ledger, chosen, parsed.Has(inFavor), cancellationToken);
        });
    }

    private static async Task<IReport> VoteAsync(
        WalrusAccountClient account, LedgerClient ledger, ProposalBody proposal, bool support, CancellationToken cancellationToken)
    {
        List<StakeBody> stakes = await account.ReadStakesAsync(cancellationToken);
        StakeBody[] voters = await account.VoteWithAsync(stakes, proposal.Id, support, cancellationToken);
        if (voters is [])
        {
            throw stakes.Any(static stake => stake.CanVote)
                ? new CommandFailedException("The account's stakes have voted on this proposal already.", "A vote is final.")
                : new CommandFailedException(
                    "The account has no stake that is active in this epoch.", "`walrus list-staked-wal` shows when its stakes start.");
        }

        ulong principal = voters.Aggregate(0UL, static (sum, stake) => sum + stake.Principal.Value);
        ProposalBody? after = (await ledger.GetProposalsAsync(cancellationToken)).Proposals.FirstOrDefault(open => open.Id == proposal.Id);
        FieldReport fields = new FieldReport().Add("proposal", $"{proposal.Id}").Add("support", support)
            .Add("stakes", [.. voters.Select(static stake => $"{stake.Id}")]).Add("principal", (long)principal);
        return new Report(WriteText, fields.WriteJson);

        void WriteText(TextWriter output)
        {
            string side = support ? "for" : "against";
            output.WriteLine($"Voted {side} with {HumanText.Wal(principal)} in {HumanText.Count(voters.Length, "stake")}.");
            if (after is not null)
                WriteProposal(output, after);
        }
    }

    private static void WriteList(TextWriter output, ProposalsBody open)
    {
        foreach (DecidedProposalBody decided in Enumerable.Reverse(open.Decided ?? []))
        {
            WriteDecided(output, decided);
            output.WriteLine();
        }

        foreach (ProposalBody proposal in open.Proposals)
        {
            WriteProposal(output, proposal);
            output.WriteLine();
        }

        output.WriteLine(open.Proposals is []
            ? $"No proposal is open in epoch {open.Epoch}."
            : $"Vote before epoch {open.Epoch} ends, with `walrus vote PROPOSAL --for` or `--against`. "
                + "A stake that does not vote follows its node.");
    }

    private static void WriteProposal(TextWriter output, ProposalBody proposal)
    {
        output.WriteLine($"Proposed: {proposal.Title}. {proposal.Details}".Visible());
        new FieldReport()
            .Add("  proposal", $"{proposal.Id}")
            .Add("  proposed by", proposal.ProposerName)
            .Add("  shards", DescribeShards(proposal.ShardsFor, proposal.ShardsAgainst, proposal.Shards))
            .Add("  stake", DescribeStake(proposal.StakeFor, proposal.StakeAgainst, proposal.Stake))
            .Add("  so far", proposal.IsPassing ? "passing" : "not passing")
            .WriteText(output);
    }

    private static void WriteDecided(TextWriter output, DecidedProposalBody proposal)
    {
        output.WriteLine($"{proposal.DescribeOutcome()}: {proposal.Title}.".Visible());
        new FieldReport()
            .Add("  proposal", $"{proposal.Id}")
            .Add("  proposed by", $"{proposal.ProposerName}, in epoch {proposal.Epoch}")
            .Add("  shards", DescribeShards(proposal.ShardsFor, proposal.ShardsAgainst, proposal.Shards))
            .Add("  stake", DescribeStake(proposal.StakeFor, proposal.StakeAgainst, proposal.Stake))
            .Add("  you voted", proposal.DescribeOwnVote())
            .WriteText(output);
    }

    private static string DescribeShards(int inFavor, int against, int all) =>
        $"{inFavor} of {all} for, {against} against; it needs over two thirds";

    private static string DescribeStake(Amount inFavor, Amount against, Amount all)
    {
        return $"{ShareOf(inFavor)} for, {ShareOf(against)} against; it needs over half";

        string ShareOf(Amount part) => HumanText.Percent((double)part.Value / Math.Max(all.Value, 1));
    }
}
