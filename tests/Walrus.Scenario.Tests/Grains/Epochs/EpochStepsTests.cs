using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Epochs;

/// <summary>Verifies that each step of an epoch happens exactly once, despite racing drivers and lost silos.</summary>
public sealed class EpochStepsTests
{
    private static readonly TimeSpan Half = TimeSpan.FromMinutes(30);

    [Fact]
    public Task No_epoch_step_is_skipped_when_the_second_silo_is_killed() =>
        No_epoch_step_is_skipped_when_a_silo_is_killed_in_any_phase(victim: 1);

    [Theory]
    [Suite(Suite.Epochs)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task No_epoch_step_is_skipped_when_a_silo_is_killed_in_any_phase(int victim)
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 4, Seed = (ulong)(60 + victim) });
        StoredBlob stored = await network.Client.StoreAsync(Content.Of(victim, 9_000), epochs: 20);

        // Kill the silo while the epoch is open. Voting must still end.
        await network.KillSiloAsync(victim);
        await network.Clock.AdvanceAsync(Half + TimeSpan.FromSeconds(1));
        Assert.Equal(EpochPhaseKind.NextSelected, Phase(network));
        await network.RestartSiloAsync(victim);

        // Kill the silo between the committee selection and the epoch change.
        await network.KillSiloAsync(victim);
        await network.Clock.AdvanceEpochsAsync(1);
        await network.RestartSiloAsync(victim);

        // Kill the silo during the epoch change.
        Task change = network.Clock.AdvanceEpochsAsync(1);
        await network.KillSiloAsync(victim);
        await change;
        await network.RestartSiloAsync(victim);

        await network.Clock.AdvanceEpochsAsync(2);
        Assert.Equal(new Epoch(5), network.Clock.Read().Epoch);
        Assert.Equal(Content.Of(victim, 9_000), await network.Client.ReadAsync(stored.BlobId));
        await AssertOneOfEachStepAsync(network, 5);
    }

    [Fact]
    public async Task Each_epoch_step_is_applied_once_when_drivers_race()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 64 });
        for (uint epoch = 1; epoch <= 3; epoch++)
        {
            Task moved = network.Clock.AdvanceEpochsAsync(1);
            while (!moved.IsCompleted)
            {
                await Task.WhenAll(
                    network.Cluster.Client.GetGrain<IEpochGrain>(epoch).WakeAsync(),
                    TryAsync(network, new VotingEnd()),
                    TryAsync(network, new VotingEnd()),
                    TryAsync(network, new InitiateEpochChange()));
            }

            await moved;
        }

        await AssertOneOfEachStepAsync(network, 4);
    }

    [Fact]
    public async Task Waking_the_grain_of_a_past_or_future_epoch_does_nothing()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 65 });
        await network.Clock.AdvanceEpochsAsync(1);
        Assert.Equal(EpochStage.Over, (await network.Cluster.Client.GetGrain<IEpochGrain>(1).WakeAsync()).Stage);
        Assert.Equal(EpochStage.Open, (await network.Cluster.Client.GetGrain<IEpochGrain>(2).WakeAsync()).Stage);
        Assert.Equal(EpochStage.Future, (await network.Cluster.Client.GetGrain<IEpochGrain>(3).WakeAsync()).Stage);
        Assert.Equal(new Epoch(2), network.Clock.Read().Epoch);
    }

    private static EpochPhaseKind Phase(WalrusNetwork network) => network.Ledger.Read(static machine => machine.EpochStatus.Phase.Kind);

    /// <summary>Submits a step from another account. The ledger accepts it if it is due, and rejects it otherwise.</summary>
    private static async Task TryAsync(WalrusNetwork network, Command step)
    {
        try
        {
            await network.Holder.SubmitAsync(step);
        }
        catch (LedgerRefusedException exception)
        {
            Assert.Contains(exception.Reason, (string[])["EWrongEpochState", "ENextCommitteeIsEmpty"]);
        }
    }

    private static async Task AssertOneOfEachStepAsync(WalrusNetwork network, uint epoch)
    {
        List<EventBody> events = await JournalEvents.ReadAsync(network);
        Assert.Equal(Numbers(2, epoch), events.OfType<EpochParametersSelected>().Select(static selected => selected.NextEpoch.Value));
        Assert.Equal(Numbers(2, epoch), events.OfType<EpochChangeStart>().Select(static start => start.Epoch.Value));
        Assert.Equal(Numbers(1, epoch), events.OfType<EpochChangeDone>().Select(static done => done.Epoch.Value));
        Assert.Empty(events.OfType<EpochSyncOverdue>());
        Assert.All(events.OfType<ShardsReceived>().GroupBy(static item => (item.Epoch, item.Shards[0])), static received =>
            Assert.Single(received));
    }

    private static IEnumerable<uint> Numbers(uint first, uint last) =>
        Enumerable.Range((int)first, (int)(last - first + 1)).Select(static number => (uint)number);
}
