using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Ledger.Commands;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary>
/// <c>walrus node move</c> and <c>replace</c>. Both keep the node's name, keys, stake and shards, so neither waits for an epoch change. A
/// replacement is the same node with an empty disk, and it recovers its data from the other nodes.
/// </summary>
internal static class NodeAddressCommands
{
    public static Command CreateMove(CommandConsole console)
    {
        Argument<string> name = NodeOptions.NodeArgument(), url = NodeOptions.UrlArgument("Its new URL.");
        Option<string> keys = NodeOperator.KeysOption();
        Command command = new("move", "Tells the network that a storage node has a new address.") { name, url, keys };
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
            Relocation move = await Relocation.CheckAsync(owner, parsed.GetValue(name)!, parsed.GetValue(url), cancellationToken);
            if (move.AtNew == Occupant.None && move.AtOld == Occupant.TheNode)
            {
                throw new CommandFailedException(
                    $"{move.Name} responds at its current URL, but not at {move.Url}.",
                    "Nothing was changed. Make it listen there first, or stop it.");
            }

            return await move.ApplyAsync(
            [
                $"{move.Name} is now at {move.Url}. The network uses this URL within seconds, and no shards move.",
                move.AtNew == Occupant.None ? $"It does not respond there yet. {owner.DescribeStart(move.Name, move.Url)}"
                    : "If its server has a --public-url, change that too: a start writes it to the ledger.",
            ], cancellationToken);
        });
    }

    public static Command CreateReplace(CommandConsole console)
    {
        Argument<string> name = NodeOptions.NodeArgument();
        Argument<string> url = NodeOptions.UrlArgument("URL of the new machine; the old one if not given.");
        Option<string> keys = NodeOperator.KeysOption(), capacity = NodeOptions.Capacity("that of the dead node");
        url.Arity = ArgumentArity.ZeroOrOne;
        Command command = new("replace", "Replaces a dead storage node with a new machine.") { name, url, keys, capacity };
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
            Relocation move = await Relocation.CheckAsync(owner, parsed.GetValue(name)!, parsed.GetValue(url), cancellationToken);
            if (move.AtOld == Occupant.TheNode && !NodeOptions.IsSameAddress(move.Node.Profile.Url, move.Url))
            {
                throw new CommandFailedException(
                    $"{move.Name} still responds at {move.Node.Profile.Url}, and two machines must not run as one node.",
                    "Nothing was changed. Stop it first. Or keep full redundancy: add the new machine, then retire this node.");
            }

            if (parsed.Size(capacity) is { } bytes)
                await SetCapacityAsync(move.Account, move.Node.Id, bytes, cancellationToken);
            return await move.ApplyAsync(
            [
                $"{move.Name} is now at {move.Url}. It keeps its stake and its shards.",
                move.AtNew == Occupant.None ? owner.DescribeStart(move.Name, move.Url) : "It is running there.",
                "It rebuilds its data from the other nodes as soon as it runs; `walrus status` shows the repairs that are left.",
            ], cancellationToken);
        });
    }

    public static async Task SetCapacityAsync(AccountSession account, ObjectId id, ulong bytes, CancellationToken cancellationToken)
    {
        LedgerNode node = await account.RequireNodeAsync(id, cancellationToken);
        await account.SubmitAsync([new SetNodeVotes(id, node.Votes with { NodeCapacity = bytes })], cancellationToken);
    }

    /// <summary>A node that is getting a new URL, with the results of probing the old and the new URL.</summary>
    private sealed record Relocation(
        NodeOperator Owner, AccountSession Account, LedgerNode Node, string Url, Occupant AtOld, Occupant AtNew)
    {
        public string Name => Node.Profile.Name;

        public static async Task<Relocation> CheckAsync(NodeOperator owner, string name, string? url, CancellationToken cancellationToken)
        {
            ShardMarket market = await owner.ReadMarketAsync(cancellationToken);
            RegisteredNodeBody known = NodeOperator.Require(market, name);
            AccountSession account = owner.Require(known);
            url = (url ?? known.Url).TrimEnd('/');
            IEnumerable<RegisteredNodeBody> others = market.Nodes.Where(other => other != known && !other.IsRetired);
            if (others.FirstOrDefault(other => NodeOptions.IsSameAddress(other.Url, url)) is { } taken)
                throw new CommandFailedException($"{taken.Name} is registered at {url}.", "Nothing was changed. Choose another URL.");

            LedgerNode node = await account.RequireNodeAsync(known.Id, cancellationToken);
            BlsPublicKey key = owner.RequireProtocolKey(known.Name);
            Occupant[] occupants = await Task.WhenAll(new[] { known.Url, url }.Select(
                address => owner.ProbeAsync(address, known.Name, key, node.Profile.NetworkKey, cancellationToken)));
            return occupants[1] == Occupant.AnotherNode
                ? throw new CommandFailedException(
                    $"Another node responds at {url}.", $"Nothing was changed. {owner.DescribeStart(known.Name, url)}")
                : new Relocation(owner, account, node, url, occupants[0], occupants[1]);
        }

        public async Task<IReport> ApplyAsync(string[] lines, CancellationToken cancellationToken)
        {
            if (Url != Node.Profile.Url)
                await Account.SubmitAsync([new ChangeNodeProfile(Node.Id, Node.Profile with { Url = Url })], cancellationToken);
            ShardMarket market = await Owner.ReadMarketAsync(cancellationToken);
            return NodeReports.Of(market, NodeOperator.Require(market, Name), lines);
        }
    }
}

/// <summary>The result of a command that adds, moves, replaces or retires a node.</summary>
internal static class NodeReports
{
    public static Report Of(ShardMarket market, RegisteredNodeBody node, string[] lines) => new(
        output => Array.ForEach(lines, line => output.WriteLine(line.Visible())),
        json =>
        {
            json.WriteStartObject();
            new FieldReport().Add("nodeId", node.Id.ToString()).Add("nodeName", node.Name).Add("nodeUrl", node.Url)
                .Add("shards", (long)node.Shards).Add("plannedShards", (long)market.Forecast().GetValueOrDefault(node.Id))
                .Add("effectiveEpoch", (long)market.Body.EffectiveEpoch).Add("effectiveInSeconds", (long)(market.Body.EffectiveInMs / 1000))
                .WriteFields(json);
            json.WriteBoolean("retired", node.IsRetired);
            json.WriteEndObject();
        });
}
