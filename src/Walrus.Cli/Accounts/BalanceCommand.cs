using System.CommandLine;
using System.Net;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;

namespace Walrus.Cli.Accounts;

/// <summary><c>walrus balance</c>: shows the account's address, WAL balance and next nonce.</summary>
internal static class BalanceCommand
{
    public static Command Create(CommandConsole console) =>
        new Command("balance", "Shows the address and the WAL of the account.").Signs(console, async (session, _, cancellationToken) =>
        {
            string address = session.Account.Address.ToString();
            (ulong frost, ulong nonce) = await ReadAsync(session, cancellationToken);
            return new Report(
                output => new FieldReport().Add("address", address).Add("balance", HumanText.Wal(frost)).Add("nonce", $"{nonce}")
                    .WriteText(output),
                json => new FieldReport().Add("address", address).Add("balance", (long)frost).Add("nonce", (long)nonce).WriteJson(json));
        });

    private static async Task<(ulong Balance, ulong Nonce)> ReadAsync(AccountSession session, CancellationToken cancellationToken)
    {
        try
        {
            LedgerAccount account =
                await session.Gateway.Ledger.GetAccountAsync(session.Account.Address, limit: 1, cancellation: cancellationToken);
            return (account.Balance, account.Nonce);
        }
        catch (LedgerApiException ex) when (ex.Code == HttpStatusCode.NotFound)
        {
            // An account does not exist on the ledger until it first receives WAL.
            return (0, 0);
        }
    }
}
