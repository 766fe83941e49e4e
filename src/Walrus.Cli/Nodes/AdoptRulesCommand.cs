using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary>
/// <c>walrus node adopt-rules</c>: votes to enable every feature that new networks have by default. The first operator to run it creates
/// the proposals, and the others vote for them.
/// </summary>
internal static class AdoptRulesCommand
{
    private sealed record Tally(Feature Feature, ObjectId Proposal, int ShardsInFavor, int Shards);

    public static Command Create(CommandConsole console)
    {
        Option<string> keys = NodeOperator.KeysOption();
        Command command = new("adopt-rules", "Votes with all your nodes for the ledger rules of this release.") { keys };
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
            ShardMarket market = await owner.ReadMarketAsync(cancellationToken);
            List<Tally> tallies = [];
            MissingRuleBody[] rules = ListAdoptable(market.Body, console);
            RegisteredNodeBody[] own = rules is [] ? [] : SetParameterCommand.RequireVoters(owner, market);
            Queue<RegisteredNodeBody> proposers = new(ListProposers(own, await gateway.Ledger.GetProposalsAsync(cancellationToken)));
            foreach (MissingRuleBody missing in LimitProposals(rules, proposers.Count, console))
                tallies.Add(await VoteAsync(owner, market, missing, proposers, cancellationToken));
            return (IReport)new Report(output => WriteText(output, tallies, isComplete: rules is []), json => WriteJson(json, tallies));
        });
    }

    /// <summary>
    /// Lists the rules that the network can adopt now: those that are not yet active and that every committee member supports. A member
    /// that has not upgraded blocks only the rules that its release lacks.
    /// </summary>
    /// <exception cref="CommandFailedException">Rules are missing, but none can be adopted until a member upgrades.</exception>
    private static MissingRuleBody[] ListAdoptable(StakingBody network, CommandConsole console)
    {
        GovernedChange.Activate[] changes =
        [
            .. from feature in Features.NewRules
               where feature != Feature.KeptShards || network.IsOpenNetwork == true || network.FindMissing(feature.ToString()) is not null
               select new GovernedChange.Activate(feature),
        ];

        // Vote on GradualExpiry last. It takes effect as soon as it has enough votes, and may let an overdue epoch end. The end of the
        // epoch would close the other proposals.
        MissingRuleBody[] adoptable =
        [
            .. changes.Where(change => !IsWaiting(change))
                .OrderBy(static change => change.Feature == Feature.GradualExpiry)
                .Select(change => network.FindMissing(change.Feature.ToString()))
                .OfType<MissingRuleBody>(),
        ];
        if (changes.FirstOrDefault(IsWaiting) is not { } waiting)
            return adoptable;
        if (adoptable is [])
            SetParameterCommand.RequireAgreement(network, waiting);
        console.Error.WriteLine($"Adopting the remaining rules {SetParameterCommand.ExplainLagging(network, waiting)}");
        return adoptable;

        bool IsWaiting(GovernedChange.Activate change) => SetParameterCommand.ExplainLagging(network, change) is not null;
    }

    /// <summary>Lists each node once for every proposal that it may still open.</summary>
    private static IEnumerable<RegisteredNodeBody> ListProposers(RegisteredNodeBody[] own, ProposalsBody open) => own.SelectMany(
        node => Enumerable.Repeat(node, ProposalRules.MaxOpenPerNode - open.Proposals.Count(proposal => proposal.Proposer == node.Id)));

    /// <summary>
    /// Leaves out the newest rules if the operator's nodes may not open that many proposals. GradualExpiry stays, because an epoch may be
    /// waiting for it.
    /// </summary>
    private static IEnumerable<MissingRuleBody> LimitProposals(MissingRuleBody[] rules, int limit, CommandConsole console)
    {
        MissingRuleBody[] later =
        [
            .. rules.Where(static rule => rule.Proposal is null)
                .OrderByDescending(static rule => rule.Feature == nameof(Feature.GradualExpiry))
                .Skip(limit),
        ];
        if (later is not [])
        {
            console.Error.WriteLine(
                $"A node may open {ProposalRules.MaxOpenPerNode} proposals at a time. Run this command again in the next epoch, for "
                + $"{string.Join(", ", later.Select(static rule => rule.Feature))}.");
        }

        return rules.Except(later);
    }

    private static async Task<Tally> VoteAsync(
        NodeOperator owner, ShardMarket market, MissingRuleBody rule, Queue<RegisteredNodeBody> proposers,
        CancellationToken cancellationToken)
    {
        RegisteredNodeBody[] own = SetParameterCommand.RequireVoters(owner, market);
        GovernedChange.Activate change = new(Enum.Parse<Feature>(rule.Feature));
        ObjectId proposal = rule.Proposal
            ?? await SetParameterCommand.OpenProposalAsync(owner, proposers.Dequeue(), change, cancellationToken);
        RegisteredNodeBody[] voters = [.. own.Where(node => !rule.Voters.Contains(node.Id))];
        int inFavor = rule.ShardsInFavor;
        foreach (RegisteredNodeBody voter in voters)
        {
            await SetParameterCommand.VoteAsync(owner, [voter], proposal, support: true, cancellationToken);
            inFavor += voter.Shards;
            bool mayHaveBegun = change.Feature == Feature.GradualExpiry && ShardWeights.IsQuorum(inFavor, market.Body.Shards);
            if (mayHaveBegun && (await owner.ReadMarketAsync(cancellationToken)).Body.FindMissing(rule.Feature) is null)
                break;
        }

        return new Tally(change.Feature, proposal, inFavor, market.Body.Shards);
    }

    private static void WriteText(TextWriter output, List<Tally> tallies, bool isComplete)
    {
        if (tallies.Count == 0)
        {
            output.WriteLine(isComplete ? "The network has adopted these rules already." : "No rule could be proposed in this epoch.");
            return;
        }

        foreach (Tally tally in tallies)
            output.WriteLine($"{tally.Feature}: {tally.ShardsInFavor} of {tally.Shards} shards are in favor of proposal {tally.Proposal}.");
        output.WriteLine(tallies.TrueForAll(static tally => ShardWeights.IsQuorum(tally.ShardsInFavor, tally.Shards))
            ? "That is enough. The votes are counted when this epoch ends, and the rules apply after the time lock, by default one epoch."
            : "More than two thirds are needed. Ask the other operators to run this command before this epoch ends.");
        if (tallies.Exists(static tally => tally.Feature == Feature.GradualExpiry))
            output.WriteLine($"{Feature.GradualExpiry} has no time lock, and applies as soon as it has enough votes.");
    }

    private static void WriteJson(Utf8JsonWriter json, List<Tally> tallies)
    {
        json.WriteStartArray();
        foreach (Tally tally in tallies)
        {
            new FieldReport()
                .Add("feature", tally.Feature.ToString())
                .Add("proposal", tally.Proposal.ToString())
                .Add("shardsInFavor", tally.ShardsInFavor)
                .Add("shards", tally.Shards)
                .WriteJson(json);
        }

        json.WriteEndArray();
    }
}
