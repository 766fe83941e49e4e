using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Subsidies;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Epochs;

/// <summary>Verifies that subsidies are paid in every epoch (control plane 2.9).</summary>
public sealed class SubsidyTests
{
    private const ulong Seed = 68;

    [Fact]
    public async Task Subsidies_are_paid_once_per_epoch_until_the_pool_runs_out()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = Seed });
        // There is nothing to pay yet.
        await network.Clock.AdvanceEpochsAsync(1);
        await SetRatesAsync(network, new SubsidyRates(UsageBp: 0, Base: 100, PerShard: 0));
        await network.Holder.SubmitAsync(new FundSubsidyPool(2500));
        await network.Clock.AdvanceEpochsAsync(3);

        Assert.Equal(new Epoch(5), network.Clock.Read().Epoch);
        Assert.Equal(
            [new SubsidiesProcessed(new Epoch(2), 1000, 0), new SubsidiesProcessed(new Epoch(3), 1000, 0)],
            (await JournalEvents.ReadAsync(network)).OfType<SubsidiesProcessed>());
        Assert.Equal(500ul, network.Ledger.Read(static machine => machine.Subsidies.Pool));
    }

    internal static async Task SetRatesAsync(WalrusNetwork network, SubsidyRates rates)
    {
        Ed25519Account foundation = network.Keys.Account(NetworkFounder.TreasuryAccount);
        ObjectId capability = network.Ledger.Read((LedgerMachine machine) => machine.OwnedObjects(foundation.Address)
            .Single(id => machine.FindObject(id) is Capability { Role: CapabilityRole.SubsidyAdmin }));
        await network.Services(0).GetRequiredService<AccountSubmitters>().For(foundation)
            .SubmitAsync(new TransactionBuilder().Add(new SetSubsidyRates(capability, rates)));
    }
}
