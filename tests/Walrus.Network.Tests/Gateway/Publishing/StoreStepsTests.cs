using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Gateway.Publishing;
using Walrus.Grains.Blobs;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Runtime.Contracts;
using Walrus.Testing;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests the steps that the blob grain decides, and stores whose grain cannot decide them.</summary>
[Collection(GatewayCollection.Name)]
public sealed class StoreStepsTests(GatewayFixture fixture)
{
    [Fact, Scenario]
    public async Task A_grain_in_another_silo_decides_each_step_and_the_store_survives_its_loss()
    {
        const int GrainSilo = 3;
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Silos = 4, Seed = 341 });
        byte[] bytes = GatewayFixture.Bytes(341, 1000);
        BlobId blob = new BlobEncoder(new RedStuffParameters(10)).ComputeMetadata(new MemoryBlobSource(bytes)).BlobId;
        TestPublisher dying = new(network, static _ => Task.FromResult<HttpResponseMessage?>(WatchedConnector.Unwritable()));
        Epoch now = network.Clock.Read().Epoch;
        StoreTerms terms = new() { Blob = blob, Account = dying.Account.Address, Epoch = now, Epochs = 5, Key = new("key") };
        Assert.IsType<StoreStep.Register>(await NextAsync(new StoreProgress(), GrainSilo));

        await Assert.ThrowsAsync<InsufficientConfirmationsException>(() => dying.StoreAsync(bytes));
        BlobRegistration paid = Assert.IsType<StoreStep.Upload>(await NextAsync(new StoreProgress())).Registration;
        Assert.IsType<StoreStep.Certify>(await NextAsync(new StoreProgress(paid, ConfirmedIn: now)));
        StoreStep afterEpochChange = await NextAsync(new StoreProgress(paid, ConfirmedIn: new Epoch(now.Value - 1)));
        Assert.Equal(now, Assert.IsType<StoreStep.Upload>(afterEpochChange).Committee);
        Assert.True(afterEpochChange.DecidedAt > 0);

        Lazy<Task> loss = new(() => network.KillSiloAsync(GrainSilo));
        TestPublisher successor = new(network, async _ =>
        {
            await loss.Value;
            return null;
        });
        Assert.Equal(paid.Object, Assert.IsType<PublishOutcome.NewlyCreated>(await successor.StoreAsync(bytes)).Blob.Id);

        Task<StoreStep> NextAsync(StoreProgress progress, int silo = 0) => network.Services(silo).GetRequiredService<IGrainFactory>()
            .GetGrain<IBlobStepsGrain>(IBlobStoreGrain.KeyPrefix + blob).NextStepAsync(terms, progress, network.Ledger.Position);
    }

    [Fact]
    public async Task Identical_stores_pay_once_with_a_grain_that_decides_no_steps()
    {
        TestPublisher publisher = new(fixture.Network) { WrapGrain = static grain => new LeaseOnlyGrain(grain) };
        Arrival arrival = publisher.Publisher.Now();
        byte[] bytes = GatewayFixture.Bytes(342, 1000);

        PublishOutcome[] outcomes = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => publisher.StoreAsync(bytes, arrival: arrival)));

        Assert.IsType<PublishOutcome.NewlyCreated>(Assert.Single(outcomes.Distinct()));
        Assert.Equal(1, publisher.Registrations);
    }

    /// <summary>Grants the lease, but leaves the steps to the gateway.</summary>
    private sealed class LeaseOnlyGrain(IBlobStoreGrain grain) : IBlobStoreGrain
    {
        public async Task<StoreTurn> JoinAsync(StoreClaim claim, bool wait) =>
            await grain.JoinAsync(claim, wait) with { DecidesSteps = false };

        public Task RenewAsync(Guid operation) => grain.RenewAsync(operation);

        public Task FinishAsync(StoreClaim claim, SharedResult? result) => grain.FinishAsync(claim, result);
    }
}
