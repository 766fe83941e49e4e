using System.CommandLine;
using System.Globalization;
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
        Option<string[]> nodes = new Option<string[]>("--node-ids", "--node-id")
        {
            Description = "The storage nodes.",
            HelpName = "ID",
            AllowMultipleArgumentsPerToken = true,
            Arity = ArgumentArity.OneOrMore,
            Required = true,
        }.AcceptObjectIds();
        Option<string[]> amounts = new Option<string[]>("--amounts", "--amount")
        {
            Description = "WAL for each of them, in the same order, or one amount for all; 1 if not given.",
            HelpName = "WAL",
            AllowMultipleArgumentsPerToken = true,
        }.Accept(WalOption.IsAmount, WalOption.Form);
        Command command = new("stake", "Stakes WAL with storage nodes, which earns a part of their rewards.") { nodes, amounts };
        command.Validators.Add(result =>
        {
            if (result.GetResult(amounts)?.Tokens.Count is { } count and not 1 && count != result.GetResult(nodes)?.Tokens.Count)
                result.AddError($"Give one amount, or as many {amounts.Name} as {nodes.Name}.");
        });
        return command.Signs(console, async (session, parsed, cancellationToken) =>
        {
            ulong[] frost = [.. (parsed.GetValue(amounts) is { Length: > 0 } given ? given : ["1"]).Select(WalOption.ParseFrost)];
            IEnumerable<StakeWal> stakes =
                parsed.GetValue(nodes)!.Select((node, index) => new StakeWal(ObjectId.Parse(node), frost[frost.Length == 1 ? 0 : index]));
            TransactionEffects effects = await session.SubmitAsync(stakes, cancellationToken);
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

    public static Command CreateList(CommandConsole console)
    {
        Option<string> stakedOnly = Flag.Create("--staked-only", "Only stakes whose withdrawal has not been requested.");
        Option<string> withdrawingOnly = Flag.Create("--withdrawing-only", "Only stakes whose withdrawal has been requested.");
        Command command = new("list-staked-wal", "Lists the stakes of the account.") { stakedOnly, withdrawingOnly };
        command.Validators.Add(result =>
        {
            if (result.GetResult(stakedOnly) is not null && result.GetResult(withdrawingOnly) is not null)
                result.AddError($"Give either {stakedOnly.Name} or {withdrawingOnly.Name}.");
        });
        return command.Signs(console, async (session, parsed, cancellationToken) =>
        {
            List<JsonElement> stakes = [];
            await foreach (LedgerObjectAnswer stake in session.Owned.GetAsync(StakeSelection.StakeType, cancellationToken))
                stakes.Add(stake.Fields);
            if (stakes.Count == 0)
                console.Error.WriteLine($"Note: account {session.Account.Address} has no stakes.");
            stakes.RemoveAll(stake => parsed.Has(Leaves(stake) is "" ? withdrawingOnly : stakedOnly));
            return ToReport(stakes);
        });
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
        if (await ShardMarket.FindAsync(ledger, cancellationToken) is not { } market)
            return [];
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
        return ToReport(stakes);
    }

    private static Report ToReport(List<JsonElement> stakes) => new(
        output =>
        {
            if (stakes.Count == 0)
                return;
            TextTable table = new("STAKE", "AMOUNT", "COUNTS FROM", "LEAVES AT", "NODE ID");
            foreach (JsonElement stake in stakes)
                table.Add(
                    Text(stake, "id"), HumanText.Wal(ulong.Parse(Text(stake, "principal"), CultureInfo.InvariantCulture)),
                    $"epoch {Text(stake, "activationEpoch")}", Leaves(stake), Text(stake, "node"));
            table.WriteTo(output);
        },
        json =>
        {
            json.WriteStartArray();
            foreach (JsonElement stake in stakes)
                stake.WriteTo(json);
            json.WriteEndArray();
        });

    private static string Leaves(JsonElement stake) => Text(stake, "withdrawEpoch") is { Length: > 0 } epoch ? $"epoch {epoch}" : "";

    private static string Text(JsonElement stake, string name) => stake.TryGetProperty(name, out JsonElement value) ? value.ToString() : "";
}
