using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;

namespace Walrus.Cli.Staking;

/// <summary><c>walrus list-nodes</c>: compares the storage nodes for a holder who wants to stake.</summary>
internal static class ListNodesCommand
{
    public static Command Create(CommandConsole console) =>
        new Command("list-nodes", "Compares the storage nodes by yield, proofs, commission and stake.")
            .Asks(console, static async (gateway, _, cancellationToken) =>
            {
                YieldsBody yields = await gateway.Ledger.GetYieldsAsync(cancellationToken);
                return new Report(output => WriteText(output, yields), json => ApiJson.Write(json, yields));
            });

    private static void WriteText(TextWriter output, YieldsBody yields)
    {
        NodeYieldBody[] nodes = [.. yields.Nodes.Where(static node => node.AcceptsStake)];
        TextTable table = new("NODE", "YEARLY YIELD", "PROOFS", "COMMISSION", "SHARE OF STAKE", "EARNED", "LOST", "THIS EPOCH");
        foreach (NodeYieldBody node in nodes)
        {
            table.Add(
                node.Name.AsChoice(node.Id), node.DescribeYield(), node.DescribeProofs(), node.DescribeCommission(),
                HumanText.Percent(node.StakeShare), HumanText.Wal(node.Earned.Value), HumanText.Wal(node.Lost.Value),
                HumanText.Wal(node.Expected.Value));
        }

        table.WriteTo(output);
        output.WriteLine($"The figures cover up to {yields.RecentEpochs} past epochs. This epoch pays as shown if every shard is proven.");
        foreach (NodeWarningBody warning in nodes.SelectMany(static node => node.Warnings))
            output.WriteLine($"Warning: {warning.Message.Visible()}");
    }
}
