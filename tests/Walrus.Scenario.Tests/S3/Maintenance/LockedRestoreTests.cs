using System.Security.Cryptography;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Quilts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Pruning;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Journals;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests restoring locked versions with the same key. <c>RansomTests</c> covers real processes and a new key.</summary>
public sealed class LockedRestoreTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Locked_versions_are_restored_without_database_snapshot_or_blob_objects(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        Dictionary<string, byte[]> objects = await bucket.LockInEveryWayAsync(days: 100);
        string old = (await bucket.GetAsync("small")).Headers["x-amz-version-id"];
        await bucket.PutAsync("small", objects["small"] = [7], Locks.Header(days: 1));
        (await bucket.RetainAsync("small", days: 200)).Is("200");
        objects[$"small?versionId={old}"] = TestBucket.Bytes(1000);
        Dictionary<string, string> described = [];
        foreach (string target in objects.Keys)
            described[target] = await DescribeAsync(bucket, target);
        await bucket.DeleteAsync("large");

        await DestroyBlobsAsync(bucket);
        await SnapshotTests.LoseDatabaseAsync(bucket);

        // The second restore has nothing left to change.
        for (int run = 0; run < 2; run++)
        {
            S3LockedRestoreBody result = await RestoreAsync(bucket, new());
            Assert.Equal((1, objects.Count, 0, 0, 0), (result.Buckets, result.Versions, result.Unpaid, result.Failed, result.Forgeries));
            Assert.Equal(objects.Count, (await bucket.GetAsync("?versions")).All("VersionId").Length);
        }

        // By then, the blobs' first registrations have ended.
        await network.Clock.AdvanceEpochsAsync(9);
        foreach ((string target, byte[] bytes) in objects)
        {
            await bucket.AssertHoldsAsync(target, bytes);
            Assert.Equal(described[target], await DescribeAsync(bucket, target));
        }

        Assert.Empty(await bucket.VerifyAsync());
        Assert.Empty(bucket.Problems());
        (await bucket.SendAsync($"DELETE small?versionId={old}")).Is("403 AccessDenied");
    }

    [Fact]
    public async Task Restore_prefers_the_earliest_record_and_can_exclude_later_records()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("key", [1], Locks.Header(days: 10));
        string described = await DescribeAsync(bucket, "key");
        await bucket.WaitAsync(minutes: 1);
        DateTimeOffset theft = bucket.Service<NetworkClock>().GetUtcNow();
        await bucket.PutAsync("planted", [2], Locks.Header(days: 9000));

        MasterKey key = bucket.Service<S3Setup>().Key;
        (LockRecord real, LockRecord planted) = (await ReadRecordAsync("key"), await ReadRecordAsync("planted"));
        LockRecord[] forged =
        [
            real with { Extents = planted.Extents, Parts = planted.Parts, Until = planted.Until },
            real with { Id = long.MaxValue, Version = null, Key = "last id" },
            real with { Key = "header", Headers = new() { ["a"] = "b\nc" } },
            real with { Key = "no extents", Extents = [] },
            real with { BucketName = "_walrus" },
        ];
        foreach (byte[] file in new[] { LockRecord.Seal(key, forged), key.Seal("lock records", "[{}]"u8),
            RandomNumberGenerator.GetBytes(99) })
        {
            await bucket.Service<BlobWriter>().StoreRecordsAsync(
                [new QuiltInput(LockRecord.FileName, new MemoryBlobSource(file))], lockedEpoch: 0, CancellationToken.None);
        }

        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore-locked")).Is("409 SnapshotIsNewer");
        (await bucket.SendAsync("POST /_walrus/restore-locked", """{"befor": 1}"""u8.ToArray())).Is("400 InvalidArgument");
        (await SendAsync(bucket, new(OldKey: new byte[32], DiscardsSnapshot: true))).Is("404 NoSuchLockRecord");
        (await bucket.SendAsync("GET /")).Is("503 ServiceUnavailable");

        Assert.Equal(0, (await RestoreAsync(bucket, new(Before: theft, DiscardsSnapshot: true))).Forgeries);
        Assert.Equal(["key"], await bucket.ListAsync());

        S3LockedRestoreBody all = await RestoreAsync(bucket, new());
        Assert.Equal((2, 7, 0), (all.Versions, all.Forgeries, all.Failed));
        Assert.InRange(all.FirstForgery!.Value, theft, bucket.Service<NetworkClock>().GetUtcNow().AddSeconds(1));
        Assert.Equal(["key", "planted"], await bucket.ListAsync());
        await bucket.AssertHoldsAsync("key", [1]);
        Assert.Equal(described, await DescribeAsync(bucket, "key"));

        async Task<LockRecord> ReadRecordAsync(string name)
        {
            var quilt = Walrus.Core.Identifiers.BlobId.Parse((await bucket.GetReceiptAsync(name)).Records[0]);
            return LockRecord.Open(key, (await bucket.Service<BlobNetwork>().ReadFileAsync(quilt, LockRecord.FileName, default)).File)[0]!;
        }
    }

    [Fact]
    public async Task A_forged_record_stays_the_later_one_if_its_evidence_is_moved_to_the_front_and_backdated()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("key", [1], Locks.Header(days: 10));
        string described = await DescribeAsync(bucket, "key");
        await bucket.WaitAsync(minutes: 1);
        DateTimeOffset theft = bucket.Service<NetworkClock>().GetUtcNow();
        await network.Clock.AdvanceEpochsAsync(1);
        MasterKey key = bucket.Service<S3Setup>().Key;
        var quilt = Walrus.Core.Identifiers.BlobId.Parse((await bucket.GetReceiptAsync("key")).Records[0]);
        LockRecord real =
            LockRecord.Open(key, (await bucket.Service<BlobNetwork>().ReadFileAsync(quilt, LockRecord.FileName, default)).File)[0]!;
        byte[] forged = LockRecord.Seal(key, [real with { Modified = real.Modified.AddDays(-1) }]);
        await bucket.Service<BlobWriter>().StoreRecordsAsync(
            [new QuiltInput(LockRecord.FileName, new MemoryBlobSource(forged))], lockedEpoch: 0, CancellationToken.None);
        await network.Clock.AdvanceEpochsAsync(1);
        await SnapshotTests.LoseDatabaseAsync(bucket);
        await PruneAndReverseEvidenceAsync(bucket);

        S3LockedRestoreBody early = await RestoreAsync(bucket, new(Before: theft, DiscardsSnapshot: true));
        S3LockedRestoreBody all = await RestoreAsync(bucket, new());

        Assert.Equal((1, 0), (early.Versions, early.Forgeries));
        Assert.Equal((1, 1, 0), (all.Versions, all.Forgeries, all.Failed));
        Assert.InRange(all.FirstForgery!.Value, theft, DateTimeOffset.MaxValue);
        Assert.Equal(described, await DescribeAsync(bucket, "key"));
    }

    [Fact]
    public async Task Locked_restore_preserves_snapshot_data_and_newer_objects()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("saved", [1], Locks.Header(days: 10));
        await bucket.SetAsync("saved?tagging", "Tagging", "<TagSet><Tag><Key>set</Key><Value>later</Value></Tag></TagSet>");
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        string unsaved = (await bucket.PutAsync("key", [2], Locks.Header(days: 10))).Headers["x-amz-version-id"];

        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        await bucket.PutAsync("key", [3]);
        Assert.Empty((await RestoreAsync(bucket, new())).Renamed);
        await bucket.AssertHoldsAsync("key", [3]);
        await bucket.AssertHoldsAsync($"key?versionId={unsaved}", [2]);
        Assert.Equal(["later"], (await bucket.GetAsync("saved?tagging")).All("Value"));

        // In a database that was started from scratch, another version can have the same id.
        await bucket.Service<CatalogDatabase>().WriteAsync(
            db =>
                db.Execute("UPDATE object_version SET key = $1 WHERE version_id = $2", "other".ToUtf8(), unsaved), CancellationToken.None);
        string renamed = Assert.Single((await RestoreAsync(bucket, new())).Renamed);
        Assert.Equal([renamed], (await RestoreAsync(bucket, new())).Renamed);
        await bucket.AssertHoldsAsync($"key?versionId={renamed[^24..]}", [2]);
        await bucket.AssertHoldsAsync($"other?versionId={unsaved}", [2]);
    }

    internal static async Task DestroyBlobsAsync(TestBucket bucket)
    {
        foreach ((int index, BlobObject blob) in bucket.OwnedBlobs().Concat(bucket.OwnedBlobs(snapshots: true)).Index())
        {
            Command command = blob.Deletable ? new DeleteBlob(blob.Id)
                : index % 2 == 0 ? new BurnBlob(blob.Id)
                : new TransferObject(blob.Id, bucket.Network.Holder.Address);
            await bucket.Service<BlobAccount>().SubmitAsync([command], CancellationToken.None);
        }
    }

    /// <summary>Drops all blocks but the last, and stores their evidence backwards, with heights and times to match.</summary>
    private static async Task PruneAndReverseEvidenceAsync(TestBucket bucket)
    {
        ILedgerJournal journal = bucket.Network.Journal;
        List<JournalRecord> blocks =
            await journal.ReadAsync(1).Where(static record => LockEvidence.FindBlock(record) is not null).ToListAsync();
        List<LockFrame> frames = await bucket.Service<ILockEvidence>()
            .CollectAsync(AsyncEnumerable.Empty<ReadOnlyMemory<byte>>(), blocks[..^1].ToAsyncEnumerable(), CancellationToken.None)
            .Select(static frame => BcsFormat.FromBytes<LockFrame>(frame.Span)).ToListAsync();
        IEnumerable<LockFrame> reversed = frames.OfType<LockFrame.Placed>().Reverse()
            .Select(static (placed, index) => placed with { Height = (ulong)index + 1, TimestampMs = (ulong)index });
        var beginning = reversed.Append(frames[^1]).Select(static frame => BeginningPart.Evidence.Frame(BcsFormat.ToBytes(frame)));
        await journal.BeginAtAsync(blocks[^1], beginning.ToAsyncEnumerable());
    }

    private static Task<Reply> SendAsync(TestBucket bucket, S3LockedRestoreOrder order) =>
        bucket.SendAsync("POST /_walrus/restore-locked", JsonSerializer.SerializeToUtf8Bytes(order, S3Json.Default.S3LockedRestoreOrder));

    private static async Task<S3LockedRestoreBody> RestoreAsync(TestBucket bucket, S3LockedRestoreOrder order) =>
        (await SendAsync(bucket, order)).Is("200").Json(S3Json.Default.S3LockedRestoreBody);

    /// <summary>Returns all headers of a version, except those that change with every request or extension.</summary>
    private static async Task<string> DescribeAsync(TestBucket bucket, string target) => string.Join('\n',
        (await bucket.SendAsync($"HEAD {target}", headers: "x-amz-checksum-mode: ENABLED")).Is("200").Headers
            .Where(static header => header.Key is not ("Date" or "x-amz-request-id" or "x-walrus-end-epoch"))
            .Select(static header => $"{header}").Order(StringComparer.Ordinal));
}
