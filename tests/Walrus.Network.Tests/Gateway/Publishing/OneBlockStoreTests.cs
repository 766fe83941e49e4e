using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Gateway.Publishing;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Network.Support.Node.Support;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests the stores of a gateway that has the keys of all nodes.</summary>
public sealed class OneBlockStoreTests(OwnClusterFixture fixture) : IClassFixture<OwnClusterFixture>
{
    private static readonly BlobEncoder Encoder =
        new(new RedStuffParameters(OwnClusterFixture.Shards)) { EncodingType = EncodingType.Balanced };
    private static readonly StoreRequest Fresh =
        StoreRequest.Parse(QueryCollection.Empty, defaultEpochs: 20) with { Encoding = EncodingType.Balanced, IsFresh = true };

    private readonly ConcurrentQueue<string> _requests = [];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private WalrusNetwork Network => fixture.Network;

    private CommitteeSnapshot Committee => Network.Services(0).GetRequiredService<CommitteeDirectory>().Current;

    [Theory]
    [InlineData(1000)]
    [InlineData(9_000_000)]
    public async Task A_fresh_blob_takes_one_request_to_each_node_and_one_transaction(int length)
    {
        byte[] bytes = GatewayFixture.Bytes(1, length);
        ulong nonce = Nonce;

        await StoreAsync(Gateway(), bytes);

        Assert.Equal(Enumerable.Repeat("share, unregistered", 4), _requests);
        Assert.Equal(nonce + 1, Nonce);
        await AssertStoredAsync(bytes);
    }

    [Fact]
    public async Task Any_other_blob_is_registered_first()
    {
        byte[] bytes = GatewayFixture.Bytes(2, 1000);
        ulong nonce = Nonce;

        await StoreAsync(Gateway(), bytes, Fresh with { IsFresh = false });

        Assert.Equal(Enumerable.Repeat("share", 4), _requests);
        Assert.Equal(nonce + 2, Nonce);
        await AssertStoredAsync(bytes);
    }

    [Fact]
    public async Task A_gateway_that_reaches_the_nodes_without_pinned_TLS_asks_for_their_signatures()
    {
        byte[] bytes = GatewayFixture.Bytes(3, 1000);

        await StoreAsync(new TestPublisher(Network, RecordAsync), bytes);

        Assert.Equal(Enumerable.Repeat("bundle", 4), _requests);
        await AssertStoredAsync(bytes);
    }

    [Fact]
    public async Task The_certificate_is_signed_again_if_another_transaction_takes_the_nonce()
    {
        byte[] bytes = GatewayFixture.Bytes(4, 1000);
        Lazy<Task> other = new(() => new TestPublisher(Network).SubmitAsync(new ReserveSpace(1, 1)));
        TestPublisher gateway = Gateway(before: () => other.Value);

        await StoreAsync(gateway, bytes);

        Assert.Equal((1, 4), (gateway.Registrations, _requests.Count));
        await AssertStoredAsync(bytes);
    }

    [Fact]
    public async Task Nothing_reaches_the_ledger_until_every_node_has_synced()
    {
        byte[] bytes = GatewayFixture.Bytes(5, 1000);
        WatchedStore slow = (WatchedStore)Network.Nodes[2].Store;
        TaskCompletionSource asked = new(), synced = new();
        TestPublisher gateway = Gateway();
        slow.BeforeFlush = () => slow.ContainsMetadata(IdOf(bytes)) ? SyncAsync() : Task.CompletedTask;

        Task store = StoreAsync(gateway, bytes);
        await asked.Task.WaitAsync(Test);
        await Until("the other nodes have the blob", () => Network.Nodes.All(node => node.Store.ContainsMetadata(IdOf(bytes))));
        await new TestPublisher(Network).SubmitAsync(new ReserveSpace(1, 1));

        Assert.Equal(0, gateway.Registrations);
        synced.SetResult();
        await store;
        await AssertStoredAsync(bytes);

        Task SyncAsync()
        {
            asked.TrySetResult();
            return synced.Task;
        }
    }

