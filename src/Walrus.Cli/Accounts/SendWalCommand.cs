using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Accounts;

/// <summary><c>walrus send-wal</c>: pays another account.</summary>
internal static class SendWalCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> recipient =
            new Option<string>("--to") { Description = "The recipient's address.", HelpName = "ADDRESS", Required = true }
                .AcceptAddress();
        Option<string> amount = WalOption.Create("--amount", "The amount.");
        amount.Required = true;
        return new Command("send-wal", "Sends WAL to another account.") { recipient, amount }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ulong frost = parsed.Frost(amount)!.Value;
                Address to = await session.RequireRecipientAsync(parsed.GetValue(recipient)!, cancellationToken);
                await session.SubmitAsync([new TransferWal(to, frost)], cancellationToken);
                return new Report(output => output.WriteLine($"Sent: {HumanText.Wal(frost)}"), json =>
                    new FieldReport().Add("amount", (long)frost).WriteJson(json));
            });
    }
}
