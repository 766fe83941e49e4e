using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

using Command = System.CommandLine.Command;

namespace Walrus.Cli.Staking;

/// <summary>The commands for staking an account's WAL with storage nodes.</summary>
internal static class StakeCommands
{
    public static Command CreateStake(CommandConsole console)
    {
        Option<string[]> nodes = new Option<string[]>("--node-ids", "--node-id", "--node")
        {
            Description = "The storage nodes, by name or id, as `walrus list-nodes` shows them.",
            HelpName = "NODE",
            AllowMultipleArgumentsPerToken = true,
            Arity = ArgumentArity.OneOrMore,
            Required = true,
        }.Accept(NodeNames.IsValid, NodeNames.Form);
        Option<string[]> amounts = new Option<string[]>("--amounts", "--amount")
        {
            Description = "WAL for each of them, in the same order, or one amount for all; 1 if not given.",
            HelpName = "WAL",
            AllowMultipleArgumentsPerToken = true,
        }.Accept(WalOption.IsAmount, WalOption.Form);
        Option<string> yes = SharedOptions.Yes();
        Command command = new("stake", "Stakes WAL with storage nodes, which earns a part of their rewards.") { nodes, amounts, yes };
        command.Validators.Add(result =>
        {
            if (result.GetResult(amounts)?.Tokens.Count is { } count and not 1 && count != result.GetResult(nodes)?.Tokens.Count)
                result.AddError($"Give one amount, or as many {amounts.Name} as {nodes.Name}.");
            // With two nodes, 100,200 is more likely a list than one amount for both.
            else if (result.GetResult(amounts)?.Tokens is [var one] && one.Value.Contains(',') && result.GetResult(nodes)?.Tokens.Count > 1)
                result.AddError($"Separate several {amounts.Name} with spaces, and write one amount for several nodes without commas.");
        });
        return command.Signs(console, async (session, parsed, cancellationToken) =>
        {
            ulong[] frost = [.. (parsed.GetValue(amounts) is { Length: > 0 } given ? given : ["1"]).Select(WalOption.ParseFrost)];
            List<(ObjectId Node, ulong Amount)> stakes = [];
            foreach (string node in parsed.GetValue(nodes)!)
            {
                ObjectId id = await session.Gateway.Ledger.RequireNodeIdAsync(node, cancellationToken);
                stakes.Add((id, frost[frost.Length == 1 ? 0 : stakes.Count]));
            }

            await CheckAsync(session, stakes, console, asks: !parsed.Has(yes), cancellationToken);
            TransactionEffects effects =
                await session.SubmitAsync(stakes.Select(static stake => new StakeWal(stake.Node, stake.Amount)), cancellationToken);
            WalStaked[] staked = [.. effects.Events.Select(static item => item.Body).OfType<WalStaked>()];
            IReport table = await ReportAsync(session.Gateway.Ledger, staked.Select(static stake => stake.ObjectId), cancellationToken);
            string[] gains = await DescribeGainsAsync(session.Gateway.Ledger, staked, cancellationToken);
            return new Report(WriteText, table.WriteJson);

            void WriteText(TextWriter output)
            {
                table.WriteText(output);
                Array.ForEach(gains, output.WriteLine);
            }
        });
    }

    public static Command CreateRequest(CommandConsole console)
    {
        StakeSelection stakes = new(startsWithNode: true);
        Option<string> dryRun = Flag.Create("--dry-run", "Only check the request, and show when the stakes would leave.");
        return stakes.AddTo(new Command("request-withdraw-stake", "Requests the withdrawal of stakes.") { dryRun })
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ObjectId[] ids = await stakes.FindAsync(parsed, session, cancellationToken);
                IEnumerable<RequestWithdrawal> requests = ids.Select(static id => new RequestWithdrawal(id));
                if (parsed.Has(dryRun))
                    DescribeDryRun(await session.SimulateAsync(requests, cancellationToken), console.Error);
                else
                    await session.SubmitAsync(requests, cancellationToken);
                return await ReportAsync(session.Gateway.Ledger, ids, cancellationToken);
            });
    }

    public static Command CreateWithdraw(CommandConsole console)
    {
        StakeSelection stakes = new(startsWithNode: false);
        return stakes.AddTo(new Command("withdraw-stake", "Returns stakes with their rewards to the account."))
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                TransactionEffects effects = await session.SubmitAsync(
                    (await stakes.FindAsync(parsed, session, cancellationToken)).Select(static id => new WithdrawStake(id)),
                    cancellationToken);
                ulong paid = effects.Events.Select(static item => item.Body).OfType<StakeWithdrawn>()
                    .Aggregate(0UL, static (sum, stake) => sum + stake.Payout);
                return new Report(output => output.WriteLine($"Withdrawn: {HumanText.Wal(paid)}"), json =>
                    new FieldReport().Add("withdrawn", (long)paid).WriteJson(json));
            });
    }

    /// <summary>Shows the warnings of the stakes' nodes. At a terminal, those need an answer.</summary>
    private static async Task CheckAsync(
        AccountSession session, List<(ObjectId Node, ulong Amount)> stakes, CommandConsole console, bool asks,
        CancellationToken cancellationToken)
    {
        LedgerClient ledger = session.Gateway.Ledger;
        string[] warnings = await ledger.GetWarningsAsync([.. stakes.Select(static stake => stake.Node)], cancellationToken);
        Array.ForEach(warnings, warning => console.Error.WriteLine($"Warning: {warning}"));
        if (warnings.Length > 0 && asks && console.ReadAnswer is not null && !console.Ask("Stake anyway?"))
            throw new CommandFailedException("Cancelled.", "Nothing was spent. `walrus list-nodes` compares the nodes.");
    }

    private static void DescribeDryRun(TransactionEffects effects, TextWriter output)
    {
        foreach (WithdrawalRequested request in effects.Events.Select(static item => item.Body).OfType<WithdrawalRequested>())
            output.WriteLine($"Dry run: stake {request.ObjectId} would leave at epoch {request.Leaves}.");
    }

    /// <summary>
    /// Describes the shards that the new stakes earn. Shards are assigned in proportion to the total stake, so a small stake earns none.
    /// </summary>
    private static async Task<string[]> DescribeGainsAsync(LedgerClient ledger, WalStaked[] staked, CancellationToken cancellationToken)
    {
        ShardMarket market = await ShardMarket.ReadAsync(ledger, cancellationToken);
        return
        [
            .. from node in market.Nodes
               let added = staked.Where(stake => stake.Node == node.Id).Aggregate(0UL, static (sum, stake) => sum + stake.Amount)
               where added > 0
               select market.DescribeGain(node, added).Visible(),
        ];
    }

    private static async Task<IReport> ReportAsync(LedgerClient ledger, IEnumerable<ObjectId> ids, CancellationToken cancellationToken)
    {
        List<JsonElement> stakes = [];
        foreach (ObjectId id in ids)
            stakes.Add((await ledger.GetObjectAsync(id, cancellationToken)).Fields);
        return await StakeTable.CreateAsync(ledger, stakes, cancellationToken);
    }
}
