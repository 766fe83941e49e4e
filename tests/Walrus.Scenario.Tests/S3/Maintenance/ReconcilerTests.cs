using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests cases in which the catalog, the ledger and the nodes disagree, as they do after one of them was restored.</summary>
public sealed class ReconcilerTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Extension_missing_from_the_ledger_is_repeated(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database, TimeSpan.FromHours(1));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", TestBucket.Bytes(70_000));
        await bucket.Service<CatalogDatabase>().WriteAsync(
            static db => db.Execute("UPDATE blob SET end_epoch = 500"), CancellationToken.None);

        await network.Clock.AdvanceEpochsAsync(28);

        Assert.Equal(81, (await bucket.LocateAsync("key")).EndEpoch);
        Assert.Equal(81u, Assert.Single(bucket.OwnedBlobs()).End.Value);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Keys_with_a_lost_blob_are_reported_until_they_are_replaced(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("lost", TestBucket.Bytes(70_000));
        await bucket.PutAsync("copy", [], $"x-amz-copy-source: {bucket.Name}/lost");
        await bucket.PutAsync(
            $"open?uploadId={await bucket.StartUploadAsync("open")}&partNumber=1", [], $"x-amz-copy-source: {bucket.Name}/lost");
        BlobObject lost = Assert.Single(bucket.OwnedBlobs());
        await Task.WhenAll(bucket.PutAsync("safe", TestBucket.Bytes(70_001)), bucket.PutAsync("small", [1]), bucket.PutAsync("empty", []));
        Assert.Empty(await bucket.VerifyAsync());

        await bucket.Service<BlobAccount>().SubmitAsync([new DeleteBlob(lost.Id)], CancellationToken.None);
        await bucket.WaitAsync(minutes: 5);

        Assert.Equal(["copy lost", "lost lost", "open lost"], await bucket.VerifyAsync());
        Assert.Equal(["s3_objects_lost"], bucket.Problems());
        await bucket.PutAsync("lost", [1]);
        await bucket.DeleteAsync("copy");
        await bucket.DeleteAsync($"open?uploadId={(await bucket.GetAsync("?uploads")).All("UploadId")[0]}");
        await bucket.WaitAsync(minutes: 1);
        Assert.Empty(await bucket.VerifyAsync());
        Assert.Empty(bucket.Problems());
    }

    [Fact]
    public async Task File_is_stored_again_if_its_blob_belongs_to_another_account()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", TestBucket.Bytes(70_000));
        ObjectId blob = Assert.Single(bucket.OwnedBlobs()).Id;

        await bucket.Service<BlobAccount>().SubmitAsync([new TransferObject(blob, network.Holder.Address)], CancellationToken.None);
        Assert.Equal(["key at risk"], await bucket.VerifyAsync());
        await bucket.WaitAsync(minutes: 10);
        await network.Holder.SubmitAsync(new DeleteBlob(blob));

        Assert.Empty(await bucket.VerifyAsync());
        Assert.Empty(bucket.Problems());
        await bucket.AssertHoldsAsync("key", TestBucket.Bytes(70_000));
    }

    [Fact]
    public async Task Blob_transferred_back_to_the_account_is_tracked_again()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", TestBucket.Bytes(70_000));
        (BlobAccount account, ObjectId blob) = (bucket.Service<BlobAccount>(), Assert.Single(bucket.OwnedBlobs()).Id);

        await account.SubmitAsync([new TransferObject(blob, network.Holder.Address)], CancellationToken.None);
        await bucket.Service<BlobMaintenance>().CopyFromLedgerAsync([blob], CancellationToken.None);
        Assert.Equal(["key at risk"], await bucket.VerifyAsync());

        await network.Holder.SubmitAsync(new TransferObject(blob, account.Address));
        await bucket.WaitAsync(minutes: 10);
        Assert.Empty(await bucket.VerifyAsync());
        Assert.Empty(bucket.Problems());
        Assert.Equal(blob, Assert.Single(bucket.OwnedBlobs()).Id);
    }

    [Fact]
    public async Task Verify_detects_missing_slivers_and_stopped_nodes()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("dropped", TestBucket.Bytes(70_000));
        BlobId dropped = Assert.Single(bucket.OwnedBlobs()).BlobId;
        await bucket.PutAsync("safe", TestBucket.Bytes(70_001));
        await bucket.WaitAsync(minutes: 1);
        foreach (WalrusTestNode node in network.Nodes)
            await node.Store.DeleteBlobAsync(dropped);
        Assert.Equal(["dropped lost"], await bucket.VerifyAsync());

        await network.Nodes[0].StopAsync();
        Assert.Equal(["dropped lost"], await bucket.VerifyAsync());

        await network.Nodes[1].StopAsync();
        Assert.Equal(["dropped at risk", "safe at risk"], await bucket.VerifyAsync());
    }
}
