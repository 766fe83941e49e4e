using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Gateway.Publishing;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Http;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests concurrent uploads of the same blob, and uploads that follow an unfinished one.</summary>
[Collection(GatewayCollection.Name)]
public sealed class SharedStoresTests(GatewayFixture fixture)
{
    private const int Size = 40_000;

    [Fact]
    public async Task Identical_concurrent_uploads_pay_once_and_share_the_result()
    {
        TestPublisher publisher = new(fixture.Network);
        ulong balance = publisher.Balance;
        Arrival arrival = publisher.Publisher.Now();
        Task<PublishOutcome>[] stores =
            [.. Enumerable.Range(0, 6).Select(_ => publisher.StoreAsync(GatewayFixture.Bytes(61, Size), arrival: arrival))];
        PublishOutcome.NewlyCreated[] created = [.. (await Task.WhenAll(stores)).Select(Created)];
        Assert.Single(created.Distinct());
        Assert.Equal(1, publisher.Registrations);
        Assert.Equal(balance - created[0].Cost, publisher.Balance);
    }

    [Fact]
    public async Task A_slower_identical_upload_gets_the_same_result()
    {
        TestPublisher publisher = new(fixture.Network);
        byte[] bytes = GatewayFixture.Bytes(66, Size);
        Arrival arrival = publisher.Publisher.Now();
        PublishOutcome.NewlyCreated first = Created(await publisher.StoreAsync(bytes));
        ulong balance = publisher.Balance;
        Assert.Equal(first, await publisher.StoreAsync(bytes, arrival: arrival));
        Assert.Equal(balance, publisher.Balance);
        Assert.NotEqual(first, await publisher.StoreAsync(bytes));
        Assert.NotEqual(balance, publisher.Balance);
    }

    [Fact]
    public async Task Requests_with_different_options_register_separately_but_upload_the_slivers_once()
    {
        SliverUploads uploads = new();
        TestPublisher publisher = new(fixture.Network, uploads.Look);
        byte[] bytes = GatewayFixture.Bytes(62, Size);
        PublishOutcome.NewlyCreated[] created = [.. (await Task.WhenAll(
            publisher.StoreAsync(bytes, epochs: 3), publisher.StoreAsync(bytes, epochs: 4),
            publisher.StoreAsync(bytes, epochs: 4, permanent: true))).Select(Created)];
        Assert.Equal(3, created.Select(static one => one.Blob.Id).Distinct().Count());
        Assert.Equal([3u, 4u, 4u], created.Select(static one => one.Blob.Storage.End.Value - one.Blob.Storage.Start.Value));
        Assert.All(uploads.Counts, static sliver => Assert.Equal(1, sliver.Value));
        Assert.Equal(fixture.Network.Nodes.Count, uploads.Counts.Count);
    }

