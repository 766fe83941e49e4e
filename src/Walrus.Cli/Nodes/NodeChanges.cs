using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;

using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary>The changes that an operator makes to a registered storage node, with the account that registered it.</summary>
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
        Option<string> id = NodeOptions.Id();
        VoteOptions votes = new();
        Command command = new("set-votes", "Changes what a storage node votes for: prices, and the capacity that it offers.") { id };
        votes.AddTo(command, required: true);
        return command.Signs(console, async (session, parsed, cancellationToken) =>
        {
            LedgerNode node = await session.RequireNodeAsync(parsed.Node(id), cancellationToken);
            NodeVotes changed = votes.Change(parsed, node.Votes);
            await session.SubmitAsync([new SetNodeVotes(node.Id, changed)], cancellationToken);
            return ToReport(node, changed);
        });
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
