using Walrus.Client.Health;
using Walrus.Client.S3;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Health;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.Scenario.Tests.S3.Maintenance;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

/// <summary>
/// Tests that uploads leave space for the server's own writes, and that deleting objects frees space when the network is full.
/// </summary>
public sealed class RoomTests(Networks networks)
{
    // The usable capacity is 10 MB. Each of the four nodes gets 3 MB and holds up to three shards, which limits each of the ten shards to 1
    // MB.
    private const long NodeCapacity = 12_000_000, Reserve = 1_000_000;
    private const int FileBytes = 20_000;

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public Task Deleting_a_fifth_of_each_pack_makes_room_at_once(Database database) => RefillAsync(database, "compact");

    [Fact]
    public Task Deleting_a_fifth_of_each_quilt_makes_room_at_once() => RefillAsync(Database.Sqlite, "full");

    [Fact]
    public async Task Concurrent_uploads_leave_the_reserve_and_the_status_does_not_show_it_as_free()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket[] buckets = await Task.WhenAll("abcd".Select(letter => network.CreateBucketAsync($"bucket-{letter}", "full")));

        await Task.WhenAll(buckets.Select(static bucket => FillAsync(bucket, "a", bytes: 100_000)));

        BlobAccount account = buckets[0].Service<BlobAccount>();
        Assert.InRange(account.UnsoldBytes + account.SpareBytes, account.Capacity / 10, account.Capacity / 10 + 410_000);
        Assert.InRange((await buckets[0].GetStatusAsync()).Room!.FullBytes, 0, 105_000);
    }

    [Fact]
    public async Task A_network_without_the_reserve_says_what_it_lacks_and_recovers_when_one_rewrite_fits()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        await bucket.PutSizesAsync(400_000);
        List<string> keys = await PackAsync(bucket, rounds: 3);
        await LeaveRoomAsync(bucket, 50_000);

        List<string> kept = await DeleteEveryAsync(bucket, keys, 2);
        await bucket.WaitAsync(minutes: 5);

        Assert.Matches(@"freeing them needs [\d.]+ KiB more capacity", FindReason(bucket, Problems.S3NetworkFull));
        await bucket.DeleteAsync("400000");
        Assert.InRange((await FillAsync(bucket, "b")).Count, keys.Count / 4, keys.Count);
        await AssertReadsAsync(bucket, kept);
    }

    [Fact]
    public async Task Deleting_held_files_takes_no_room_when_room_is_short()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        List<string> keys = await PackAsync(bucket, rounds: 1);
        await LeaveRoomAsync(bucket, Reserve + 500_000);
        S3HoldBody hold = (await bucket.SendAsync("POST /_walrus/holds?seconds=100000")).Is("200").Json(S3Json.Default.S3HoldBody);
        long charged = bucket.ChargedBytes();

        await DeleteEveryAsync(bucket, await DeleteEveryAsync(bucket, keys, 2), 2);
        await bucket.WaitAsync(minutes: 10);

        Assert.Equal(charged, bucket.ChargedBytes());
        Reply refusal = (await bucket.SendAsync("PUT large", TestBucket.Bytes(700_000))).Is("403 QuotaExceeded");
        Assert.Contains("walrus s3 hold release", refusal.Text, StringComparison.Ordinal);
        await bucket.DeleteAsync($"/_walrus/holds/{hold.Id}");
        await bucket.PutSizesAsync(700_000);
    }

    [Fact]
    public async Task A_pack_that_each_new_backup_holds_is_rewritten_once_no_hold_has_its_deleted_files()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        List<string> keys = await PackAsync(bucket, rounds: 1);
        await LeaveRoomAsync(bucket, Reserve + 1_000_000);
        long charged = bucket.ChargedBytes();

        for (int backup = 0; backup < 6; backup++)
        {
            (await bucket.SendAsync("POST /_walrus/holds?seconds=5000")).Is("200");
            if (backup == 0)
                await DeleteEveryAsync(bucket, await DeleteEveryAsync(bucket, keys, 2), 2);
            await network.Clock.AdvanceAsync(TimeSpan.FromHours(1));
        }

        Assert.InRange(bucket.ChargedBytes(), 1, charged / 2);
    }

    [Fact]
    public async Task Copies_and_empty_objects_do_not_fill_the_reserve_with_their_names()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutSizesAsync(100_000);
        await LeaveRoomAsync(bucket, Reserve - 50_000);

        (await bucket.SendAsync("PUT copy", [], "x-amz-copy-source: bucket/100000")).Is("403 QuotaExceeded");
        (await bucket.SendAsync("PUT empty", [])).Is("403 QuotaExceeded");
    }

    [Fact]
    public async Task The_blobs_of_a_refused_upload_do_not_block_the_next_upload()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket bucket = await TestBucket.CreateAsync(network);

        (await bucket.SendAsync("PUT large", TestBucket.Bytes(3_400_000))).Is("403 QuotaExceeded");

        await bucket.PutSizesAsync(1_500_000);
    }

    [Fact]
    public async Task A_conversion_waits_instead_of_spending_the_funds_for_renewals()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, TimeSpan.FromDays(1));
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        BlobAccount account = bucket.Service<BlobAccount>();
        await bucket.PutSizesAsync([.. Enumerable.Range(600_000, 12)]);
        await network.Holder.SubmitAsync(new BurnWal(network.Holder.Balance));
        await account.SubmitAsync([new BurnWal(account.Balance - 40 * account.CostPerEpoch(13))], CancellationToken.None);

        await bucket.SetEncodingAsync("full");
        await bucket.WaitAsync(minutes: 5);

        Assert.InRange((await bucket.GetStatusAsync()).EpochsCovered!.Value, 14UL, 45UL);
        Assert.Contains("14 days", FindReason(bucket, Problems.S3MaintenanceFailing), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lock_without_room_is_refused_before_it_is_set()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket other = await network.CreateBucketAsync("other", "full");
        TestBucket bucket = await (await network.CreateBucketAsync("bucket", "compact")).EnableLockAsync();
        await other.PutSizesAsync(700_000);
        await bucket.PutSizesAsync(400_000);
        await LeaveRoomAsync(bucket, Reserve + 50_000);

        (await bucket.RetainAsync("400000", days: 5)).Is("403 QuotaExceeded");
        (await bucket.SendAsync("PUT copy", [], $"{Locks.Header(days: 5)}|x-amz-copy-source: bucket/400000")).Is("403 QuotaExceeded");

        (await bucket.SendAsync("GET 400000?retention")).Is("404 NoSuchObjectLockConfiguration");
        Assert.Empty((await bucket.GetAsync("?versions&prefix=copy")).All("VersionId"));
        await other.DeleteAsync("700000");
        (await bucket.RetainAsync("400000", days: 5)).Is("200");
    }

    [Fact]
    public async Task Locks_leave_the_room_to_pack_the_waiting_files()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket bucket = await network.CreateBucketAsync("bucket", "compact");
        StoreBudget budget = bucket.Service<StoreBudget>();
        Demand everything = new(NodeCapacity, DiskBytes: 0, new StorePlan(StorePurpose.Lock));
        await budget.MeasureAsync();
        long missing = budget.FindShortage(everything)!.Bytes;

        await bucket.PutSizesAsync(FileBytes, FileBytes + 1);

        Assert.Equal(2, (await budget.MeasureAsync()).PendingFiles);
        Assert.InRange(budget.FindShortage(everything)!.Bytes - missing, 2 * FileBytes, Reserve);
    }

    private static string? FindReason(TestBucket bucket, ProblemKind problem) =>
        bucket.Service<HealthRegistry>().FindReason(problem);

    private static byte[] ContentOf(string key, int bytes = FileBytes) =>
        TestBucket.Bytes(bytes, key.GetHashCode(StringComparison.Ordinal));

    /// <summary>Stores objects until one is refused, and returns their keys.</summary>
    private static async Task<List<string>> FillAsync(TestBucket bucket, string prefix, int bytes = FileBytes)
    {
        List<string> keys = [];
        Reply reply;
        while ((reply = await bucket.SendAsync($"PUT {prefix}{keys.Count}", ContentOf($"{prefix}{keys.Count}", bytes))).Status == 200)
        {
            keys.Add($"{prefix}{keys.Count}");
            Assert.InRange((long)keys.Count * bytes, 0, bucket.Service<BlobAccount>().Capacity);
        }

        reply.Is("403 QuotaExceeded");
        return keys;
    }

    /// <summary>Deletes every nth object, and returns the keys of the remaining objects.</summary>
    private static async Task<List<string>> DeleteEveryAsync(TestBucket bucket, List<string> keys, int n)
    {
        string[] deleted = [.. keys.Where((_, index) => index % n == 0)];
        foreach (string key in deleted)
            await bucket.DeleteAsync(key);
        return [.. keys.Except(deleted)];
    }

    private static async Task AssertReadsAsync(TestBucket bucket, IEnumerable<string> keys)
    {
        foreach (string key in keys)
            await bucket.AssertHoldsAsync(key, ContentOf(key));
    }

    /// <summary>Stores small files that end up sharing blobs, and returns their keys.</summary>
    private static async Task<List<string>> PackAsync(TestBucket bucket, int rounds)
    {
        List<string> keys = [.. Enumerable.Range(0, 34 * rounds).Select(static number => $"packed{number}")];
        foreach (string[] round in keys.Chunk(17))
        {
            await Task.WhenAll(round.Select(key => bucket.PutAsync(key, ContentOf(key))));
            await bucket.WaitAsync(minutes: 5);
        }

        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        return keys;
    }

    /// <summary>Reserves the unused capacity for another account, so that S3 has only the given number of bytes left.</summary>
    private static async Task LeaveRoomAsync(TestBucket bucket, long bytes)
    {
        BlobAccount account = bucket.Service<BlobAccount>();
        await Until("nothing is left to free", async () => !await bucket.Service<BlobWriter>().ReclaimAsync(CancellationToken.None));
        await bucket.Network.Holder.SubmitAsync(new ReserveSpace((ulong)(account.UnsoldBytes - bytes), 53));
        await account.SubmitAsync([.. account.ListSpareSpace().Select(static space => new DestroyReservation(space.Id))], default);
    }

    private async Task RefillAsync(Database database, string encoding)
    {
        await using WalrusNetwork network = await networks.StartAsync(database, nodeCapacity: NodeCapacity);
        TestBucket bucket = await network.CreateBucketAsync("bucket", encoding);
        List<string> keys = await PackAsync(bucket, rounds: 2);
        await LeaveRoomAsync(bucket, Reserve + 200_000);
        await FillAsync(bucket, "a");
        List<string> kept = await DeleteEveryAsync(bucket, keys, 5);

        List<string> added = await FillAsync(bucket, "b");

        Assert.InRange(added.Count, (keys.Count - kept.Count) / 2, keys.Count);
        await bucket.WaitAsync(minutes: 20);
        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        await AssertReadsAsync(bucket, [.. kept, .. added]);
    }
}
