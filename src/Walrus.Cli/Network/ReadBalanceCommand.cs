using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Payments;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Network;

/// <summary><c>walrus read-balance</c>: manages the account's payment channel to a gateway, which pays for reads.</summary>
internal static class ReadBalanceCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> amount = WalOption.Create("--amount", "The amount to deposit.");
        amount.Required = true;
        return new Command("read-balance", "Manages the balance from which an account pays a gateway for reads.")
        {
            Subcommand(console, "show", "Shows the balance and the price of reads.", null, static (channel, _, cancellationToken) =>
                ShowAsync(channel, cancellationToken)),
            Subcommand(
                console, "deposit", "Adds WAL to the balance, and opens it if there is none.",
                amount, async (channel, frost, cancellationToken) =>
                {
                    await channel.DepositAsync(frost, cancellationToken);
                    return await ShowAsync(channel, cancellationToken);
                }),
            Subcommand(
                console, "close", "Closes the balance. It can be withdrawn after a whole epoch, in which the gateway settles.",
                null, static async (channel, _, cancellationToken) =>
                {
                    Epoch from = await channel.CloseAsync(cancellationToken);
                    return new Report(
                        output => output.WriteLine($"Closed. It can be withdrawn from epoch {from} on."),
                        new FieldReport().Add("withdrawableFrom", from.Value).WriteJson);
                }),
            Subcommand(
                console, "withdraw", "Returns a closed balance to the account.", null, static async (channel, _, cancellationToken) =>
                {
                    ulong frost = await channel.WithdrawAsync(cancellationToken);
                    return new Report(
                        output => output.WriteLine($"Withdrawn: {HumanText.Wal(frost)}"),
                        new FieldReport().Add("withdrawn", (long)frost).WriteJson);
                }),
        };
    }

    private static Command Subcommand(
        CommandConsole console, string name, string description, Option<string>? amount,
        Func<ReadChannelClient, ulong, CancellationToken, Task<IReport>> work)
    {
        Option<string> wallet = AccountKey.Option();
        Option<string> url = NetworkOptions.Url();
        Command command = new(name, description) { wallet, url };
        if (amount is not null)
            command.Options.Add(amount);
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            using Ed25519Account account = AccountKey.Load(parsed, wallet);
            using Gateway gateway = new(parsed.Gateway(url), console.Network);
            ulong frost = amount is null ? 0 : parsed.Frost(amount) ?? 0;
            console.Write(
                await work(new ReadChannelClient(gateway.Http, account, keepsReserve: true), frost, cancellationToken), parsed.WantsJson());
        }));
        return command;
    }

    private static async Task<IReport> ShowAsync(ReadChannelClient channel, CancellationToken cancellationToken)
    {
        PaymentTerms terms = await channel.GetTermsAsync(cancellationToken);
        return new Report(Describe(terms).WriteText, ToJson(terms).WriteJson);
    }

    private static FieldReport Describe(PaymentTerms terms)
    {
        FieldReport report = new FieldReport()
            .Add("gateway", terms.Gateway.ToString())
            .Add("price", terms.PricePerMib == 0 ? "none: reading is free" : $"{HumanText.Wal(terms.PricePerMib)} per MiB")
            .Add("balance", terms.Channel is { } channel ? HumanText.Wal(channel.Balance) : "none");
        return terms.Channel is not { } open ? report : report
            .Add("paid for", HumanText.Size(open.CoveredBytes))
            .Add("read", HumanText.Size(open.DeliveredBytes))
            .Add("closed", open.WithdrawableFrom is { } from ? $"can be withdrawn from epoch {from} on" : null);
    }

    private static FieldReport ToJson(PaymentTerms terms)
    {
        FieldReport report = new FieldReport().Add("gateway", terms.Gateway.ToString()).Add("readPricePerMib", (long)terms.PricePerMib);
        return terms.Channel is not { } open ? report : report
            .Add("channel", open.Channel.ToString())
            .Add("balance", (long)open.Balance)
            .Add("settledBytes", (long)open.SettledBytes)
            .Add("coveredBytes", (long)open.CoveredBytes)
            .Add("deliveredBytes", (long)open.DeliveredBytes)
            .Add("withdrawableFrom", open.WithdrawableFrom?.Value);
    }
}
