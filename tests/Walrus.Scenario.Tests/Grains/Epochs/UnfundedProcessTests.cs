using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.Placement;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Epochs;

public sealed class UnfundedProcessTests
{
    [Fact]
    public async Task Epoch_ends_even_if_its_grain_activates_in_a_process_without_WAL()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 12, Silos = 2 });
        IServiceProvider poor = network.Services(1);
        Address account = poor.GetRequiredService<ProcessAccount>().Account.Address;
        ulong balance = network.Ledger.Read(machine => machine.FindAccount(account)!.Balance);
        await network.Nodes[1].SubmitAsync(new TransferWal(network.Holder.Address, balance));
        RequestContext.Set(IPlacementDirector.PlacementHintKey, poor.GetRequiredService<ILocalSiloDetails>().SiloAddress);
        await poor.GetRequiredService<IGrainFactory>().GetGrain<IEpochGrain>(2).WakeAsync();
        RequestContext.Clear();

        await network.Clock.AdvanceEpochsAsync(2, TestContext.Current.CancellationToken);
        Assert.Equal(3u, network.Clock.Read().Epoch.Value);
    }
}
