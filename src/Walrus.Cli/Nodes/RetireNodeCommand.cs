using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary><c>walrus node retire</c>: closes a node to new stakes. Given a name, it also withdraws the operator's stakes.</summary>
internal static class RetireNodeCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> name = NodeOptions.NodeArgument();
        Option<string> keys = NodeOperator.KeysOption(), id = NodeOptions.Id(), wallet = AccountKey.Option(), yes = SharedOptions.Yes();
        (name.Arity, id.Required) = (ArgumentArity.ZeroOrOne, false);
        id.Description = "Instead of NODE: only stop new stakes with this node, signed by --wallet. Its stakes stay.";
        Command command = new("retire", "Retires a storage node for good, and withdraws its stake so that its shards move to the others.")
        {
            name, keys, yes, id, wallet,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(name)?.Tokens.Count > 0 == result.GetResult(id) is not null)
                result.AddError($"Name the node, or use {id.Name}, but not both.");
        });
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            bool Agrees(string question) => parsed.Has(yes) || console.Ask(question);
            if (parsed.GetValue(name) is { } node)
            {
                NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
                return await RetireAsync(owner, node, Agrees, console.Error, cancellationToken);
            }

            using Ed25519Account account = AccountKey.Load(parsed, wallet);
            return await CloseAsync(new AccountSession(gateway, account), parsed.Node(id), Agrees, cancellationToken);
        });
    }

    private static async Task<IReport> CloseAsync(
        AccountSession session, ObjectId id, Func<string, bool> agrees, CancellationToken cancellationToken)
    {
        LedgerNode node = await session.RequireNodeAsync(id, cancellationToken);
        bool agreed = agrees($"Retire {node.Profile.Name} permanently?");
        if (agreed)
            await session.SubmitAsync([new RetireNode(node.Id)], cancellationToken);
        return new Report(
            output => output.WriteLine(agreed ? $"retired  {node.Profile.Name.Visible()}" : $"kept     {node.Profile.Name.Visible()}"),
            json =>
            {
                json.WriteStartObject();
                json.WriteString("nodeId", node.Id.ToString());
                json.WriteBoolean("retired", agreed);
                json.WriteEndObject();
            });
    }

    private static async Task<IReport> RetireAsync(
        NodeOperator owner, string name, Func<string, bool> agrees, TextWriter warnings, CancellationToken cancellationToken)
    {
        ShardMarket market = await owner.ReadMarketAsync(cancellationToken);
        RegisteredNodeBody node = NodeOperator.Require(market, name);
        AccountSession account = owner.Require(node);
        if (CheckRemaining(market, node) is { } risk)
            await warnings.WriteLineAsync($"Warning: {risk.Visible()}", CancellationToken.None);
        if (!agrees($"Retire {node.Name} permanently?"))
            return NodeReports.Of(market, node, [$"Kept {node.Name}."]);

        await owner.ReadSettledMarketAsync(cancellationToken);
        if (!node.IsRetired)
            await account.SubmitAsync([new RetireNode(node.Id)], cancellationToken);
        StakeMoves moves = await StakeMoves.ReadAsync(owner, [node], cancellationToken);
        await moves.ReduceAsync(node.Id, ulong.MaxValue, cancellationToken);

        market = await owner.ReadMarketAsync(cancellationToken);
        node = NodeOperator.Require(market, name);
        string next = market.Forecast().GetValueOrDefault(node.Id) is > 0 and var kept
            ? $"It keeps {HumanText.Count(kept, "shard")} until other accounts withdraw their {HumanText.Wal(node.Stake)}. Keep it running."
            : $"The other nodes take over its shards {market.When}. Keep it running until `walrus status` no longer lists it.";
        return NodeReports.Of(market, node, [$"Retired {node.Name}, and withdrew its stake.", next, MoveEstimate.Describe(market)]);
    }

    /// <summary>
    /// Throws if the other nodes cannot take over the node's shards, and returns a warning if they could not then tolerate a failure.
    /// </summary>
    private static string? CheckRemaining(ShardMarket market, RegisteredNodeBody node)
    {
        ShardMarket after = new(market.Body with { Nodes = [.. market.Nodes.Where(other => other != node)] });
        (Dictionary<ObjectId, int> shards, int all) = (after.Forecast(), market.Body.Shards);
        if (shards.Count == 0)
            throw new CommandFailedException($"{node.Name} is the last node with stake.", "Nothing was changed. Add another node first.");

        RegisteredNodeBody[] members = [.. after.Nodes.Where(other => shards.GetValueOrDefault(other.Id) > 0)];
        IEnumerable<WeightedVote> votes =
            from member in members
            let weight = shards[member.Id]
            select new WeightedVote(WeightedVotes.WholeSystem(member.CapacityBytes, weight, all), weight);
        (ulong capacity, ulong used) = (WeightedVotes.Capacity(votes, all), market.Body.UsedBytes);
        if (capacity < used)
        {
            throw new CommandFailedException(
                $"Without {node.Name} the network holds {HumanText.Size(capacity)}, but {HumanText.Size(used)} are in use.",
                "Nothing was changed. Add another node first.");
        }

        if (shards.Values.Max() <= ShardWeights.MaxFaulty(all))
            return null;
        string risk = $"with the {HumanText.Count(members.Length, "node")} that remain, one failure can stop all writes";
        return market.Body.HasCompactBlobs == true
            ? $"{risk} and lose all compact blobs. Convert each bucket first, with `walrus s3 bucket set BUCKET --encoding full`."
            : $"{risk}.";
    }
}
