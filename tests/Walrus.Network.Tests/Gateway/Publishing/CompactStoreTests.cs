using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Storing;
using Walrus.Client.Writing;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Gateway.Publishing;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Gateway.Publishing;

public sealed class CompactStoreTests(GatewayFixture fixture) : IClassFixture<GatewayFixture>
{
    private const string Compact = "/v1/blobs?encoding_type=compact";

    private static readonly RedStuffParameters Parameters = new(10);
    private static readonly BlobEncoder Encoder = new(Parameters) { EncodingType = EncodingType.Compact };
    private static readonly StoreRequest Request = StoreRequest.Parse(QueryCollection.Empty, defaultEpochs: 1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private WalrusNetwork Network => fixture.Network;

    private CommitteeSnapshot Committee => Network.Services(0).GetRequiredService<CommitteeDirectory>().Current;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(300_001)]
    public async Task Every_shard_stores_one_column(int length)
    {
        byte[] bytes = GatewayFixture.Bytes(1, length);

        JsonElement created = JsonElement.Parse(await PutAsync(Compact, bytes)).GetProperty("newlyCreated").GetProperty("blobObject");

        Assert.Equal("Compact", created.GetProperty("encodingType").GetString());
        long charged = created.GetProperty("storage").GetProperty("storageSize").GetInt64();
        Assert.Equal(Parameters.EncodedLength(length, EncodingType.Compact), charged);
        await AssertStoredAsync(bytes);
    }

    [Fact]
    public async Task A_blob_that_exceeds_the_memory_limit_is_encoded_in_batches()
    {
        byte[] bytes = GatewayFixture.Bytes(2, 300_000);
        TestPublisher gateway = new(Network, options: new BlobUploaderOptions { OnePassBytes = 0, BatchBytes = 150_000 });

        Assert.Null((await TryStoreAsync(gateway, bytes)).Obstacle);

        await AssertStoredAsync(bytes);
    }

    [Theory]
    [InlineData("compact", 3, true)]
    [InlineData("balanced", 4, false)]
    public async Task A_direct_store_names_the_absent_nodes_before_it_pays(string encoding, int stopped, bool suggestsFull)
    {
        WalrusTestNode[] absent = [.. Network.Nodes.Skip(2).Take(stopped)];
        ulong balance = new TestPublisher(Network).Balance;

        string error = await WithoutAsync(
            absent, () => PutAsync($"/v1/blobs?encoding_type={encoding}", [15], HttpStatusCode.ServiceUnavailable));

        Assert.Equal(absent, Network.Nodes.Where(node => error.Contains($"{node.Name} (", StringComparison.Ordinal)));
        Assert.Contains("NODES_ABSENT", error, StringComparison.Ordinal);
        Assert.Equal(suggestsFull, error.Contains("full encoding", StringComparison.Ordinal));
        Assert.Equal(balance, new TestPublisher(Network).Balance);
    }

    [Fact, Scenario]
    public async Task A_direct_store_is_refused_before_it_pays_if_a_node_is_frozen()
    {
        CommitteeMember frozen = Committee.Members[1];
        TaskCompletionSource<HttpResponseMessage?> never = new();
        TestPublisher gateway = new(
            Network, request => frozen.Url.IsBaseOf(request.RequestUri!) ? never.Task : Task.FromResult<HttpResponseMessage?>(null));

        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => StoreDirectlyAsync(gateway, [16]));

