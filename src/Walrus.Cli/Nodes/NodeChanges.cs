using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;

using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary>The commands that change a registered storage node, signed by the account that registered it.</summary>
internal static class NodeChanges
{
    public static Command CreateSetUrl(CommandConsole console)
    {
        Option<string> id = NodeOptions.Id(), url = NodeOptions.PublicUrl();
        return new Command("set-url", "Changes the URL at which a storage node is reached.") { id, url }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                LedgerNode node = await session.RequireNodeAsync(parsed.Node(id), cancellationToken);
                NodeProfile profile = node.Profile with { Url = parsed.GetValue(url)!.TrimEnd('/') };
                await session.SubmitAsync([new ChangeNodeProfile(node.Id, profile)], cancellationToken);
                return new Report(
                    output => new FieldReport().Add("name", profile.Name).Add("url", profile.Url).WriteText(output),
                    json => new FieldReport().Add("nodeId", node.Id.ToString()).Add("nodeName", profile.Name)
                        .Add("nodeUrl", profile.Url).WriteJson(json));
            });
    }

    public static Command CreateSetVotes(CommandConsole console)
    {
        Argument<string> name = NodeOptions.NodeArgument();
        Option<string> keys = NodeOperator.KeysOption(), id = NodeOptions.Id(), wallet = AccountKey.Option();
        (name.Arity, id.Required) = (ArgumentArity.ZeroOrOne, false);
        id.Description = "Instead of NODE: the node with this id, signed by --wallet.";
        VoteOptions votes = new();
        Command command = new("set-votes", "Changes what a storage node votes for: prices, and the capacity that it offers.")
        {
            name, keys, id, wallet,
        };
        votes.AddTo(command, required: true);
        command.Validators.Add(result =>
        {
            if (result.GetResult(name)?.Tokens.Count > 0 == result.GetResult(id) is not null)
                result.AddError($"Name the node, or use {id.Name}, but not both.");
        });
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NodeVotes Change(NodeVotes old) => votes.Change(parsed, old);
            if (parsed.GetValue(name) is { } given)
            {
                NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
                RegisteredNodeBody node = NodeOperator.Require(await owner.ReadMarketAsync(cancellationToken), given);
                return await SetVotesAsync(owner.Require(node), node.Id, Change, cancellationToken);
            }

            using Ed25519Account account = AccountKey.Load(parsed, wallet);
            return await SetVotesAsync(new AccountSession(gateway, account), parsed.Node(id), Change, cancellationToken);
        });
    }

    /// <summary>
    /// Changes a node's votes and updates the prices. Without the update, the votes would not take effect until the next epoch.
    /// </summary>
    private static async Task<IReport> SetVotesAsync(
        AccountSession session, ObjectId id, Func<NodeVotes, NodeVotes> change, CancellationToken cancellationToken)
    {
        LedgerNode node = await session.RequireNodeAsync(id, cancellationToken);
        NodeVotes changed = change(node.Votes);
        await session.SubmitAsync([new SetNodeVotes(node.Id, changed), new UpdatePrices()], cancellationToken);
        return ToReport(node, changed);
    }

    private static Report ToReport(LedgerNode node, NodeVotes votes) => new(
        output => new FieldReport()
            .Add("name", node.Profile.Name)
            .Add("storage price", $"{HumanText.Wal(votes.StoragePrice)} per MiB of encoded size and epoch")
            .Add("write price", $"{HumanText.Wal(votes.WritePrice)} per MiB of encoded size")
            .Add("read price", $"{HumanText.Wal(votes.ReadPrice)} per MiB")
            .Add("capacity", HumanText.Size(votes.NodeCapacity))
            .WriteText(output),
        json => new FieldReport()
            .Add("nodeId", node.Id.ToString())
            .Add("storagePrice", (long)votes.StoragePrice)
            .Add("writePrice", (long)votes.WritePrice)
            .Add("readPrice", (long)votes.ReadPrice)
            .Add("nodeCapacity", (long)votes.NodeCapacity)
            .WriteJson(json));
}
