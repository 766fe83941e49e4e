using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.Placement;
using Walrus.Core.Identifiers;
using Walrus.Grains.Epochs;
using Walrus.Ledger.Challenges;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Scenario.Tests.Runtime.Challenges;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Epochs;

public sealed class ChallengeRoundTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_grain_in_a_process_without_the_chain_opens_the_round_with_the_supplied_preimage()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Silos = 2 });
        await NodeMonitor.StoreAsync(network, 300);
        IServiceProvider founder = network.Services(0);
        IGrainFactory grains = founder.GetRequiredService<IGrainFactory>();
        RequestContext.Set(IPlacementDirector.PlacementHintKey, network.Services(1).GetRequiredService<ILocalSiloDetails>().SiloAddress);
        await grains.GetGrain<IEpochGrain>(2).WakeAsync();
        RequestContext.Clear();
        await network.Clock.AdvanceEpochsAsync(1, Test);

        // The test takes the place of the supplier.
        await founder.GetRequiredService<JobRegistry>().RunnerOf<PreimageSupplier>().StopAsync(Test);
        founder.GetRequiredService<ChallengePace>().OpensHere = true;
        Task advancing = network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("a round is pending", () => network.Ledger.Read(PendingRound.Find) is not null);
        ChallengeChain chain = ChallengeChain.Of(founder.GetRequiredService<ProcessAccount>().Account, network.LedgerGenesis.Name);
        Bytes32 preimage = chain.Preimage(new Epoch(2), round: 0)!.Value;

        Assert.False(await OpenAsync(ChallengeChain.Hash(preimage, times: 1)));
        await Until("the grain has opened the round", () => OpenAsync(preimage));
        await advancing;
        Assert.True(Settlements.Of(network).Last().Applied);
        Assert.All(Settlements.Of(network).Last().Members, static member => Assert.Empty(member.Unproven));

        Task<bool> OpenAsync(Bytes32 element) =>
            grains.GetGrain<IChallengeRounds>(2).OpenRoundAsync(round: 0, element.ToArray(), network.Ledger.Position);
    }
}
