using System.Diagnostics.Metrics;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Walrus.Client.S3;
using Walrus.Core.Encoding;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.S3.Protocol;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

public sealed class MaintenanceTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Small_files_are_packed_rewritten_and_finally_deleted(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        for (int file = 0; file < 12; file++)
            await bucket.PutAsync($"{file}", TestBucket.Bytes(1000 + file));
        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(30));
        await bucket.PutAsync("straggler", [1]);
        Assert.Empty(bucket.OwnedBlobs());

        await bucket.WaitAsync(minutes: 1);
        Assert.Equal((2, true), (bucket.OwnedBlobs().Length, (await bucket.LocateAsync("straggler")).IsWaiting));
        await bucket.WaitAsync(minutes: 4);
        Assert.Equal((3, false), (bucket.OwnedBlobs().Length, (await bucket.LocateAsync("straggler")).IsWaiting));

        (string mostlyDead, string mostlyAlive) = ((await bucket.LocateAsync("0")).BlobIds[0], (await bucket.LocateAsync("6")).BlobIds[0]);
        foreach (string key in new[] { "0", "1", "2", "3", "6", "7", "straggler" })
            await bucket.DeleteAsync(key);
        await bucket.WaitAsync(minutes: 60);
        string rewritten = (await bucket.LocateAsync("4")).BlobIds[0];
        Assert.NotEqual(mostlyDead, rewritten);
        Assert.Equivalent(
            new[] { rewritten, mostlyAlive }, bucket.OwnedBlobs().Select(static blob => blob.BlobId.ToString()), strict: true);

        foreach (int file in new[] { 4, 5, 8, 9, 10, 11 })
        {
            await bucket.AssertHoldsAsync($"{file}", TestBucket.Bytes(1000 + file));
            await bucket.DeleteAsync($"{file}");
        }

        await bucket.WaitAsync(minutes: 90);
        Assert.Empty(bucket.OwnedBlobs());
        Assert.Empty(bucket.Problems());
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Deleted_public_file_is_purged_within_a_day_from_a_mostly_live_quilt(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket open = await TestBucket.CreateAsync(network, "open", isPublic: true), closed = await TestBucket.CreateAsync(network);
        for (int file = 0; file < 12; file++)
            await (file < 6 ? open : closed).PutAsync($"{file % 6}", TestBucket.Bytes(1000 + file));
        await open.WaitAsync(minutes: 5);
        string patch = $"/v1/blobs/by-quilt-patch-id/{(await open.GetAsync("0")).Headers["x-walrus-quilt-patch-id"]}";
        string[] encrypted = (await closed.LocateAsync("1")).BlobIds;
        await open.DeleteAsync("0");
        await closed.DeleteAsync("0");
        Assert.Equal(TestBucket.Bytes(1000), await network.Gateway.GetByteArrayAsync(patch));

        for (int hours = 0; hours < 24; hours += 3)
            await network.Clock.AdvanceAsync(TimeSpan.FromHours(3));

        Assert.Equal(HttpStatusCode.NotFound, (await network.Gateway.GetAsync(patch)).StatusCode);
        await open.AssertHoldsAsync("1", TestBucket.Bytes(1001));
        Assert.Equal(encrypted, (await closed.LocateAsync("1")).BlobIds);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Blobs_of_failed_uploads_are_deleted_and_blobs_of_open_uploads_are_kept(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.WaitAsync(minutes: 1);
        string upload = await bucket.StartUploadAsync("open");
        string etag = (await bucket.PutAsync($"open?uploadId={upload}&partNumber=1", TestBucket.Bytes(100_000))).Headers["ETag"];
        (await bucket.SendAsync("PUT damaged", TestBucket.Bytes(2_000_000), "x-amz-checksum-crc32: AAAAAA==")).Is("400 BadDigest");
        await bucket.Service<BlobWriter>()
            .StoreAsync([new MemoryBlobSource(TestBucket.Bytes(100))], new StorePlan(StorePurpose.Upload), CancellationToken.None);
        await network.Client.StoreAsync("a gift".ToUtf8(), permanent: true, owner: bucket.Service<BlobAccount>().Address);
        StoredBlob foreign = await network.Client.StoreAsync("not of S3".ToUtf8());
        Assert.Equal(4, bucket.OwnedBlobs().Length);

        await bucket.WaitAsync(minutes: 60);

        Assert.Single(bucket.OwnedBlobs());
        await network.AssertAvailableAsync(foreign.BlobId);
        (await bucket.CompleteAsync("open", upload, [(1, etag)])).Is("200");
        await bucket.AssertHoldsAsync("open", TestBucket.Bytes(100_000));
    }

    [Theory]
    [InlineData(10, "200")]
    [InlineData(60, "503 SlowDown")]
    public async Task A_slow_upload_keeps_its_blobs_and_a_stalled_one_is_refused(int pause, string outcome)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        int blob = (int)bucket.Service<BlobSizes>().ExtentBytes(BucketEncoding.Full);
        byte[] bytes = TestBucket.Bytes(2 * blob + 700_000);
        Pipe body = new(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        DefaultHttpContext http =
            new() { Request = { Method = "PUT", Host = new("localhost"), ContentLength = bytes.Length, Body = body.Reader.AsStream() } };
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = new S3Signer(
            new Uri(network.S3.Url), network.S3.AccessKey, network.S3.SecretKey, TimeProvider.System)
            .Presign(HttpMethod.Put, "/bucket/slow", TimeSpan.FromHours(1)).PathAndQuery;
        using MemoryStream answer = new();
        http.Response.Body = answer;

        Task storing = bucket.Service<S3Api>().HandleAsync(http);
        await body.Writer.WriteAsync(bytes.AsMemory(0, 2 * blob + 100_000));
        for (int sent = 2 * blob + 100_000; sent < bytes.Length && !storing.IsCompleted; sent += 100_000)
        {
            await bucket.WaitAsync(pause);
            await Task.WhenAny(storing, body.Writer.WriteAsync(bytes.AsMemory(sent, 100_000)).AsTask());
        }

        await body.Writer.CompleteAsync();
        await storing;
        new Reply(http.Response.StatusCode, answer.ToArray(), []).Is(outcome);
        if (outcome == "200")
            await bucket.AssertHoldsAsync("slow", bytes);
        else
            Assert.Empty(await bucket.ListAsync());
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task Copy_outlives_its_source_bucket_and_the_maximum_blob_lifetime()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Postgres, epoch: TimeSpan.FromMinutes(1));
        TestBucket first = await TestBucket.CreateAsync(network, "first"), second = await TestBucket.CreateAsync(network, "second");
        await first.PutAsync("key", TestBucket.Bytes(70_000));
        await second.PutAsync("key", [], "x-amz-copy-source: first/key");
        await first.DeleteAsync("key");
        await first.DeleteAsync("");

        await network.Clock.AdvanceEpochsAsync(55);

        await second.AssertHoldsAsync("key", TestBucket.Bytes(70_000));
        Assert.InRange((await second.LocateAsync("key")).EndEpoch!.Value, 56 + 26, 56 + 53);
        Assert.Contains(second.OwnedBlobs(snapshots: true), static snapshot => snapshot.End.Value >= 56 + 26);
        await network.AssertConservedAsync();
    }

    [Fact]
    public async Task Account_without_WAL_rejects_uploads_but_allows_reads_and_deletes()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        BlobAccount account = bucket.Service<BlobAccount>();
        await bucket.PutAsync("key", TestBucket.Bytes(70_000));
        await bucket.WaitAsync(minutes: 15);
        await network.Holder.SubmitAsync(new BurnWal(network.Holder.Balance));
        await account.SubmitAsync([new BurnWal(account.Balance - 1000)], CancellationToken.None);

        Assert.Contains(
            $"send-wal --to {account.Address}", (await bucket.SendAsync("PUT small", [1])).Is("403 QuotaExceeded").Text,
            StringComparison.Ordinal);
        Assert.Equal(3UL, (await bucket.GetAsync("/_walrus/status")).Json(S3Json.Default.S3StatusBody).EpochsCovered);
        await bucket.AssertHoldsAsync("key", TestBucket.Bytes(70_000));

        // No new snapshot can be paid for, and the last one still references the blob.
        await bucket.DeleteAsync("key");
        await bucket.WaitAsync(minutes: 60);
        Assert.Single(bucket.OwnedBlobs());
        Assert.Equal(["s3_funds_low", "s3_maintenance_failing"], bucket.Problems());
    }

    [Fact]
    public async Task A_task_that_a_brief_outage_of_the_database_has_stopped_runs_again_within_seconds()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        CatalogDatabase catalog = bucket.Service<CatalogDatabase>();
        await bucket.PutAsync("key", [1]);
        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(290));
        await RunAsync("""
            CREATE TRIGGER outage BEFORE UPDATE OF last_id ON state WHEN EXISTS (SELECT 1 FROM blob WHERE bucket <> 0)
            BEGIN SELECT RAISE(ABORT, 'The commit fails.'); END
            """);

        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(20));
        Assert.NotEqual(0, catalog.Failures);
        await RunAsync("DROP TRIGGER outage");
        Assert.Empty(bucket.Problems());
        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(20));

        Assert.False((await bucket.LocateAsync("key")).IsWaiting);

        Task RunAsync(string script) => catalog.WriteAsync(db => db.RunScriptAsync(script), CancellationToken.None);
    }

    [Fact]
    public async Task Catalog_is_reported_as_unsaved_when_the_first_snapshot_fails()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        await network.Holder.SubmitAsync(new BurnWal(network.Holder.Balance));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        (IMeterFactory meters, double seconds) = (bucket.Service<IMeterFactory>(), 0);
        using MeterListener listener = new();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "walrus.s3.unsaved.time" && instrument.Meter.Scope == meters)
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => seconds = value);
        listener.Start();

        await bucket.Service<CatalogDatabase>().WriteAsync(
            static db => db.Execute("UPDATE bucket SET created = $1", DateTimeOffset.UtcNow.AddHours(-2)), CancellationToken.None);
        await bucket.WaitAsync(minutes: 1);

        Assert.Empty(bucket.OwnedBlobs(snapshots: true));
        Assert.Equal(2, seconds / 3600, tolerance: 0.1);
    }

    [Fact]
    public async Task Small_uploads_and_all_reads_succeed_without_a_quorum()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await Task.WhenAll(new[] { 1000, 1001, 70_000 }.Select(size => bucket.PutAsync($"{size}", TestBucket.Bytes(size))));
        await bucket.WaitAsync(minutes: 5);
        await network.Nodes[0].StopAsync();
        await network.Nodes[1].StopAsync();

        await bucket.PutAsync("1", TestBucket.Bytes(1));
        Assert.Equal("5", (await bucket.SendAsync("PUT large", TestBucket.Bytes(70_000))).Is("503 SlowDown").Headers["Retry-After"]);

        foreach (int size in new[] { 1, 1000, 1001, 70_000 })
            await bucket.AssertHoldsAsync($"{size}", TestBucket.Bytes(size));
        await network.Nodes[2].StopAsync();
        (await bucket.SendAsync("GET 70000")).Is("503 ServiceUnavailable");
    }
}
