using Walrus.Client.S3;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

public sealed class HoldTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Quilt_is_kept_only_by_holds_created_while_it_was_live(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        string first = await PackAsync(bucket, "first");
        S3HoldBody longer = await HoldAsync(bucket, hours: 100);
        string second = await PackAsync(bucket, "second");
        await HoldAsync(bucket, hours: 10);
        S3HoldBody released = await HoldAsync(bucket, hours: 200);
        await PackAsync(bucket, "third");
        await EmptyAsync(bucket);
        await HoldAsync(bucket, hours: 300);

        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        await AssertKeepsAsync(bucket, first, second);
        Assert.Equal([0, 0, 2 * longer.Bytes, 0], await ReadRetainedAsync(bucket));

        await bucket.DeleteAsync($"/_walrus/holds/{released.Id}");
        await AssertKeepsAsync(bucket, first, second);
        Assert.Equal([longer.Bytes, longer.Bytes, 0], await ReadRetainedAsync(bucket));

        await network.Clock.AdvanceAsync(TimeSpan.FromHours(10));
        await AssertKeepsAsync(bucket, first);
        await bucket.DeleteAsync($"/_walrus/holds/{longer.Id}");
        await AssertKeepsAsync(bucket);
        (await bucket.SendAsync($"DELETE /_walrus/holds/{longer.Id}")).Is("404 NoSuchHold");
        Assert.Empty(bucket.Problems());
    }

    [Fact]
    public async Task Empty_held_quilt_is_renewed_and_counted_in_the_cost()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, TimeSpan.FromHours(1));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await PackAsync(bucket, "file");
        await HoldAsync(bucket, hours: 1000);
        long units = await bucket.Service<CatalogDatabase>().QueryAsync(UsageTable.CountUnitsAsync);
        await EmptyAsync(bucket);
        Assert.Equal(units, await bucket.Service<CatalogDatabase>().QueryAsync(UsageTable.CountUnitsAsync));

        await network.Clock.AdvanceEpochsAsync(28);

        Assert.Equal(81u, Assert.Single(bucket.OwnedBlobs()).End.Value);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_quilt_with_an_unencrypted_file_is_not_held_even_if_that_file_is_deleted(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network, isPublic: true);
        string encrypted = await PackAsync(bucket, "encrypted");
        await bucket.PutAsync("plain", [1]);
        await PackAsync(bucket, "beside a plain one");
        await bucket.PutAsync("deleted", [1]);
        await PackAsync(bucket, "beside a deleted one");
        await bucket.DeleteAsync("deleted");

        Assert.Equal(1, (await HoldAsync(bucket, hours: 100)).Quilts);

        await EmptyAsync(bucket);
        await AssertKeepsAsync(bucket, encrypted);
    }

    [Fact]
    public async Task Full_network_accepts_a_hold_and_rejects_uploads_to_preserve_it()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 8_000_000);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        string[] quilts = new string[4];
        for (int number = 0; number < quilts.Length; number++)
            quilts[number] = await PackAsync(bucket, $"quilt {number}", length: 25_000);
        await network.Holder.SubmitAsync(
            new ReserveSpace(network.Ledger.Read(static machine => machine.TotalCapacity - machine.UsedCapacity), 9));

        S3HoldBody hold = await HoldAsync(bucket, hours: 100);
        Assert.NotNull(hold.SnapshotFailure);
        await EmptyAsync(bucket);
        (await bucket.SendAsync("PUT more", TestBucket.Bytes(70_000))).Is("403 QuotaExceeded");
        await AssertKeepsAsync(bucket, quilts);

        await bucket.DeleteAsync($"/_walrus/holds/{hold.Id}");
        await bucket.PutAsync("more", TestBucket.Bytes(70_000));
    }

    [Fact]
    public async Task Only_the_root_key_sees_and_changes_holds()
    {
        TestBucket root = await networks.CreateBucketAsync(), user = await root.WithNewKeyAsync("user=other");

        (await user.SendAsync("POST /_walrus/holds?seconds=10")).Is("403 AccessDenied");
        (await user.SendAsync("DELETE /_walrus/holds/1")).Is("403 AccessDenied");
        (await root.SendAsync("POST /_walrus/holds?seconds=0")).Is("400 InvalidArgument");
        Assert.Null((await user.GetAsync("/_walrus/status")).Json(S3Json.Default.S3StatusBody).Holds);
    }

    /// <summary>Stores three encrypted files, and returns their quilt.</summary>
    private static async Task<string> PackAsync(TestBucket bucket, string name, int length = 1000)
    {
        for (int file = 0; file < 3; file++)
            await bucket.PutAsync($"{name} {file}", TestBucket.Bytes(length), "x-amz-server-side-encryption: AES256");
        await bucket.WaitAsync(minutes: 5);
        return (await bucket.LocateAsync($"{name} 0")).BlobIds[0];
    }

    private static async Task<S3HoldBody> HoldAsync(TestBucket bucket, int hours) =>
        (await bucket.SendAsync($"POST /_walrus/holds?seconds={3600 * hours}")).Is("200").Json(S3Json.Default.S3HoldBody);

    private static async Task EmptyAsync(TestBucket bucket) => await Task.WhenAll((await bucket.ListAsync()).Select(bucket.DeleteAsync));

    private static async Task<long[]> ReadRetainedAsync(TestBucket bucket) =>
        [.. (await bucket.GetAsync("/_walrus/status")).Json(S3Json.Default.S3StatusBody).Holds!.Select(static hold => hold.RetainedBytes)];

    private static async Task AssertKeepsAsync(TestBucket bucket, params string[] quilts)
    {
        await bucket.WaitAsync(minutes: 60);
        Assert.Equal(quilts.ToHashSet(), bucket.OwnedBlobs().Select(static blob => blob.BlobId.ToString()).ToHashSet());
    }
}
