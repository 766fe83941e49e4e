using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.S3.Buckets;
using Walrus.S3.Extents;
using Walrus.S3.Keeping;
using Walrus.S3.Names;
using Walrus.S3.Objects;
using Walrus.S3.Signing;
using Walrus.Testing;

namespace Walrus.S3.Tests.Keeping;

public sealed class SnapshotTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_lost_database_comes_back_from_a_snapshot_and_its_increments(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network), reader = await bucket.WithNewKeyAsync("read-only=true");
        await bucket.WaitAsync(minutes: 1);
        Dictionary<string, byte[]> objects = [];
        for (int file = 0; file < 40; file++)
            await PutAsync($"é{file}", 60_000 + file);
        await PutAsync("large", 100_000);
        Assert.Equal(2, (await SnapshotAsync(bucket)).Length);

        await PutAsync("é0", 10);
        await SnapshotAsync(bucket);
        await bucket.DeleteAsync("é1");
        objects.Remove("é1");
        Assert.InRange(Assert.Single(await SnapshotAsync(bucket)).Size, 1UL, 2000UL);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("409 DatabaseIsCurrent");
        await bucket.DeleteAsync("large");
        await bucket.PutAsync("too late", TestBucket.Bytes(70_000));

        await LoseDatabaseAsync(bucket);
        Assert.Contains("walrus s3 restore", (await bucket.SendAsync("GET /")).Is("503 ServiceUnavailable").Text, StringComparison.Ordinal);
        await bucket.WaitAsync(minutes: 90);
        S3SnapshotBody restored = (await bucket.SendAsync("POST /_walrus/restore")).Is("200").Json(S3Json.Default.S3SnapshotBody);

        Assert.Equal((1, objects.Count), (restored.Buckets, restored.Objects));
        await PutAsync("afterwards", 20);
        await bucket.WaitAsync(minutes: 60);
        Assert.False((await bucket.LocateAsync("é2")).IsWaiting);
        Assert.Equal(objects.Keys.Order(StringComparer.Ordinal), await reader.ListAsync());
        foreach ((string key, byte[] bytes) in objects)
            await reader.AssertHoldsAsync(key, bytes);

        Task PutAsync(string key, int size) => bucket.PutAsync(key, objects[key] = TestBucket.Bytes(size));
    }

    [Fact]
    public async Task A_snapshot_of_SQLite_loads_into_PostgreSQL_and_a_wrong_key_or_version_is_refused()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", [1], "x-amz-meta-a: é");
        using MemoryStream snapshot = new();
        await bucket.Service<NameDatabase>().ReadAsync(db => SnapshotFormat.SaveAsync(db, snapshot, onlyChanges: false));
        using PostgresEngine engine = new(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        S3Options right = bucket.Service<S3Options>(), wrong = new() { Key = new MasterKey(new byte[32]), Folder = "", SpoolFolder = "" };

        await Open(right).WriteAsync(db => SnapshotFormat.LoadAsync(db, new MemoryStream(snapshot.ToArray())));

        Assert.Equal("é", (await FindAsync(right)).Headers["x-amz-meta-a"]);
        Assert.Contains("buckets.key", (await Assert.ThrowsAsync<S3Exception>(() => FindAsync(wrong))).Message, StringComparison.Ordinal);
        await Open(right).WriteAsync(static db => db.ExecuteAsync("INSERT INTO migration VALUES (99)"));
        Assert.Contains("version 99", (await Assert.ThrowsAsync<S3Exception>(() => FindAsync(right))).Message, StringComparison.Ordinal);

        NameDatabase Open(S3Options options) => ActivatorUtilities.CreateInstance<NameDatabase>(bucket.Network.Services(0), engine, options);

        Task<StoredObject> FindAsync(S3Options options) => Open(options).ReadAsync(async db => await db.GetObjectAsync(await db.GetBucketAsync(bucket.Name), "key"));
    }

    [Fact]
    public async Task A_label_that_another_account_has_copied_is_ignored()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        BlobAccount account = bucket.Service<BlobAccount>();
        await bucket.WaitAsync(minutes: 1);
        BlobObject real = Assert.Single(bucket.OwnedBlobs(snapshots: true));
        ObjectId fake = (await network.Client.StoreAsync("fake".ToUtf8(), owner: network.Holder.Address)).Object!.Value;

        await network.Holder.SubmitAsync(new ReplaceAttributes(fake, real.Attributes!), new TransferObject(fake, account.Address));
        await account.SubmitAsync([new DeleteBlob(real.Id)], CancellationToken.None);

        (await bucket.SendAsync("POST /_walrus/restore")).Is("404 NoSuchSnapshot");
        await bucket.WaitAsync(minutes: 60);
        Assert.NotEqual(fake, Assert.Single(bucket.OwnedBlobs(snapshots: true)).Id);
    }

    /// <summary>Takes a snapshot, and returns its blobs.</summary>
    private static async Task<BlobObject[]> SnapshotAsync(TestBucket bucket)
    {
        BlobObject[] before = bucket.OwnedBlobs(snapshots: true);
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        return [.. bucket.OwnedBlobs(snapshots: true).Except(before)];
    }

    /// <summary>The process that has a SQLite file restarts. PostgreSQL is replaced under a running one.</summary>
    private static async Task LoseDatabaseAsync(TestBucket bucket)
    {
        S3Options options = bucket.Service<S3Options>();
        if (options.PostgresConnection is null)
        {
            await bucket.Network.KillSiloAsync(0);
            Directory.Delete(options.Folder, recursive: true);
            await bucket.Network.RestartSiloAsync(0);
            return;
        }

        await using SqlSession db = await bucket.Service<ISqlEngine>().BeginAsync(writes: true);
        await db.RunScriptAsync("DROP SCHEMA walrus_s3 CASCADE; COMMIT");
        Assert.Equal(503, (await bucket.SendAsync("GET /")).Status);
    }
}
