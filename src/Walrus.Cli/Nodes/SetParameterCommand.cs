using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary>
/// <c>walrus node set-parameter</c>: lets the operator of most of the network propose a parameter change and vote for it.
/// </summary>
internal static class SetParameterCommand
{
    public static Command Create(CommandConsole console)
    {
        string[] names = Enum.GetNames<GovernedParameter>();
        Argument<string> name = new Argument<string>("PARAMETER") { Description = "A governed parameter, such as ChallengeSkewMillis." }
            .Accept(names.Contains, $"one of {string.Join(", ", names)}");
        Argument<string> value = new Argument<string>("VALUE") { Description = "Its new value." }
            .Accept(static text => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _), "a whole number");
        Option<string> keys = NodeOperator.KeysOption();
        Option<string> propose = ProposeOption();
        Command command = new("set-parameter", "Proposes a parameter's value, and votes for it with all your nodes.")
        {
            name, value, keys, propose,
        };
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            GovernedChange.SetParameter change = new(
                Enum.Parse<GovernedParameter>(parsed.GetRequiredValue(name)),
                ulong.Parse(parsed.GetRequiredValue(value), CultureInfo.InvariantCulture));
            GovernedParameterBounds bounds = GovernedParameters.Of(change.Parameter);
            if (change.Value < bounds.Min || change.Value > bounds.Max)
                throw new CommandFailedException($"{change.Parameter} takes {bounds.Min} to {bounds.Max}.", "Nothing was changed.");

            NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
            return await ProposeAsync(owner, change, needsQuorum: !parsed.Has(propose), cancellationToken);
        });
    }

    /// <summary><c>walrus node enable-feature</c>: proposes and votes for a rule change that is built into the software.</summary>
    public static Command CreateEnableFeature(CommandConsole console)
    {
        string[] names = Enum.GetNames<Feature>();
        Argument<string> name = new Argument<string>("FEATURE") { Description = "A feature, such as ShortChallenges." }
            .Accept(names.Contains, $"one of {string.Join(", ", names)}");
        Option<string> keys = NodeOperator.KeysOption(), propose = ProposeOption();
        Command command = new("enable-feature", "Proposes a feature, and votes for it with all your nodes.") { name, keys, propose };
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            GovernedChange.Activate change = new(Enum.Parse<Feature>(parsed.GetRequiredValue(name)));
            NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
            return await ProposeAsync(owner, change, needsQuorum: !parsed.Has(propose), cancellationToken);
        });
    }

    /// <summary><c>walrus node vote</c>: votes on another operator's proposal.</summary>
    public static Command CreateVote(CommandConsole console)
    {
        Argument<string> proposal = new Argument<string>("PROPOSAL") { Description = "The id of a proposal of this epoch." }
            .Accept(static text => ObjectId.TryParse(text, out _), "an object id");
        Option<string> keys = NodeOperator.KeysOption(), against = Flag.Create("--against", "Vote against it.");
        Command command = new("vote", "Votes on a proposal with all your nodes.") { proposal, keys, against };
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
            RegisteredNodeBody[] voters = RequireVoters(owner, await owner.ReadMarketAsync(cancellationToken));
            ObjectId id = ObjectId.Parse(parsed.GetRequiredValue(proposal));
            await VoteAsync(owner, voters, id, support: !parsed.Has(against), cancellationToken);
            return (IReport)new FieldReport().Add("proposal", id.ToString()).Add("shardsVoted", voters.Sum(static node => node.Shards));
        });
    }

    public static RegisteredNodeBody[] RequireVoters(NodeOperator owner, ShardMarket market) =>
        VotersOf(owner, market) is { Length: > 0 } voters
            ? voters
            : throw new CommandFailedException("These keys belong to no node with shards.", "Name your key folder with --keys.");

    /// <summary>
    /// Checks that all members support a change. Otherwise the ledger would abort the proposal as unknown, without naming the outdated
    /// nodes.
    /// </summary>
    public static void RequireAgreement(StakingBody network, GovernedChange change)
    {
        if (change is GovernedChange.SetParameter set && GovernedParameters.RequiredFeature(set.Parameter) is { } feature
            && (network.MissingRules is null || network.FindMissing(feature.ToString()) is not null))
        {
            throw new CommandFailedException(
                $"{set.Parameter} needs the feature {feature}.", "Run `walrus node adopt-rules`, and try again two epochs later.");
        }

        if (ExplainLagging(network, change) is { } reason)
        {
            throw new CommandFailedException(
                $"This change {reason}",
                "Nothing was changed. A node states its release by itself, once every process of its cluster has been upgraded.");
        }
    }

    /// <summary>Returns the end of a sentence that names the outdated members, or null if all members support a change.</summary>
    public static string? ExplainLagging(StakingBody network, GovernedChange change)
    {
        string[]? names = FindLagging(network, change);
        if (names is [])
            return null;
        string lagging = names is null ? "this gateway" : string.Join(", ", names.Order(StringComparer.Ordinal));
        return $"needs release {ReleaseAgreement.RequiredFor(change)} on every member, and still waits for {lagging.Visible()}.";
    }

    public static async Task<ObjectId> OpenProposalAsync(
        NodeOperator owner, RegisteredNodeBody node, GovernedChange change, CancellationToken cancellationToken)
    {
        // The ledger applies a change as early as its time lock allows.
        ProposeChange propose = new(node.Id, change, Earliest: new Epoch(0));
        return (await owner.Require(node).SubmitAsync([propose], cancellationToken)).Event<ChangeProposed>().ProposalId;
    }

    public static async Task VoteAsync(
        NodeOperator owner, RegisteredNodeBody[] voters, ObjectId proposal, bool support, CancellationToken cancellationToken)
    {
        foreach (RegisteredNodeBody node in voters)
            await owner.Require(node).SubmitAsync([new VoteOnChange(node.Id, proposal, support)], cancellationToken);
    }

    private static Option<string> ProposeOption() =>
        Flag.Create("--propose", "Propose it even if your nodes are too few. Others vote with `walrus node vote`.");

    private static RegisteredNodeBody[] VotersOf(NodeOperator owner, ShardMarket market) =>
        [.. market.Nodes.Where(node => node.Shards > 0 && owner.Find(node) is not null)];

    /// <summary>Lists the nodes that do not support a change yet. Returns null if the gateway's own release does not support it.</summary>
    private static string[]? FindLagging(StakingBody network, GovernedChange change)
    {
        if (ReleaseAgreement.IsKnownToFirstRelease(change))
            return [];
        if (change is not GovernedChange.Activate activation || !Features.NewRules.Contains(activation.Feature))
            return network.LaggingNodes;
        if (network.MissingRules is null)
            return null;
        if (network.FindMissing(activation.Feature.ToString()) is { } missing)
            return missing.LaggingNodes;

        // A gateway lists neither the features of later releases nor those that need a separate vote.
        Release required = Release.Introducing(activation.Feature);
        return [.. network.Nodes.Where(node => node.Shards > 0 && Release.Parse(node.Release) < required).Select(static node => node.Name)];
    }

    private static async Task<IReport> ProposeAsync(
        NodeOperator owner, GovernedChange change, bool needsQuorum, CancellationToken cancellationToken)
    {
        ShardMarket market = await owner.ReadMarketAsync(cancellationToken);
        RequireAgreement(market.Body, change);
        RegisteredNodeBody[] voters = needsQuorum ? VotersOf(owner, market) : RequireVoters(owner, market);
        (int shards, int all) = (voters.Sum(static node => node.Shards), market.Body.Shards);
        if (needsQuorum && 3 * shards <= 2 * all)
        {
            throw new CommandFailedException(
                $"A change needs more than two thirds of the shards, but these keys hold {shards} of {all}.",
                "Nothing was changed. Add the account keys of more nodes.");
        }

        ObjectId proposal = await OpenProposalAsync(owner, voters[0], change, cancellationToken);
        await VoteAsync(owner, voters, proposal, support: true, cancellationToken);
        return new FieldReport().Add("proposal", proposal.ToString()).Add("shardsInFavor", shards).Add("shards", all);
    }
}
