using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Accounts;

public sealed class UnknownSendersTests
{
    private const int Attempts = 50;

    [Fact]
    public async Task A_key_without_an_account_causes_few_blocks_and_can_send_as_soon_as_it_is_funded()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Silos = 2 });
        using var stranger = Ed25519Account.FromSeed([.. Enumerable.Repeat((byte)7, 32)]);
        LedgerClient ledger = new(network.Gateway);
        TransactionBuilder burn = new TransactionBuilder().Add(new BurnWal(1));
        SignedTransaction signed =
            stranger.Sign(network.Ledger.Read(machine => burn.Build(machine.Network, stranger.Address, nonce: 0, machine.Epoch.Plus(1))));
        long before = network.Ledger.Position;

        for (int attempt = 0; attempt < Attempts; attempt++)
        {
            LedgerApiException overHttp = await Assert.ThrowsAsync<LedgerApiException>(() => ledger.SubmitAsync(signed));
            LedgerRefusedException own =
                await Assert.ThrowsAsync<LedgerRefusedException>(() => network.SubmitterOf(stranger).SubmitAsync(burn));
            Assert.Equal((Reason.EInsufficientBalance, Reason.EInsufficientBalance), (overHttp.Reason, own.Reason));
        }

        // One refusal in two seconds may take a block.
        Assert.InRange(network.Ledger.Position - before, 0, Attempts / 2);
        AccountSubmitters otherSilo = network.Services(1).GetRequiredService<AccountSubmitters>();
        await otherSilo.For(network.Keys.Account(NetworkFounder.TreasuryAccount))
            .SubmitAsync(new TransactionBuilder().Add(new TransferWal(stranger.Address, 10)));
        Assert.Null((await ledger.SubmitAsync(signed)).Status.AbortReason);
    }
}
