using System.Diagnostics;
using System.Security.Cryptography;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance.Rewinding;

public sealed class RewindTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_rewind_shares_the_bytes_and_keeps_headers_tags_and_acls(Database database)
    {
        (TestBucket bucket, S3Client s3) = await CreateAsync(database);
        await bucket.AllowPublicAclsAsync();
        byte[] secret = TestBucket.Bytes(32);
        string customerKey = "x-amz-server-side-encryption-customer-algorithm: AES256"
            + $"|x-amz-server-side-encryption-customer-key: {Convert.ToBase64String(secret)}"
            + $"|x-amz-server-side-encryption-customer-key-md5: {Convert.ToBase64String(MD5.HashData(secret))}";
        await bucket.PutAsync("a/sealed", TestBucket.Bytes(200_000), customerKey);
        await bucket.PutAsync("a/rich", [1], "Content-Type: text/plain|x-amz-meta-a: b|x-amz-tagging: c=d|x-amz-acl: public-read");
        string upload = await bucket.StartUploadAsync("a/parts");
        Reply part = await bucket.PutAsync($"a/parts?uploadId={upload}&partNumber=1", TestBucket.Bytes(300_000));
        string etag = (await bucket.CompleteAsync("a/parts", upload, [(1, part.Headers["ETag"])])).All("ETag")[0];
        string[] blobs = (await bucket.LocateAsync("a/parts")).BlobIds;
        await bucket.PutAsync("a/same", [1]);
        DateTimeOffset good = await s3.MarkAsync(bucket.Name);
        await bucket.DeleteAsync("a/sealed");
        await Task.WhenAll(new[] { "a/rich", "a/parts", "a/same", "a/new", "b/outside" }.Select(key => bucket.PutAsync(key, [1])));
        await using WalrusBucketWatcher events = await bucket.Network.S3.WatchAsync(bucket.Name);

        S3RewindBody done = await s3.RewindAsync(bucket.Name, good, prefix: "a/");

        Assert.Equal((5, 1, 2, 1), (done.Keys, done.BroughtBack, done.Replaced, done.Hidden));
        Assert.Equal(["a/parts", "a/rich", "a/same", "a/sealed", "b/outside"], await bucket.ListAsync());
        Assert.Equal(TestBucket.Bytes(200_000), (await bucket.GetAsync("a/sealed", customerKey)).Body);
        Reply rich = await (bucket with { Key = null }).GetAsync("a/rich");
        Assert.Equal(("text/plain", "b"), (rich.Headers["Content-Type"], rich.Headers["x-amz-meta-a"]));
        Assert.Equal(["d"], (await bucket.GetAsync("a/rich?tagging")).All("Value"));
        Assert.Equal(etag, (await bucket.GetAsync("a/parts")).Headers["ETag"]);
        Assert.Equal(blobs, (await bucket.LocateAsync("a/parts")).BlobIds);
        Assert.Equal(0, (await s3.PlanAsync(bucket.Name, good, prefix: "a/")).Changes);
        List<string> sent = [];
        while (sent.Count < 4)
            sent.Add($"{await events.NextAsync()}");
        Assert.Equal(
            [
                "s3:ObjectRemoved:DeleteMarkerCreated a/new", "s3:ObjectCreated:Copy a/parts", "s3:ObjectCreated:Copy a/rich",
                "s3:ObjectCreated:Copy a/sealed",
            ],
            sent);
    }

    [Fact]
    public async Task The_new_version_survives_the_deletion_of_the_one_whose_bytes_it_shares()
    {
        (TestBucket bucket, S3Client s3) = await CreateAsync();
        string old = (await bucket.PutAsync("key", TestBucket.Bytes(1000))).Headers["x-amz-version-id"];
        DateTimeOffset good = await s3.MarkAsync(bucket.Name);
        await bucket.DeleteAsync("key");
        await s3.RewindAsync(bucket.Name, good);

        await s3.DeleteVersionAsync(bucket.Name, "key", old, CancellationToken.None);

        await bucket.AssertHoldsAsync("key", TestBucket.Bytes(1000));
    }

    [Fact]
    public async Task Keys_that_are_written_after_the_plan_are_skipped()
    {
        (TestBucket bucket, S3Client s3) = await CreateAsync();
        DateTimeOffset empty = await s3.MarkAsync(bucket.Name);
        await bucket.PutAsync("hidden", [1]);
        await bucket.PutAsync("rewritten", [1]);
        S3RewindBody plan = await s3.PlanAsync(bucket.Name, empty);
        await bucket.PutAsync("rewritten", [2]);
        await bucket.PutAsync("new", [2]);

        S3RewindBody done = await s3.FinishAsync(bucket.Name, plan);

        Assert.Equal((2, 1, 2), (plan.Hidden, done.Hidden, done.Skipped));
        Assert.Equal(["new", "rewritten"], await bucket.ListAsync());
    }

    [Fact]
    public async Task Without_undo_a_removed_version_is_not_replaced_by_an_older_one()
    {
        TestBucket bucket = await (await networks.CreateBucketAsync()).EnableLockAsync();
        S3Client s3 = bucket.CreateClient();
        await bucket.PutAsync("key", [1]);
        string removed = (await bucket.PutAsync("key", [2])).Headers["x-amz-version-id"];
        DateTimeOffset moment = await s3.MarkAsync(bucket.Name);
        await bucket.PutAsync("key", [3]);
        await bucket.DeleteAsync($"key?versionId={removed}");

        Assert.True(await s3.PlanAsync(bucket.Name, moment) is { HasUndo: false, Hidden: 1, Replaced: 0 });
    }

    [Fact]
    public async Task A_rewind_adds_only_the_lock_that_its_plan_has_shown()
    {
        (TestBucket bucket, S3Client s3) = await CreateAsync();
        await bucket.EnableLockAsync();
        await bucket.PutAsync("key", [1], "x-amz-object-lock-legal-hold: ON");
        DateTimeOffset good = await s3.MarkAsync(bucket.Name);
        await bucket.DeleteAsync("key");
        S3RewindBody plan = await s3.PlanAsync(bucket.Name, good);
        await bucket.SetAsync("?object-lock", "ObjectLockConfiguration", """
            <ObjectLockEnabled>Enabled</ObjectLockEnabled>
            <Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>3</Days></DefaultRetention></Rule>
            """);

        Assert.Equal("RewindRefused", (await Assert.ThrowsAsync<S3ClientException>(() => s3.FinishAsync(bucket.Name, plan))).Code);
        Assert.Empty(await bucket.ListAsync());

        Assert.Equal("governance mode for 3 days", (await s3.RewindAsync(bucket.Name, good)).Lock);
        Dictionary<string, string> headers = (await bucket.GetAsync("key")).Headers;
        Assert.Equal("GOVERNANCE", headers["x-amz-object-lock-mode"]);
        Assert.DoesNotContain("x-amz-object-lock-legal-hold", headers);
    }

    [Theory]
    [InlineData("", "[]")]
    [InlineData("", "{}")]
    [InlineData("", """{"prefix": null, "ago": "00:00:00"}""")]
    [InlineData("", """{"ago": "-01:00:00"}""")]
    [InlineData("", """{"ago": "999999.00:00:00"}""")]
    [InlineData("", """{"to": "9999-01-01T00:00:00Z"}""")]
    [InlineData("/apply", """{"prefix": "", "began": "9999-12-31T23:59:59.9999Z"}""")]
    public async Task An_invalid_request_is_rejected(string step, string body)
    {
        (TestBucket bucket, _) = await CreateAsync();

        (await bucket.SendAsync($"POST /_walrus/rewinds/{bucket.Name}{step}", body.ToUtf8())).Is("400 InvalidArgument");
    }

    [Fact]
    public async Task A_rewind_whose_snapshot_would_not_fit_changes_nothing_and_says_how_much_to_free()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 8 << 20);
        TestBucket bucket = await TestBucket.CreateAsync(network), filler = await TestBucket.CreateAsync(network, "filler");
        S3Client s3 = bucket.CreateClient();
        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromDays(1));
        string[] keys = [.. Enumerable.Range(0, 700).Select(static key => $"{key}".PadLeft(1000, '0'))];
        await Task.WhenAll(keys.Select(key => bucket.PutAsync(key, [])));
        DateTimeOffset good = await s3.MarkAsync(bucket.Name);
        await Task.WhenAll(keys.Select(bucket.DeleteAsync));
        await s3.TakeSnapshotAsync(default);
        int filled = 0;
        while ((await filler.SendAsync($"PUT {filled}", TestBucket.Bytes(200_000))).Status == 200)
            filled++;

        S3ClientException refusal = await Assert.ThrowsAsync<S3ClientException>(() => s3.RewindAsync(bucket.Name, good));

        Assert.Matches(@"QuotaExceeded.*Nothing was rewound.*would need [\d.]+ .iB more capacity", refusal.Message);
        Assert.Empty(await bucket.ListAsync());
        await Task.WhenAll(Enumerable.Range(0, filled).Select(key => filler.DeleteAsync($"{key}")));
        Assert.Equal(keys.Length, (await s3.RewindAsync(bucket.Name, good)).BroughtBack);
        await s3.TakeSnapshotAsync(default);
    }

    [Fact]
    [Suite(Suite.Scale)]
    public Task Rewinding_200_000_keys_takes_constant_memory_moves_no_bytes_and_lets_writes_through() => OwnProcess.RunAsync(async () =>
    {
        const int Keys = 200_000;
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 8L << 30, shards: 31);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        S3Client s3 = bucket.CreateClient();
        await network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromDays(1));
        await bucket.PutAsync("source", TestBucket.Bytes(200_000));
        DateTimeOffset before = await s3.MarkAsync(bucket.Name);
        await CopyRowsAsync(bucket, Keys, before.AddMilliseconds(1));
        BlobId[] blobs = [.. bucket.OwnedBlobs().Select(static blob => blob.BlobId)];
        DateTimeOffset full = await s3.MarkAsync(bucket.Name);
        Assert.Equal(Keys, (await s3.RewindAsync(bucket.Name, before)).Hidden);

        long start = Stopwatch.GetTimestamp();
        List<long> heap = [];
        S3RewindBody rewind = await s3.PlanAsync(bucket.Name, full);
        for (int step = 0; step == 0 || !rewind.IsComplete; step++)
        {
            long changed = step == 0 ? 0 : rewind.Changes;
            Task<S3RewindBody> applying = s3.ApplyRewindAsync(bucket.Name, rewind, default);
            await bucket.PutAsync($"written {step}", []);
            Assert.InRange((rewind = await applying).Changes - changed, 0, 200);
            if (step % 100 == 0)
                heap.Add(GC.GetTotalMemory(forceFullCollection: true));
        }

        Timing.Report("rewinding 200,000 keys", Stopwatch.GetElapsedTime(start), TimeSpan.FromMinutes(2));
        Assert.Equal(Keys, rewind.BroughtBack);
        Assert.True(heap.TakeLast(3).Min() - heap.Take(3).Max() < 8 << 20, $"The heap grew: {string.Join(' ', heap)}");
        Assert.Equal(blobs, bucket.OwnedBlobs().Select(static blob => blob.BlobId));
        await bucket.AssertHoldsAsync($"copy {Keys}", TestBucket.Bytes(200_000));
    });

    /// <summary>Adds copies of the bucket's only object directly to the catalog, which is much faster than sending them.</summary>
    private static Task CopyRowsAsync(TestBucket bucket, int count, DateTimeOffset time) => bucket.Service<CatalogDatabase>().WriteAsync(
        async db =>
        {
            const string Copied = "bucket, size, etag, algorithm, checksum, headers, parts, first_extent";
            long last = await db.NewIdAsync();
            db.LastId += count;
            db.Execute(
                $"""
                WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < $2)
                INSERT INTO object (id, key, modified, {Copied})
                SELECT $1 + n, CAST('copy ' || n AS blob), $3, {Copied} FROM numbers, object
                """,
                last, count, time);
            db.Execute("UPDATE extent SET refs = refs + $1", count);
        },
        CancellationToken.None);

    private async Task<(TestBucket, S3Client)> CreateAsync(Database database = Database.Sqlite)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        await bucket.Network.S3.SetUndoAsync(bucket.Name, TimeSpan.FromDays(1));
        return (bucket, bucket.CreateClient());
    }
}
