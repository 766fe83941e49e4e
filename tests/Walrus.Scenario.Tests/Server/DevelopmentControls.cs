using System.Globalization;
using Walrus.Client.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Helpers that move the clock and change the prices of a development network.</summary>
internal static class DevelopmentControls
{
    /// <summary>Moves the network's clock until this many more epochs have begun.</summary>
    public static async Task AdvanceAsync(HttpClient gateway, uint epochs)
    {
        using StringContent body = new(string.Create(CultureInfo.InvariantCulture, $$"""{"epochs":{{epochs}}}"""));
        using HttpResponseMessage moved = await gateway.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), body);
        Assert.True(moved.IsSuccessStatusCode, await moved.Content.ReadAsStringAsync());
    }

    /// <summary>Makes all nodes vote for a read price in FROST per MiB, and advances to the epoch in which it takes effect.</summary>
    public static async Task SetReadPriceAsync(HttpClient gateway, KeyRing keys, ulong price)
    {
        LedgerClient ledger = new(gateway);
        foreach (LedgerMember member in (await ledger.GetInfoAsync()).Members)
        {
            using Ed25519Account account = keys.Account(member.Name);
            using StringContent body = new($$"""{"address":"{{account.Address}}","amount":1000}""");
            using HttpResponseMessage funded = await gateway.PostAsync(new Uri("/dev/v1/faucet", UriKind.Relative), body);
            Assert.True(funded.IsSuccessStatusCode, await funded.Content.ReadAsStringAsync());
            await new AccountClient(ledger, account)
                .SubmitAsync(new TransactionBuilder().Add(new SetNodeVotes(member.Node, new NodeVotes(100, 2000, price, 1UL << 37))));
        }

        await AdvanceAsync(gateway, epochs: 1);
    }
}
