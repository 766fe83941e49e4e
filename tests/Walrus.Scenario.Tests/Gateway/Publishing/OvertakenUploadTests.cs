using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Parameters;
using Walrus.Gateway.Publishing;
using Walrus.Ledger.Committees;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Runtime.Http;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Publishing;

/// <summary>Tests that an upload that spans an epoch change is certified by the next committee and paid for only once.</summary>
public sealed class OvertakenUploadTests
{
    private const int Newcomer = 10;
    private const int Length = 50_000;

    // This is slightly more than the stake of two genesis nodes.
    private const ulong Share = 400_000_000_000_000_000;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The stage that the upload has reached when the epoch ends.</summary>
    internal enum Moment
    {
        /// <summary>The blob is registered, but no node has received any of it.</summary>
        Registered,

        /// <summary>Some nodes have confirmed, but too few for a quorum.</summary>
        SomeConfirmed,

        /// <summary>A quorum has confirmed, and the certificate is on its way to the ledger.</summary>
        Certificate,
    }

    [Theory]
    [InlineData((int)Moment.Registered)]
    [InlineData((int)Moment.SomeConfirmed)]
    [InlineData((int)Moment.Certificate)]
    public async Task An_upload_that_spans_an_epoch_change_is_certified_by_the_next_committee(int moment)
    {
        await using WalrusNetwork network = await StartAsync(seed: 210 + (ulong)moment);
        TestPublisher publisher =
            PublisherWithChangeAt(network, (Moment)moment, static network => network.Clock.AdvanceEpochsAsync(1, Test));
        await AssertStoredOnceAsync(network, publisher, certifiedIn: 2);
        Assert.True(network.Nodes[Newcomer].Weight >= 5);
    }

    [Fact]
    public async Task An_upload_succeeds_if_a_connection_fails_just_as_the_epoch_ends()
    {
        await using WalrusNetwork network = await StartAsync(seed: 219);
        CommitteeWork work = new(network.Ledger, network.Services(0).GetRequiredService<CommitteeDirectory>());
        int ended = 0;
        Assert.Equal(2u, await work.RunAsync(
            async (committee, _) =>
            {
                if (ended > 0)
                    return committee.Epoch.Value;
                await network.Clock.AdvanceEpochsAsync(1, Test);
                throw new HttpRequestException("Connection refused");
            },
            _ => ended++,
            Test));
    }

    [Fact]
    public async Task An_upload_survives_several_consecutive_epoch_changes()
    {
        await using WalrusNetwork network = await StartAsync(seed: 214);
        Lazy<Task> first = new(() => network.Clock.AdvanceEpochsAsync(1, Test));
        Lazy<Task> second = new(async () =>
        {
            await first.Value;
            await network.Clock.AdvanceEpochsAsync(1, Test);
        });
        // In the first two epochs, no node is asked to confirm until the epoch has ended.
        TestPublisher publisher = new(network, async request =>
        {
            if (IsConfirmation(request))
                await (network.Clock.Read().Epoch.Value == 1 ? first : second).Value;
            return null;
        });
        await AssertStoredOnceAsync(network, publisher, certifiedIn: 3);
    }

    [Fact]
    public async Task An_upload_fails_if_the_blob_expires_before_it_completes()
    {
        await using WalrusNetwork network = await StartAsync(seed: 215);
        TestPublisher publisher =
            PublisherWithChangeAt(network, Moment.SomeConfirmed, static network => network.Clock.AdvanceEpochsAsync(1, Test));
        RefusalException over =
            await Assert.ThrowsAsync<RefusalException>(() => publisher.StoreAsync(GatewayFixture.Bytes(21, Length), epochs: 1));
        Assert.Contains("epoch 2", over.Message, StringComparison.Ordinal);
        Assert.Equal(1, publisher.Registrations);
    }

    [Fact]
    public async Task A_reused_registration_that_expires_during_the_upload_is_replaced()
    {
        await using WalrusNetwork network = await StartAsync(seed: 216);
        byte[] bytes = GatewayFixture.Bytes(22, Length);
        TestPublisher failing = new(network, static request => Task.FromResult<HttpResponseMessage?>(
            request.Method == HttpMethod.Put ? new HttpResponseMessage(System.Net.HttpStatusCode.BadRequest) : null));
        await Assert.ThrowsAsync<Walrus.Client.Writing.InsufficientConfirmationsException>(() => failing.StoreAsync(bytes, epochs: 1));
        TestPublisher publisher =
            PublisherWithChangeAt(network, Moment.SomeConfirmed, static network => network.Clock.AdvanceEpochsAsync(1, Test));
        PublishOutcome.NewlyCreated created =
            Assert.IsType<PublishOutcome.NewlyCreated>(await publisher.StoreAsync(bytes, epochs: 3, reuse: true));
        Assert.IsType<ResourceOperation.FromScratch>(created.Operation);
        Assert.Equal((2U, 5U), (created.Blob.CertifiedEpoch?.Value, created.Blob.Storage.End.Value));
    }

    /// <summary>Starts a network whose next committee is different: a new node joins, and the others lose shards.</summary>
    private static async Task<WalrusNetwork> StartAsync(ulong seed)
    {
        WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Newcomers = 1, Shards = 31, Silos = 2, Seed = seed });
        await network.Nodes[Newcomer].RegisterAsync(new NodeVotes(100, 2000, 0, 1UL << 36));
        await network.Holder.StakeAsync(network.Nodes[Newcomer], Share);
        return network;
    }

    private static TestPublisher PublisherWithChangeAt(WalrusNetwork network, Moment moment, Func<WalrusNetwork, Task> change)
    {
        int confirmations = 0;
        Lazy<Task> changing = new(() => change(network));
        return new TestPublisher(network, async request =>
        {
            bool isReached = moment switch
            {
                Moment.Registered => true,
                Moment.SomeConfirmed => IsConfirmation(request) && Interlocked.Increment(ref confirmations) >= 4,
                _ => false,
            };
            // All later requests must wait too, or they could reach a quorum first.
            if (isReached)
                await changing.Value;
            return null;
        })
        {
            BeforeCertificate = moment == Moment.Certificate ? () => change(network) : null,
        };
    }

    private static bool IsConfirmation(HttpRequestMessage request) =>
        request.RequestUri!.PathAndQuery.Contains("confirm", StringComparison.Ordinal);

    private static async Task AssertStoredOnceAsync(WalrusNetwork network, TestPublisher publisher, uint certifiedIn)
    {
        byte[] bytes = GatewayFixture.Bytes((int)certifiedIn, Length);
        ulong before = publisher.Balance;
        PublishOutcome.NewlyCreated created = Assert.IsType<PublishOutcome.NewlyCreated>(await publisher.StoreAsync(bytes));
        Assert.Equal((1U, certifiedIn), (created.Blob.RegisteredEpoch.Value, created.Blob.CertifiedEpoch?.Value));
        Assert.Equal(1, publisher.Registrations);
        ulong price = (ulong)RedStuffParameters.StorageUnits(new RedStuffParameters(31).EncodedLength(Length)) * (5 * 100 + 2000);
        Assert.Equal((price, price), (created.Cost, before - publisher.Balance));
        Assert.Equal(bytes, await network.Client.ReadAsync(created.Blob.BlobId));
    }
}