        Assert.Contains($"Absent: {frozen.Name} (no response).", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, gateway.Registrations);
    }

    [Fact]
    public async Task The_retry_of_a_direct_store_that_a_node_has_failed_does_not_pay_again()
    {
        byte[] bytes = GatewayFixture.Bytes(3, 20_000);
        CommitteeMember full = Committee.Members[2];
        TestPublisher gateway = new(
            Network, request => Task.FromResult(full.Url.IsBaseOf(request.RequestUri!) ? WatchedConnector.Unwritable() : null));

        var failure = await Assert.ThrowsAsync<InsufficientConfirmationsException>(() => StoreDirectlyAsync(gateway, bytes));

        Assert.Contains($"Absent: {full.Name} (", failure.Message, StringComparison.Ordinal);
        JsonElement retry = JsonElement.Parse(await PutAsync($"{Compact}&epochs=1", bytes));
        Assert.Equal(0, retry.GetProperty("newlyCreated").GetProperty("cost").GetInt64());
        await AssertStoredAsync(bytes);
    }

    [Fact]
    public async Task Stores_fall_back_while_a_node_is_stopped_and_only_the_first_one_registers_twice()
    {
        TestPublisher gateway = new(Network);
        byte[] bytes = GatewayFixture.Bytes(4, 21_000);

        ColumnAttempt[] stores = await WithoutAsync<ColumnAttempt[]>(
            [Network.Nodes[4]], async () => [await TryStoreAsync(gateway, bytes), await TryStoreAsync(gateway, [4])]);

        Assert.All(stores, store => Assert.Contains(Network.Nodes[4].Name, store.Obstacle, StringComparison.Ordinal));
        Assert.All(stores, static store => Assert.Null(store.Outcome));
        Assert.Equal(1, gateway.Registrations);
        ulong released = (ulong)Parameters.EncodedLength(bytes.Length, EncodingType.Compact);
        Address payer = gateway.Account.Address;
        Assert.True(Network.Ledger.Read(machine => machine.OwnedReservations(payer).Any(space => space.Size == released)));

        await Until("the node is known to be back", async () => await FindObstacleAsync(gateway) is null);
        Assert.Null((await TryStoreAsync(gateway, [5])).Obstacle);
    }

    [Fact, Scenario]
    public async Task A_store_falls_back_if_a_node_is_frozen()
    {
        CommitteeMember frozen = Committee.Members[1];
        TaskCompletionSource<HttpResponseMessage?> thaw = new();
        TestPublisher gateway = new(
            Network, request => frozen.Url.IsBaseOf(request.RequestUri!) ? thaw.Task : Task.FromResult<HttpResponseMessage?>(null));

        ColumnAttempt store = await TryStoreAsync(gateway, [6]);

        Assert.Contains($"{frozen.Name} (no progress for 8 s)", store.Obstacle, StringComparison.Ordinal);
        Assert.NotNull(await FindObstacleAsync(gateway));
        thaw.SetResult(null);
        await Until("the node is known to be back", async () => await FindObstacleAsync(gateway) is null);
    }

    [Fact]
    public async Task A_store_falls_back_even_if_its_registration_cannot_be_deleted()
    {
        BlobId compact = Encoder.ComputeMetadata(new MemoryBlobSource(new byte[] { 14 })).BlobId;
        Lazy<Task> deletion = new(() => new TestPublisher(Network).SubmitAsync(
            new DeleteBlob(Network.Ledger.Read(machine => machine.FindBlob(compact)!.Objects.Keys.Single()))));
        TestPublisher gateway = new(Network, async request =>
        {
            await deletion.Value;
            return request.RequestUri!.AbsolutePath.Contains($"{compact}", StringComparison.Ordinal) ? WatchedConnector.Unwritable() : null;
        });

        ColumnAttempt store = await TryStoreAsync(gateway, [14]);

        Assert.Null(store.Outcome);
        Assert.NotNull(store.Obstacle);
    }

    [Fact]
    public async Task A_store_that_can_fall_back_never_takes_over_another_registration()
    {
        TestPublisher gateway = new(Network);
        ObjectId other = await RegisterAsync(Encoder.ComputeMetadata(new MemoryBlobSource(new byte[] { 7 })));

        ColumnAttempt store = await TryStoreAsync(gateway, [7]);

        Assert.NotEqual(other, Assert.IsType<PublishOutcome.NewlyCreated>(store.Outcome).Blob.Id);
    }

    [Fact]
    public async Task Storing_a_certified_blob_again_restores_it_if_too_few_columns_are_left()
    {
        byte[] bytes = GatewayFixture.Bytes(8, 20_000);
        await PutAsync($"{Compact}&permanent=true", bytes);
        foreach (WalrusTestNode node in Network.Nodes.Take(4))
            await node.Store.DeleteBlobAsync(Encoder.ComputeMetadata(new MemoryBlobSource(bytes)).BlobId, Test);

        Assert.Contains("alreadyCertified", await PutAsync($"{Compact}&permanent=true", bytes), StringComparison.Ordinal);

        await AssertStoredAsync(bytes);
    }

    [Fact]
    public async Task A_node_rejects_a_wrong_column_and_does_not_confirm_without_it()
    {
        VerifiedBlobMetadata metadata = Encoder.ComputeMetadata(new MemoryBlobSource(GatewayFixture.Bytes(9, 14)));
        BlobPersistence persistence = new(await RegisterAsync(metadata));
        SliverPairIndex pair = new(0);
        CommitteeMember holder = Committee.HolderOf(Parameters.ShardOf(pair, metadata.BlobId));
        StorageNodeClient node = Network.Services(0).GetRequiredService<StorageNodeClients>().For(holder);
        await node.PutMetadataAsync(metadata.BlobId, BcsFormat.ToBytes(metadata.Metadata), Test);
        // The length, one symbol of zeros, the symbol size and the index.
        byte[] column = [2, 0, 0, 2, 0, 0, 0];

        var wrong = await Assert.ThrowsAsync<StorageNodeRefusedException>(
            () => node.PutSliverAsync(metadata.BlobId, pair, Axis.Primary, column, Test));
        var missing = await Assert.ThrowsAsync<StorageNodeRefusedException>(
            () => node.GetConfirmationAsync(metadata.BlobId, persistence, TimeSpan.Zero, Test));

        Assert.Equal((StorageNodeReason.InvalidSliver, StorageNodeReason.MissingSlivers), (wrong.Reason, missing.Reason));
        GatewayFixture.Bytes(9, 14).AsSpan(0, 2).CopyTo(column.AsSpan(1));
        await node.PutSliverAsync(metadata.BlobId, pair, Axis.Primary, column, Test);
        await node.GetConfirmationAsync(metadata.BlobId, persistence, TimeSpan.Zero, Test);
    }

    [Theory]
    [InlineData("/v1/quilts?encoding_type=compact", "quilts")]
    [InlineData($"{Compact}&batch=true", "batches")]
    public async Task Quilts_and_batches_refuse_the_encoding(string path, string subject) => Assert.Contains(
        $"'compact' is not supported for {subject}", await PutAsync(path, [1], HttpStatusCode.BadRequest), StringComparison.Ordinal);

    [Fact]
    public async Task The_relay_refuses_a_blob_that_is_registered_as_compact()
    {
        byte[] bytes = [10];
        VerifiedBlobMetadata metadata = Encoder.ComputeMetadata(new MemoryBlobSource(bytes));
        string path = $"/v1/blob-upload-relay?blob_id={metadata.BlobId}&deletable_blob_object={await RegisterAsync(metadata)}";

        using HttpResponseMessage response = await Network.Gateway.PostAsync(path, new ByteArrayContent(bytes), Test);

        Assert.Contains("registered as compact", await response.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
    }

    [Fact, Scenario]
    public async Task A_network_without_the_feature_says_how_to_adopt_it()
    {
        await using WalrusNetwork old = await WalrusNetwork.StartAsync(new() { Nodes = 4, WithoutNewRules = true });

        using HttpResponseMessage response = await old.Gateway.PutAsync(Compact, new ByteArrayContent([1]), Test);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("adopt-rules", await response.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
        Assert.Contains("adopt-rules", (await TryStoreAsync(new TestPublisher(old), [1])).Obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_resumable_upload_keeps_the_encoding()
    {
        byte[] bytes = GatewayFixture.Bytes(13, 20_000);
        StoreOrder order = new(Epochs: 1) { Encoding = EncodingType.Compact };

        await new PublisherClient(fixture.Http).AttemptAsync(new(new MemoryBlobSource(bytes), order) { IsResumable = true }, Test);

        await AssertStoredAsync(bytes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_client_stores_a_compact_blob_with_its_own_account_or_through_the_gateway(bool hasAccount)
    {
        byte[] bytes = GatewayFixture.Bytes(hasAccount ? 11 : 12, 20_000);
        WalrusClientOptions options = Network.CreateVerifyingOptions();
        options.Account = hasAccount ? await Network.CreateAccountAsync() : null;
        using WalrusClient client = Network.CreateClient(options);

        await client.StoreAsync(bytes, new() { Encoding = EncodingType.Compact }, Test);

        await AssertStoredAsync(bytes);
        await Assert.ThrowsAsync<ArgumentException>(() => client.StoreQuiltAsync([], new() { Encoding = EncodingType.Compact }, Test));
    }

    [Fact]
    public async Task Keeping_a_blob_copies_it_in_its_encoding_and_funds_only_its_size()
    {
        using WalrusClient client = Network.CreateClient(new WalrusClientOptions { Account = await Network.CreateAccountAsync() });
        // This takes one unit of storage as a compact blob, and two as a full blob.
        WalrusBlob blob = await client.StoreAsync(GatewayFixture.Bytes(14, 400_000), new() { Encoding = EncodingType.Compact }, Test);
        Epoch until = Committee.Epoch.Plus(2 * Network.LedgerGenesis.MaxEpochsAhead);

        CollectionStatus status = await client.Collections.KeepUntilAsync(blob.BlobId, until, Test);

        Assert.Equal(until, status.Kept!.EndEpoch);
    }

    private static ValueTask<string?> FindObstacleAsync(TestPublisher gateway) =>
        gateway.Publisher.FindObstacleAsync(EncodingType.Compact, Test);

    private static Task<PublishOutcome> StoreDirectlyAsync(TestPublisher gateway, byte[] bytes) => gateway.Publisher.StoreAsync(
        new MemoryBlobSource(bytes), Request with { Encoding = EncodingType.Compact }, gateway.Publisher.Now(), Test);

    private static Task<ColumnAttempt> TryStoreAsync(TestPublisher gateway, byte[] bytes) =>
        gateway.Publisher.TryStoreColumnsAsync(
            new MemoryBlobSource(bytes), Request with { Encoding = EncodingType.Compact }, gateway.Publisher.Now(), Test);

    private static async Task<T> WithoutAsync<T>(WalrusTestNode[] nodes, Func<Task<T>> action)
    {
        await Task.WhenAll(nodes.Select(static node => node.StopAsync()));
        try
        {
            return await action();
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.StartAsync()));
        }
    }

    private async Task<string> PutAsync(string path, byte[] bytes, HttpStatusCode expected = HttpStatusCode.OK)
    {
        using HttpResponseMessage response = await Network.Gateway.PutAsync(path, new ByteArrayContent(bytes), Test);
        string body = await response.Content.ReadAsStringAsync(Test);
        Assert.True(response.StatusCode == expected, body);
        return body;
    }

    private async Task<ObjectId> RegisterAsync(VerifiedBlobMetadata blob)
    {
        TransactionBuilder commands = new TransactionBuilder().Add(new ReserveSpace(1 << 20, 1), out ObjectArgument space);
        commands.Add(new RegisterBlob(
            space, blob.BlobId, blob.Metadata.ComputeRoot(), (ulong)blob.UnencodedLength, (byte)EncodingType.Compact, Deletable: true));
        return (await new TestPublisher(Network).SubmitAsync(commands)).Created[^1];
    }

    private async Task AssertStoredAsync(byte[] bytes)
    {
        VerifiedBlobMetadata metadata = Encoder.ComputeMetadata(new MemoryBlobSource(bytes));
        Assert.NotNull(Network.Ledger.Read(machine => machine.FindBlob(metadata.BlobId)?.InitialCertifiedEpoch));
        foreach (WalrusTestNode node in Network.Nodes)
        {
            SliverKey key = Assert.Single(node.Store.ListSlivers(metadata.BlobId));
            using var column = await node.Store.ReadSliverAsync(key, Test);
            SliverVerifier.Verify(Sliver.FromBytes(column!.Memory, key.Axis), metadata);
        }
    }
}