    [Fact]
    public async Task A_canceled_upload_is_resumed_by_the_next_request_without_paying_again()
    {
        SliverUploads uploads = new(hold: true);
        TestPublisher publisher = new(fixture.Network, uploads.Look);
        ulong balance = publisher.Balance;
        using CancellationTokenSource client = new();
        byte[] bytes = GatewayFixture.Bytes(64, Size);
        Task<PublishOutcome> left = publisher.StoreAsync(bytes, client: client.Token);
        await await Task.WhenAny(uploads.Begun, left);
        ulong paid = balance - publisher.Balance;
        await client.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => left);
        uploads.GoOn();
        PublishOutcome.NewlyCreated created = Created(await publisher.StoreAsync(bytes));
        Assert.IsType<ResourceOperation.FromScratch>(created.Operation);
        Assert.Equal((1, 0ul, balance - paid), (publisher.Registrations, created.Cost, publisher.Balance));
    }

    [Fact]
    public async Task An_unfinished_upload_is_resumed_after_a_gateway_restart()
    {
        byte[] bytes = GatewayFixture.Bytes(65, Size);
        TestPublisher before = new(fixture.Network, static request => Task.FromResult<HttpResponseMessage?>(
            request.Method == HttpMethod.Put ? new HttpResponseMessage(System.Net.HttpStatusCode.BadRequest) : null));
        await Assert.ThrowsAsync<InsufficientConfirmationsException>(() => before.StoreAsync(bytes));
        TestPublisher after = new(fixture.Network);
        ulong balance = after.Balance;
        Created(await after.StoreAsync(bytes));
        Assert.Equal(balance, after.Balance);
        Created(await after.StoreAsync(bytes));
        Assert.NotEqual(balance, after.Balance);
    }

    [Fact]
    public async Task Another_gateway_takes_over_the_registration_of_a_canceled_leader()
    {
        SliverUploads uploads = new(hold: true);
        TestPublisher first = new(fixture.Network, uploads.Look), second = new(fixture.Network);
        using CancellationTokenSource client = new();
        byte[] bytes = GatewayFixture.Bytes(601, Size);
        Task<PublishOutcome> left = first.StoreAsync(bytes, client: client.Token);
        await await Task.WhenAny(uploads.Begun, left);
        ulong balance = first.Balance;
        Task<PublishOutcome> waiting = second.StoreAsync(bytes);
        await client.CancelAsync();
        uploads.GoOn();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => left);
        Created(await waiting);
        Assert.Equal((0, balance), (second.Registrations, second.Balance));
    }

    [Fact]
    public async Task Only_one_registration_is_paid_for_when_two_leaders_race()
    {
        Func<Task> registering = Rendezvous(), certifying = Rendezvous();
        TestPublisher[] gateways = [.. Enumerable.Range(0, 2).Select(
            index => new TestPublisher(
                fixture.Network) { Activation = $"{index}", BeforeRegistration = registering, BeforeCertificate = certifying })];
        Task<PublishOutcome>[] stores = [.. gateways.Select(static gateway => gateway.StoreAsync(GatewayFixture.Bytes(602, Size)))];
        // Await whichever upload finishes first, so that its failure is reported. The other upload would otherwise wait for it forever.
        await await Task.WhenAny(stores);
        PublishOutcome[] outcomes = await Task.WhenAll(stores);
        Assert.Equal(Created(outcomes[0]).Blob, Created(outcomes[1]).Blob);
        Assert.Single(fixture.Network.Ledger.Read(machine => machine.FindBlob(outcomes[0].BlobId)!.Objects));

        static Func<Task> Rendezvous()
        {
            TaskCompletionSource both = new(TaskCreationOptions.RunContinuationsAsynchronously);
            int arrived = 0;
            return () =>
            {
                if (Interlocked.Increment(ref arrived) == 2)
                    both.SetResult();
                return both.Task;
            };
        }
    }

    [Fact]
    public async Task An_upload_blocked_by_another_payment_is_replanned_after_each_block()
    {
        const int Blocks = 12;
        long clearsAt = fixture.Network.Ledger.Position + Blocks;
        TestPublisher waiting = new(fixture.Network, time: new FakeTimeProvider()) { IsStale = fence => fence.PlannedAt < clearsAt };
        Task<PublishOutcome> store = waiting.StoreAsync(GatewayFixture.Bytes(606, 100));
        await Until("its payment is refused", () => waiting.Registrations > 0);
        while (fixture.Network.Ledger.Position < clearsAt)
            await AddBlockAsync();
        Created(await store);

        // A block that arrives during planning causes one extra plan.
        Assert.InRange(waiting.Registrations, 2, 2 * Blocks + 1);
    }

    [Fact]
    public async Task An_upload_blocked_by_another_payment_is_replanned_even_if_no_block_arrives()
    {
        FakeTimeProvider time = new();
        int payments = 0;
        TestPublisher waiting = new(fixture.Network, time: time) { IsStale = _ => ++payments == 1 };
        Task<PublishOutcome> store = waiting.StoreAsync(GatewayFixture.Bytes(608, 100));
        await Until("it has planned again", () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            return waiting.Registrations > 1;
        });
        Created(await store);
    }

    [Theory]
    [InlineData(1, 15)]
    [InlineData(5, 10)]
    public async Task An_upload_whose_plans_are_always_stale_fails_after_ten_plans_and_fifteen_seconds(int secondsPerPlan, int plans)
    {
        FakeTimeProvider time = new();
        TestPublisher overtaken = new(fixture.Network, time: time) { IsStale = TakeTimeAndRefuse };
        Task<PublishOutcome> store = overtaken.StoreAsync(GatewayFixture.Bytes(607, 100));
        while (!store.IsCompleted && overtaken.Registrations <= plans)
            await AddBlockAsync();

        Assert.Equal(plans, overtaken.Registrations);
        RefusalException refusal = await Assert.ThrowsAsync<RefusalException>(() => store);
        Assert.Contains("keep overtaking this one", refusal.Message, StringComparison.Ordinal);

        bool TakeTimeAndRefuse(PaymentFence fence)
        {
            time.Advance(TimeSpan.FromSeconds(secondsPerPlan));
            return true;
        }
    }

    [Theory, Scenario]
    [InlineData("?epochs=5", "?epochs=5", true)]
    [InlineData("?permanent=true&share=true&force=true", "?permanent=true&share=true&force=true", true)]
    [InlineData($"?send_object_to={Recipients.One}", $"?send_object_to={Recipients.One}", true)]
    [InlineData($"?send_object_to={Recipients.One}", $"?send_object_to={Recipients.Other}", false)]
    [InlineData($"?send_object_to={Recipients.One}", "", false)]
    [InlineData("?permanent=true&force=true", "?permanent=true&share=true&force=true", false)]
    [InlineData("?permanent=true&force=true", "", false)]
    [InlineData("?epochs=5", "?epochs=4", false)]
    public async Task Only_identical_uploads_share_a_result_even_if_the_grain_is_lost(string first, string second, bool isShared)
    {
        foreach (string activation in new[] { "", "lost" })
        {
            Publisher leader = new TestPublisher(fixture.Network).Publisher,
                other = new TestPublisher(fixture.Network) { Activation = activation }.Publisher;
            Arrival arrival = other.Now();
            PublishOutcome.NewlyCreated led = await StoreAsync(leader, first), followed = await StoreAsync(other, second);
            Assert.Equal(isShared, (led.Blob, led.SharedBlob) == (followed.Blob, followed.SharedBlob));

            async Task<PublishOutcome.NewlyCreated> StoreAsync(Publisher publisher, string query) => Created(await publisher.StoreAsync(
                new MemoryBlobSource(GatewayFixture.Bytes(603, 100)),
                StoreRequest.Parse(new QueryCollection(QueryHelpers.ParseQuery(query)), defaultEpochs: 1),
                arrival, TestContext.Current.CancellationToken));
        }
    }

    [Fact]
    public async Task A_lagging_gateway_creates_a_new_object_instead_of_sharing_an_earlier_result()
    {
        TestPublisher publisher = new(fixture.Network);
        byte[] bytes = GatewayFixture.Bytes(604, 100);
        PublishOutcome.NewlyCreated first = Created(await publisher.StoreAsync(bytes));
        Assert.NotEqual(
            first.Blob.Id, Created(await publisher.StoreAsync(bytes, arrival: publisher.Publisher.Now() with { Height = 0 })).Blob.Id);
    }

    [Fact]
    public async Task A_result_whose_object_was_deleted_is_not_shared()
    {
        TestPublisher publisher = new(fixture.Network);
        byte[] bytes = GatewayFixture.Bytes(605, 100);
        PublishOutcome.NewlyCreated first = Created(await publisher.StoreAsync(bytes, key: "deleted"));
        await publisher.SubmitAsync(new DeleteBlob(first.Blob.Id));
        Assert.NotEqual(first.Blob.Id, Created(await publisher.StoreAsync(bytes, key: "deleted")).Blob.Id);
    }

    private static PublishOutcome.NewlyCreated Created(PublishOutcome outcome) => Assert.IsType<PublishOutcome.NewlyCreated>(outcome);

    /// <summary>
    /// Adds a block from another account. A transaction from the publisher would wait behind the nonce of its rejected payment.
    /// </summary>
    private Task<TransactionEffects> AddBlockAsync() => fixture.Network.Holder.SubmitAsync(new BurnWal(1));

    /// <summary>Counts the sliver uploads to the nodes, and can pause them.</summary>
    private sealed class SliverUploads(bool hold = false)
    {
        private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _goOn = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentDictionary<string, int> Counts { get; } = new();

        public Task Begun => _begun.Task;

        public void GoOn() => _goOn.TrySetResult();

        public async Task<HttpResponseMessage?> Look(HttpRequestMessage request)
        {
            if (request.Method != HttpMethod.Put || !request.RequestUri!.AbsolutePath.Contains("/slivers/", StringComparison.Ordinal))
                return null;
            Counts.AddOrUpdate(request.RequestUri.AbsoluteUri, 1, static (_, count) => count + 1);
            _begun.TrySetResult();
            if (hold)
                await _goOn.Task;
            return null;
        }
    }
}