    [Fact]
    public async Task A_node_that_cannot_sync_is_not_signed_for_and_the_others_erase_their_columns()
    {
        byte[] bytes = GatewayFixture.Bytes(6, 1000);
        WatchedStore failing = (WatchedStore)Network.Nodes[1].Store;
        failing.BeforeFlush = () => failing.ContainsMetadata(IdOf(bytes)) ? throw new IOException("The sync failed.") : Task.CompletedTask;
        TestPublisher gateway = Gateway();

        ColumnAttempt store = await TryStoreAsync(gateway, bytes);
        failing.BeforeFlush = static () => Task.CompletedTask;

        Assert.Contains(Network.Nodes[1].Name, store.Obstacle, StringComparison.Ordinal);
        Assert.False(Network.Ledger.Read(machine => machine.IsRegistered(IdOf(bytes))));
        await Until("the columns are erased", () => CountHolders(bytes) == 0);
    }

    [Theory]
    [InlineData("an earlier epoch", "epoch")]
    [InlineData("another key", "not authenticated")]
    public async Task A_receipt_is_refused_if_it_has(string fault, string cause)
    {
        byte[] bytes = GatewayFixture.Bytes(fault.Length, 1001);
        CommitteeMember member = Committee.Members[0];
        TestPublisher gateway = new(Network, request => Task.FromResult(Answer(request)), hasNodeKeys: true);

        ColumnAttempt store = await TryStoreAsync(gateway, bytes);

        Assert.Contains(member.Name, store.Obstacle, StringComparison.Ordinal);
        Assert.Contains(cause, store.Obstacle, StringComparison.Ordinal);
        Assert.False(Network.Ledger.Read(machine => machine.IsRegistered(IdOf(bytes))));

        HttpResponseMessage? Answer(HttpRequestMessage request)
        {
            if (request.RequestUri!.Host != member.Url.Host)
                return null;
            bool isStale = fault == "an earlier epoch";
            ObjectId ticket = ObjectId.Parse(request.RequestUri.Query.Split('=', '&')[1]);
            ProtocolMessage message = new(
                new Epoch(Committee.Epoch.Value - (isStale ? 1u : 0)), new StorageConfirmation(IdOf(bytes), new BlobPersistence(ticket)));
            byte[] receipt = NodeShare.Receipt(Network.Keys.Protocol(isStale ? member.Name : Committee.Members[1].Name), message.ToBytes());
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new ByteArrayContent(receipt) };
        }
    }

    [Fact]
    public async Task A_store_whose_epoch_ends_before_its_transaction_asks_the_new_committee()
    {
        byte[] bytes = GatewayFixture.Bytes(7, 1000);
        TestPublisher gateway = Gateway();
        Lazy<Task> epochChange = new(() => Network.Clock.AdvanceEpochsAsync(1, Test));
        Epoch before = Committee.Epoch;

        await StoreAsync(gateway, bytes, Fresh with { Space = new BoughtSpace(missingBytes: 0, () => epochChange.Value) });

        Assert.Equal(2, gateway.Registrations);
        Assert.Equal(before.Plus(1), Network.Ledger.Read(machine => machine.FindBlob(IdOf(bytes))!.InitialCertifiedEpoch));
        await AssertStoredAsync(bytes);
    }

    [Fact]
    public async Task A_store_continues_with_a_registration_if_a_node_takes_no_shares()
    {
        byte[] bytes = GatewayFixture.Bytes(8, 1000);
        TestPublisher gateway = new(
            Network, request => Task.FromResult(IsRefused(request.RequestUri!) ? NotFound() : null), hasNodeKeys: true);

        await StoreAsync(gateway, bytes);

        await AssertStoredAsync(bytes);

        bool IsRefused(Uri url) => url.Host == Committee.Members[3].Url.Host && url.Segments[^1] == "share";

        static HttpResponseMessage? NotFound() => new(HttpStatusCode.NotFound) { Content = new StringContent("") };
    }

    [Fact]
    public async Task A_canceled_store_leaves_no_columns()
    {
        byte[] bytes = GatewayFixture.Bytes(9, 1000);
        using CancellationTokenSource client = new();
        TaskCompletionSource<HttpResponseMessage?> never = new();
        string hung = Committee.Members[0].Url.Host;
        TestPublisher gateway = new(
            Network, request => request.RequestUri!.Host == hung ? never.Task : Task.FromResult<HttpResponseMessage?>(null),
            hasNodeKeys: true);
        Task store = gateway.Publisher.TryStoreColumnsAsync(new MemoryBlobSource(bytes), Fresh, gateway.Publisher.Now(), client.Token);
        await Until("three nodes have their columns", () => Network.Nodes.Count(node => node.Store.FindEnd(IdOf(bytes)) is not null) == 3);

        await client.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => store);
        await Until("the columns are erased", () => CountHolders(bytes) == 0);
    }

    [Fact]
    public async Task After_a_refused_payment_stores_pay_first_and_the_unpaid_columns_go_after_two_epochs()
    {
        byte[] first = GatewayFixture.Bytes(10, 1000), second = GatewayFixture.Bytes(11, 1000), paid = GatewayFixture.Bytes(12, 1000);
        TestPublisher gateway = Gateway();
        StoreRequest refused = Fresh with { Space = new BoughtSpace(missingBytes: 1, static () => Task.CompletedTask) };

        await Assert.ThrowsAsync<LedgerRefusedException>(() => TryStoreAsync(gateway, first, refused));
        var refusal = await Assert.ThrowsAsync<LedgerRefusedException>(() => TryStoreAsync(gateway, second, refused));

        Assert.Equal((Reason.EResourceSize, 4, 0), (refusal.Reason, CountHolders(first), CountHolders(second)));
        await StoreAsync(gateway, GatewayFixture.Bytes(13, 1000));
        await StoreAsync(gateway, paid);
        Assert.Equal(["share, unregistered", "share", "share, unregistered"], _requests.Chunk(4).Select(static store => store[0]));

        await Network.Clock.AdvanceEpochsAsync(1, Test);
        Assert.Equal(4, CountHolders(first));
        await Network.Clock.AdvanceEpochsAsync(1, Test);
        await Until("the unpaid columns are erased", () => CountHolders(first) == 0);
        await Until("the paid ones have their end", () => Network.Nodes.All(node => node.Store.FindEnd(IdOf(paid)) > Committee.Epoch));
        await AssertStoredAsync(paid);
        Assert.DoesNotContain(fixture.Log, static line => line.Contains("no blob of the ledger", StringComparison.Ordinal));
    }

    private ulong Nonce => Network.Ledger.Read(machine => machine.FindAccount(new TestPublisher(Network).Account.Address)!.Nonce);

    private static BlobId IdOf(byte[] bytes) => Encoder.ComputeMetadata(new MemoryBlobSource(bytes)).BlobId;

    private static Task<ColumnAttempt> TryStoreAsync(TestPublisher gateway, byte[] bytes, StoreRequest? request = null) =>
        gateway.Publisher.TryStoreColumnsAsync(new MemoryBlobSource(bytes), request ?? Fresh, gateway.Publisher.Now(), Test);

    private static async Task StoreAsync(TestPublisher gateway, byte[] bytes, StoreRequest? request = null) =>
        Assert.Null((await TryStoreAsync(gateway, bytes, request)).Obstacle);

    private TestPublisher Gateway(Func<Task>? before = null) => new(
        Network,
        async request =>
        {
            await (before?.Invoke() ?? Task.CompletedTask);
            return await RecordAsync(request);
        },
        hasNodeKeys: true);

    private Task<HttpResponseMessage?> RecordAsync(HttpRequestMessage request)
    {
        Uri url = request.RequestUri!;
        _requests.Enqueue(url.Segments[^1] + (url.Query.Contains("unregistered", StringComparison.Ordinal) ? ", unregistered" : ""));
        return Task.FromResult<HttpResponseMessage?>(null);
    }

    private int CountHolders(byte[] bytes) => Network.Nodes.Count(node => node.Store.ContainsMetadata(IdOf(bytes)));

    private async Task AssertStoredAsync(byte[] bytes)
    {
        Assert.All(Network.Nodes, node => Assert.Equal(node.Weight, node.Store.ListSlivers(IdOf(bytes)).Count));
        Assert.Equal(bytes, await Network.Gateway.GetByteArrayAsync($"/v1/blobs/{IdOf(bytes)}", Test));
    }

    private sealed class BoughtSpace(ulong missingBytes, Func<Task> before) : ISpaceSource
    {
        public async Task<T> UseAsync<T>(ulong size, Func<TransactionBuilder, ObjectArgument, Task<T>> register)
        {
            await before();
            return await register(new TransactionBuilder().Add(new ReserveSpace(size - missingBytes, 5), out ObjectArgument space), space);
        }
    }
}
