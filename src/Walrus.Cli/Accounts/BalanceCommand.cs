using System.CommandLine;
using System.Net;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;

namespace Walrus.Cli.Accounts;

/// <summary><c>walrus balance</c>: shows the account's address and WAL balance.</summary>
internal static class BalanceCommand
{
    public static Command Create(CommandConsole console) =>
        new Command("balance", "Shows the address and the WAL of the account.").Signs(console, async (session, _, cancellationToken) =>
        {
            string address = session.Account.Address.ToString();
            ulong frost = await FindBalanceAsync(session, cancellationToken);
            return new Report(
                output => new FieldReport().Add("address", address).Add("balance", HumanText.Wal(frost)).WriteText(output),
                json => new FieldReport().Add("address", address).Add("balance", (long)frost).WriteJson(json));
        });

    private static async Task<ulong> FindBalanceAsync(AccountSession session, CancellationToken cancellationToken)
    {
        try
        {
            return (await session.Gateway.Ledger.GetAccountAsync(
                session.Account.Address, limit: 1, cancellation: cancellationToken)).Balance;
        }
        catch (LedgerApiException ex) when (ex.Code == HttpStatusCode.NotFound)
        {
            // An account does not exist on the ledger until it first receives WAL.
            return 0;
        }
    }
}
