using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Reading;
using Walrus.Client.S3;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;
using Walrus.Scenario.Tests.Cli.S3;
using Walrus.Scenario.Tests.S3.Content;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance.Moving;

public sealed class ConversionTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_bucket_converts_in_both_directions_and_keeps_its_versions(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        string old = (await bucket.PutAsync("100000", TestBucket.Bytes(90_000))).Headers["x-amz-version-id"];
        int[] sizes = [1000, 1001, 1002, 100_000, 2_000_000];
        await bucket.PutSizesAsync(sizes);
        await bucket.WaitAsync(minutes: 5);
        string versions = (await bucket.GetAsync("?versions")).Text;
        Extent stale = (await bucket.Service<CatalogDatabase>().QueryAsync(db => db.LookUpAsync("", "bucket", "1001", true))).FirstExtent!;

        foreach ((string encoding, double factor) in new[] { ("compact", 1.5), ("full", 3.9) })
        {
            await bucket.SetEncodingAsync(encoding);
            await bucket.WaitAsync(minutes: 50);

            await bucket.AssertSizesAsync(encoding, sizes);
            await bucket.AssertHoldsAsync($"100000?versionId={old}", TestBucket.Bytes(90_000));
            Assert.Equal(versions, (await bucket.GetAsync("?versions")).Text);
            Assert.Equal(factor, bucket.ChargedBytes() / (sizes.Sum() + 90_000.0), tolerance: 0.15);
            Assert.True((await bucket.DescribeAsync()).Space is { ConvertingBytes: 0, FreeingBytes: 0 });
        }

        // A download that located its extent before the conversion follows it to the new blob.
        using MemoryStream copy = new();
        await bucket.Service<ContentReader>().CopyToAsync(stale, new ByteRange(0, 1001), bytes => copy.WriteAsync(bytes), default);
        Assert.Equal(TestBucket.Bytes(1001), copy.ToArray());
        Assert.Empty(bucket.Problems());
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Shared_bytes_are_full_while_any_of_their_buckets_is_full(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket first = await TestBucket.CreateAsync(network, "first"), second = await TestBucket.CreateAsync(network, "second");
        int[] shared = [20_000, 20_001, 100_000], own = [20_002, 100_001];
        await first.PutSizesAsync([.. shared, .. own]);
        foreach (int size in shared)
            await second.PutAsync($"{size}", [], $"x-amz-copy-source: first/{size}");
        await first.WaitAsync(minutes: 5);

        await ConvertAsync(first, "compact", ofShared: "full", ofOwn: "compact");
        await ConvertAsync(second, "compact", ofShared: "compact", ofOwn: "compact");
        await ConvertAsync(first, "full", ofShared: "full", ofOwn: "full");

        async Task ConvertAsync(TestBucket bucket, string encoding, string ofShared, string ofOwn)
        {
            await bucket.SetEncodingAsync(encoding);
            await bucket.WaitAsync(minutes: 10);
            await first.AssertSizesAsync(ofOwn, own);
            await first.AssertSizesAsync(ofShared, shared);
            await second.AssertSizesAsync(ofShared, shared);
        }
    }

    [Fact]
    public async Task A_compact_bucket_with_copies_gets_locks_only_with_the_operators_help_and_still_converts()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket first = await network.CreateBucketAsync("first", "compact");
        TestBucket second = await network.CreateBucketAsync("second", "compact");
        await first.PutSizesAsync(20_000, 20_001);
        await first.WaitAsync(minutes: 5);
        await second.PutAsync("20000", [], "x-amz-copy-source: first/20000");
        await second.SetAsync("?versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
        const string Enabled = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>";
        Reply refusal = (await second.SendAsync("PUT ?object-lock", Enabled.ToUtf8())).Is("409 InvalidBucketState");
        Assert.Contains("--encoding full", refusal.Text, StringComparison.Ordinal);

        await second.SetEncodingAsync("full");
        await second.EnableLockAsync();
        await second.SetEncodingAsync("compact");
        await second.WaitAsync(minutes: 5);

        await second.SetEncodingAsync("full");
        await second.WaitAsync(minutes: 10);

        await second.AssertSizesAsync("full", 20_000);
        await first.AssertSizesAsync("compact", 20_001);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_copy_cannot_commit_shared_compact_bytes_after_its_bucket_has_got_locks(Database database)
    {
        WalrusNetwork network = (await networks.CreateBucketAsync(database)).Network;
        TestBucket source = await network.CreateBucketAsync(networks.NewName(), "compact");
        TestBucket target = await network.CreateBucketAsync(networks.NewName(), "compact");
        await CommitCopyAsync();

        await target.EnableLockAsync();

        Assert.Equal("SlowDown", (await Assert.ThrowsAsync<S3Exception>(CommitCopyAsync)).Code);
        await source.EnableLockAsync();
        await CommitCopyAsync();

        Task CommitCopyAsync() => source.Service<CatalogDatabase>().WriteAsync(
            async db =>
            {
                NewContent copy = new(Stored: [], Shared: []) { SourceBucket = (await db.GetBucketAsync(source.Name)).Id };
                await db.AddContentAsync((await db.GetBucketAsync(target.Name)).Id, copy);
            },
            CancellationToken.None);
    }

    [Fact]
    public async Task Enabling_locks_in_an_empty_bucket_starts_no_pass_over_all_names()
    {
        TestBucket other = await networks.CreateBucketAsync();
        TestBucket bucket = await other.Network.CreateBucketAsync(networks.NewName(), "compact");

        await bucket.EnableLockAsync();

        Bucket saved = await bucket.Service<CatalogDatabase>().QueryAsync(db => db.GetBucketAsync(bucket.Name));
        Assert.Null(saved.Settings.EncodingChange);
    }

    [Fact]
    public async Task A_conversion_on_a_nearly_full_network_waits_for_a_hold_and_then_finishes()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 12_000_000);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        int[] sizes = [.. Enumerable.Range(200_000, 10)];
        await bucket.PutSizesAsync(sizes);
        await network.Holder.SubmitAsync(new ReserveSpace((ulong)bucket.Service<BlobAccount>().UnsoldBytes - 2_000_000, 53));

        await bucket.SetEncodingAsync("compact");
        S3HoldBody hold = (await bucket.SendAsync("POST /_walrus/holds?seconds=100000")).Is("200").Json(S3Json.Default.S3HoldBody);
        await bucket.WaitAsync(minutes: 5);

        Assert.InRange((await bucket.DescribeAsync()).Space!.ConvertingBytes, 1_000_000, 1_900_000);
        Assert.Equal(["s3_maintenance_failing"], bucket.Problems());
        await bucket.PutSizesAsync(100_000);

        await bucket.DeleteAsync($"/_walrus/holds/{hold.Id}");
        await bucket.WaitAsync(minutes: 10);
        await bucket.AssertSizesAsync("compact", sizes);
        Assert.Empty(bucket.Problems());
    }

    [Fact]
    public async Task A_converted_blob_that_the_last_snapshot_names_is_not_deleted_to_make_room_for_the_next()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutSizesAsync(100_000);
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        await bucket.SetEncodingAsync("compact");
        await bucket.WaitAsync(minutes: 1);
        await bucket.AssertSizesAsync("compact", 100_000);

        for (int attempt = 0; attempt < 3; attempt++)
            await bucket.Service<CatalogSnapshots>().ReclaimAsync(CancellationToken.None);

        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        await bucket.AssertSizesAsync("full", 100_000);
    }

    [Fact]
    public async Task An_object_stays_in_its_blob_if_the_encoding_is_set_back_during_its_conversion()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await PacingTests.CreateWithoutMaintenanceAsync(network);
        await bucket.PutSizesAsync(1_000_000);
        string[] original = (await bucket.LocateAsync("1000000")).BlobIds;
        Assert.Matches("compact", await network.RunS3Async("bucket", "set", bucket.Name, "--encoding", "compact"));
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        Bucket row = await catalog.QueryAsync(db => db.GetBucketAsync(bucket.Name));
        await Until("the change has been checked", async () => await bucket.Service<SharingCheck>().StepAsync(default) == 0);

        // This write holds back the conversion's own write until the copy exists.
        Task settingBack = catalog.WriteAsync(SetBackAsync, default);
        await bucket.Service<BucketConverter>().ConvertAsync(row.Id, default);
        await settingBack;

        Assert.Equal(original, (await bucket.LocateAsync("1000000")).BlobIds);

        async Task SetBackAsync(SqlSession db)
        {
            await Until("the copy is registered", () => bucket.OwnedBlobs().Length == 2);
            await db.SetEncodingAsync(await db.GetBucketAsync(bucket.Name), BucketEncoding.Full);
        }
    }

    [Fact]
    public async Task A_public_object_shows_no_blob_id_until_its_fallback_is_converted()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        await network.RunS3Async("bucket", "create", "bucket", "--public", "--encoding", "compact");
        TestBucket bucket = new(network, "bucket", Key: new(network.S3.AccessKey, network.S3.SecretKey));
        await network.Nodes[3].StopAsync();

        await bucket.PutSizesAsync(100_000);

        Assert.DoesNotContain("x-walrus-blob-id", (await bucket.GetAsync("100000")).Headers);
        await network.Nodes[3].StartAsync();
        await CompactBucketTests.WaitForAllNodesAsync(bucket);
        string link = $"/v1/blobs/{(await bucket.GetAsync("100000")).Headers["x-walrus-blob-id"]}";
        Assert.Equal(TestBucket.Bytes(100_000), await network.Gateway.GetByteArrayAsync(link));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Moving_rests_three_times_as_long_as_it_has_worked_but_only_under_load(bool isBusy)
    {
        (FakeTimeProvider time, Traffic traffic) = (new(), new());
        MovePacer pacer = new(traffic, new NetworkClock(time));

        Assert.Equal(3, await pacer.RunAsync(WorkForASecondAsync));
        time.Advance(TimeSpan.FromSeconds(8));
        Assert.Equal(isBusy ? 0 : 3, await pacer.RunAsync(WorkForASecondAsync));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(3, await pacer.RunAsync(WorkForASecondAsync));

        Task<int> WorkForASecondAsync()
        {
            time.Advance(TimeSpan.FromSeconds(1));
            if (isBusy)
                traffic.Count();
            return Task.FromResult(1);
        }
    }

    [Fact]
    public async Task A_public_object_keeps_a_blob_of_its_own_and_a_deleted_one_leaves_its_pack()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network, isPublic: true);
        await bucket.PutSizesAsync(500);
        await bucket.WaitAsync(minutes: 5);
        await bucket.PutSizesAsync(1000, 1001, 1002);
        await bucket.WaitAsync(minutes: 5);

        await bucket.SetEncodingAsync("compact");
        await bucket.WaitAsync(minutes: 5);
        string own = (await bucket.LocateAsync("500")).BlobIds[0], pack = (await bucket.LocateAsync("1001")).BlobIds[0];
        await bucket.DeleteAsync("1001");
        for (int step = 0; step < 4; step++)
            await network.Clock.AdvanceAsync(TimeSpan.FromHours(6));

        await bucket.AssertSizesAsync("compact", 500, 1000, 1002);
        Assert.Equal(TestBucket.Bytes(500), await network.Gateway.GetByteArrayAsync($"/v1/blobs/{own}"));
        Assert.DoesNotContain(bucket.OwnedBlobs(), blob => blob.BlobId.ToString() == pack);
    }
}
