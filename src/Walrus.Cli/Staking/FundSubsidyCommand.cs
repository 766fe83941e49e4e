using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Staking;

/// <summary><c>walrus fund-subsidy</c>: adds an account's WAL to the rewards of the next epochs.</summary>
internal static class FundSubsidyCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> amount = WalOption.Create("--amount", "The amount for all epochs together. It cannot be taken back.");
        amount.Required = true;
        Option<string> epochs =
            new Option<string>("--epochs") { Description = "The epochs that share it, from this one on; 1 if not given.", HelpName = "N" }
                .Accept(static text => ParseCount(text) > 0, "a whole number above 0");
        return new Command("fund-subsidy", "Gives WAL to the nodes and their stakers, as rewards of the next epochs.") { amount, epochs }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                AddSubsidy subsidy = new(parsed.Frost(amount)!.Value, ParseCount(parsed.GetValue(epochs) ?? "1"));
                LedgerClient ledger = session.Gateway.Ledger;
                uint most = (await ledger.GetInfoAsync(cancellationToken)).MaxEpochsAhead;
                if (subsidy.Epochs > most)
                    throw new CommandFailedException($"A subsidy can cover at most {most} epochs.", "Nothing was spent.");
                bool isEmpty = (await ShardMarket.ReadAsync(ledger, cancellationToken)).Body.UsedBytes.Value == 0;
                uint first = (await session.SubmitAsync([subsidy], cancellationToken)).Event<SubsidyAdded>().Epoch.Value;
                if (isEmpty)
                    console.Error.WriteLine("Note: the network stores nothing. It pays no rewards until it stores a blob.");
                return ToReport(subsidy.Amount, first, first + subsidy.Epochs - 1);
            });
    }

    private static uint ParseCount(string text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint count) ? count : 0;

    private static Report ToReport(ulong frost, uint first, uint last) => new(
        output => output.WriteLine(
            $"Added {HumanText.Wal(frost)} to the rewards of {(first == last ? $"epoch {first}" : $"epochs {first} to {last}")}."),
        new FieldReport().Add("amount", (long)frost).Add("firstEpoch", (long)first).Add("lastEpoch", (long)last).WriteJson);
}
