using System.Net;
using Walrus.Cli.Network;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Accounts;

/// <summary>Requests test WAL from a development network's faucet.</summary>
internal static class Faucet
{
    /// <summary>Gets WAL for an account.</summary>
    /// <exception cref="CommandFailedException">The network has no faucet.</exception>
    public static async Task GiveWalAsync(this Gateway gateway, Address account, ulong frost, CancellationToken cancellationToken)
    {
        try
        {
            await new FaucetClient(gateway.Http).GetWalAsync(account, frost, cancellationToken);
        }
        catch (LedgerApiException ex) when (ex.Code is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            throw new CommandFailedException(
                "The gateway has no faucet: that needs a development network on this machine.",
                $"An account that has WAL can send it: walrus send-wal --to {account} --amount WAL");
        }
    }
}
