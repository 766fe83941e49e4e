using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Health;
using Walrus.S3.Content;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

/// <summary>Tests what takes space besides objects: snapshots, reservations, old versions and open uploads.</summary>
public sealed class SpaceTests(Networks networks)
{
    [Fact]
    public async Task Superseded_snapshots_take_a_small_share_and_give_way_to_an_upload()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 1_000_000);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        long capacity = bucket.Service<BlobAccount>().Capacity;
        for (int round = 0; round < 24; round++)
        {
            if (round < 20)
                await bucket.PutAsync("key", []);
            await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(15));
        }

        Assert.InRange(bucket.OwnedBlobs(snapshots: true).Length, 3, 7);
        Assert.InRange(bucket.ChargedBytes(snapshots: true), 0, capacity / 15);

        // Store an object that leaves room for only the server's reserve and one snapshot. Encoding multiplies its size by 110/28.
        await bucket.PutAsync("large", TestBucket.Bytes((int)(capacity * 9 / 10 - 22_000) * 28 / 110));
        Assert.Single(bucket.OwnedBlobs(snapshots: true));
    }

    [Fact]
    public async Task The_space_of_deleted_objects_does_not_count_as_low_capacity()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 1_000_000);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        long capacity = bucket.Service<BlobAccount>().Capacity;
        await bucket.PutAsync("key", TestBucket.Bytes((int)(0.8 * capacity * 28 / 110)));
        await network.Holder.SubmitAsync(new ReserveSpace((ulong)(0.12 * capacity), 9));
        Assert.Contains(bucket.Service<HealthRegistry>().Check(), static active => active.Problem.Name == "capacity_low");

        await bucket.DeleteAsync("key");
        await bucket.WaitAsync(minutes: 35);

        Assert.InRange(bucket.Service<BlobAccount>().UnsoldBytes, 0, capacity / 10);
        Assert.DoesNotContain(bucket.Service<HealthRegistry>().Check(), static active => active.Problem.Name == "capacity_low");
    }

    [Fact]
    public async Task Tiny_reservations_from_a_stranger_cost_a_put_no_transactions_and_are_destroyed()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        BlobAccount account = bucket.Service<BlobAccount>();
        await bucket.PutSizesAsync(100_000);
        for (uint batch = 0; batch < 40; batch++)
        {
            Epoch start = account.Epoch.Plus(batch % 2 * 52);
            TransactionBuilder gifts = new();
            for (int gift = 0; gift < 32; gift++)
            {
                gifts.Add(new ReserveSpaceFor(1, start, start.Plus(1)), out ObjectArgument space);
                gifts.Add(new TransferObject(space, account.Address));
            }

            await network.Holder.SubmitAsync(gifts.Build(default, default, nonce: 0, default).Commands);
        }

        // Half of the gifts start later. They must count against the page, or a put would have to skip all of them.
        Assert.InRange(account.ListSpareSpace().Count, 1, 200);
        ulong nonce = account.Nonce;
        await bucket.PutSizesAsync(100_001);
        Assert.Equal(nonce + 2, account.Nonce);

        await bucket.WaitAsync(minutes: 5);
        Assert.Empty(account.ListFirstReservations(limit: 1));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task The_status_shows_versions_open_uploads_and_the_space_of_deleted_objects(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutSizesAsync(100_000, 200_000);
        await bucket.DeleteAsync("200000");
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        await bucket.PutAsync("100000", []);
        await bucket.PutAsync($"open?uploadId={await bucket.StartUploadAsync("open")}&partNumber=1", TestBucket.Bytes(70_000));

        S3BucketBody described = await bucket.DescribeAsync();
        Assert.Equal(new S3SizeBody(Objects: 1, Bytes: 0, OldVersions: 1, OldBytes: 100_000), described.Size);
        Assert.Equal((1, 70_000), (described.OpenUploads, described.UploadBytes));
        Assert.Equal(new S3SpaceBody(170_064, 0, 0, ChargedBytes: 2 << 20, FreeingBytes: 1 << 20), described.Space);

        await bucket.WaitAsync(minutes: 35);
        S3StatusBody status = await bucket.GetStatusAsync();
        Assert.Equal(0, status.FreeingBytes);
        Assert.InRange(status.ReusableBytes!.Value, 750_000, 800_000);
        Assert.Equal(3.9, (double)status.FreeBytes! / status.Room!.FullBytes, tolerance: 0.1);
    }
}
