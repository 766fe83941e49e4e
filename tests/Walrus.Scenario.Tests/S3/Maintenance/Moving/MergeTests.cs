using Walrus.Core.Parameters;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance.Moving;

public sealed class MergeTests(Networks networks, ITestOutputHelper output)
{
    [Fact]
    public Task Small_blobs_are_merged_at_once_when_space_is_short() => FillAsync(shards: 70, capacity: 24 << 20, "full", 70_000);

    [Theory]
    [Suite(Suite.Scale)]
    [InlineData("full", 100_000, 1927)]
    [InlineData("full", 2_000_000, 1927)]
    [InlineData("full", 4_700_000, 1927)]
    [InlineData("full", 100_000_000, 1927)]
    [InlineData("compact", 100_000, 96)]
    [InlineData("compact", 365_000, 1927)]
    [InlineData("compact", 2_000_000, 512)]
    [InlineData("compact", 100_000_000, 1024)]
    public Task Lone_objects_fill_70_percent_of_a_network_with_301_shards(string encoding, int size, long mebibytes) =>
        FillAsync(shards: 301, mebibytes << 20, encoding, size);

    [Fact]
    [Suite(Suite.Scale)]
    public async Task Four_hours_of_small_files_end_in_one_blob_with_301_shards()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, shards: 301);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        int[] sizes = [.. Enumerable.Range(17_000, 240)];
        foreach (int[] files in sizes.Chunk(5))
        {
            await bucket.PutSizesAsync(files);
            await bucket.WaitAsync(minutes: 5);
        }

        for (int hours = 0; hours < 24; hours += 3)
            await network.Clock.AdvanceAsync(TimeSpan.FromHours(3));

        output.WriteLine($"The files fill {bucket.ChargedBytes() >> 20} MiB, and snapshots {bucket.ChargedBytes(true) >> 20} MiB.");
        Assert.Single(bucket.OwnedBlobs());
        await bucket.AssertSizesAsync("full", sizes);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_trickle_of_files_is_merged_unless_they_are_public_or_from_an_earlier_release(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket[] buckets =
        [
            await network.CreateBucketAsync("full", "full"), await network.CreateBucketAsync("compact", "compact"),
            await TestBucket.CreateAsync(network, "public", isPublic: true), await network.CreateBucketAsync("old", "full"),
        ];
        int[] sizes = [100, 101, 102, 103];
        foreach (int size in sizes)
        {
            await Task.WhenAll(buckets.Select(bucket => bucket.PutSizesAsync(size)));
            await buckets[0].WaitAsync(minutes: 5);
        }

        await buckets[0].Service<CatalogDatabase>().WriteAsync(
            static db => db.Execute("UPDATE blob SET mergeable = 0 WHERE bucket = (SELECT id FROM bucket WHERE name = 'old')"), default);
        await AssertBlobsAsync(1, 1, 4, 4);

        await buckets[2].SetEncodingAsync("full");
        await buckets[3].SetEncodingAsync("full");
        await AssertBlobsAsync(1, 1, 4, 1);
        foreach (TestBucket bucket in buckets)
            await bucket.AssertSizesAsync(bucket == buckets[1] ? "compact" : "full", sizes);
        Assert.Equal(1, await FindMostMergesAsync(buckets[0]));

        async Task AssertBlobsAsync(params long[] expected)
        {
            await network.Clock.AdvanceAsync(TimeSpan.FromHours(2));
            Assert.Equal(expected, await Task.WhenAll(buckets.Select(static async bucket => (await bucket.DescribeAsync()).Blobs)));
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_pack_of_public_files_keeps_its_blob_id(bool wasMarkedByRelease13)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await network.CreateBucketAsync("site", "compact", "x-amz-acl: public-read");
        foreach (int size in (int[])[100, 200])
        {
            await bucket.PutSizesAsync(size, size + 1);
            await bucket.WaitAsync(minutes: 5);
        }

        string blob = (await bucket.GetAsync("100")).Headers["x-walrus-blob-id"];
        if (wasMarkedByRelease13)
            await bucket.Service<CatalogDatabase>().WriteAsync(static db => db.Execute("UPDATE blob SET mergeable = compact"), default);
        await network.Clock.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.Equal(blob, (await bucket.GetAsync("100")).Headers["x-walrus-blob-id"]);
    }

    [Theory]
    [InlineData(100, 5)]
    [InlineData(85_000, 5)]
    [InlineData(17_000, 600)]
    [InlineData(2_000_000, 5)]
    public void A_year_of_small_blobs_leaves_few_of_them_and_merges_no_byte_more_than_four_times(int bytes, int minutes)
    {
        MergePolicy policy = new(SmallBytes: 4_600_000, MaxBytes: 25 << 20, IsUrgent: false);
        List<MovableBlob> small = [];
        (long stored, long rewritten, int leftSmall) = (0, 0, 0);
        for (DateTimeOffset now = DateTimeOffset.UnixEpoch; now.Year == 1970; now = now.AddMinutes(minutes))
        {
            small.Add(new MovableBlob(stored += bytes, bytes, Merges: 0, now));
            while (policy.Choose(small, now) is [var first, ..] batch)
            {
                MovableBlob merged = new(first.Id, batch.Sum(static blob => blob.Live), batch.Max(static blob => blob.Merges) + 1, now);
                small.RemoveAll(batch.Contains);
                rewritten += merged.Live;
                if (merged.Live < policy.SmallBytes && merged.Merges < StorePlan.MaxMerges)
                    small.Add(merged);
                else if (merged.Live < policy.SmallBytes)
                    leftSmall++;
            }
        }

        Assert.InRange(rewritten, stored / 2, 4 * stored);
        Assert.InRange(small.Count + leftSmall, 0, 50);
    }

    private static Task<long> FindMostMergesAsync(TestBucket bucket) =>
        bucket.Service<CatalogDatabase>().QueryAsync(static db => db.NumberAsync("SELECT max(merges) FROM blob"));

    /// <summary>Stores objects one at a time, without moving the clock, until one is refused.</summary>
    private async Task FillAsync(int shards, long capacity, string encoding, int size)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: capacity, shards: shards);
        TestBucket bucket = await network.CreateBucketAsync("bucket", encoding);
        int stored = 0;
        Reply reply;
        while ((reply = await bucket.SendAsync($"PUT {stored}", TestBucket.Bytes(size, stored))).Status == 200)
            stored++;

        reply.Is("403 QuotaExceeded");
        RedStuffParameters code = new(shards);
        double expansion = (double)shards / code.SecondarySymbols + (encoding == "full" ? (double)shards / code.PrimarySymbols : 0);
        double share = expansion * stored * size / bucket.Service<BlobAccount>().Capacity;
        long merges = await FindMostMergesAsync(bucket);
        output.WriteLine($"{stored} {encoding} objects of {size} bytes fill {share:P0}, after at most {merges} merges.");
        Assert.InRange(share, 0.7, 1);
        Assert.InRange(merges, 0, 4);
        for (int key = 0; key < stored; key++)
            await bucket.AssertHoldsAsync($"{key}", TestBucket.Bytes(size, key));
    }
}
