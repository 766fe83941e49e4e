using System.Diagnostics;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Catalog;

namespace Walrus.Scenario.Tests.S3.Catalog;

/// <summary>Tests reloading a catalog of many small files from its own backup and from its own snapshot.</summary>
[Needs(Tool.Postgres)]
public sealed class BulkLoadTests(Networks networks, ITestOutputHelper output)
{
    private const string Owner = "account a of network n";
    private const int FileBytes = 100, FilesPerQuilt = 250;

    [Fact]
    public Task Change_tracking_is_suspended_during_a_load_and_resumed_afterwards() => LoadAsync(names: 10_000);

    [Fact]
    [Suite(Suite.Scale)]
    [Needs(Tool.Postgres)]
    public async Task Catalog_with_a_million_objects_can_be_loaded() =>
        Timing.Report("loading a million names", (await LoadAsync(names: 1_000_000)).Max(), TimeSpan.FromMinutes(2));

    [Fact]
    public async Task Interrupted_restore_leaves_a_database_that_servers_refuse_to_open()
    {
        string database = await networks.Postgres.CreateDatabaseAsync(networks.NewName());
        using PostgresEngine engine = new(database);
        using MemoryStream rows = new();
        await WriteAsync(engine, db => SeedAsync(db, engine, FilesPerQuilt));
        await WriteAsync(engine, db => SnapshotFormat.SaveAsync(db, rows, onlyChanges: false));
        IEnumerable<ExtentCopy> unreadable = Enumerable.Range(0, 1).Select(static ExtentCopy (_) => throw new IOException("Unplugged."));
        SavedCatalog saved = new(Owner, DateTimeOffset.UtcNow, () => new MemoryStream(rows.ToArray()), unreadable);

        await Assert.ThrowsAsync<IOException>(() => CatalogBackup.ForPostgres(database).ImportAsync(saved, Stream.Null, static _ => { }));

        Task opening = WriteAsync(engine, db => CatalogSchema.MigrateAsync(db, engine, Owner));
        Assert.Contains("unfinished restore", (await Assert.ThrowsAsync<S3Exception>(() => opening)).Message, StringComparison.Ordinal);
    }

    /// <summary>Loads a catalog from a backup and from a snapshot, and returns the duration of each load.</summary>
    private async Task<TimeSpan[]> LoadAsync(int names)
    {
        string database = await networks.Postgres.CreateDatabaseAsync($"bulk_{names}");
        using PostgresEngine engine = new(database);
        await WriteAsync(engine, db => SeedAsync(db, engine, names));
        CatalogBackup catalog = CatalogBackup.ForPostgres(database);
        using MemoryStream rows = new(), packed = new();
        ExportTarget target = new(write => write(rows), static write => write(Stream.Null), packed);
        CatalogExport export = (await catalog.ExportAsync(target, static _ => { }))!;
        Assert.Equal((names, names), (export.Summary.Objects, export.PackedFiles));

        // The last copy simulates a different extent that had the same id before a restore.
        IEnumerable<ExtentCopy> files = PackedExtent.ReadAll(packed).Select((extent, index) =>
            new ExtentCopy(extent.Id, index == names - 1 ? extent.Created + 1 : extent.Created, extent.Blob, new byte[FileBytes]));
        List<long> progress = [];
        SavedCatalog saved = new(Owner, DateTimeOffset.UtcNow, () => new MemoryStream(rows.ToArray()), files);
        packed.Position = 0;
        long start = Stopwatch.GetTimestamp();
        Assert.Equal(names - 1, await catalog.ImportAsync(saved, otherHolds: Stream.Null, progress.Add));
        TimeSpan backup = Stopwatch.GetElapsedTime(start);
        Assert.Equal(2L * names, progress[^1]);
        await AssertLoadedAsync(engine, names, pending: names - 1);

        rows.Position = 0;
        start = Stopwatch.GetTimestamp();
        await WriteAsync(engine, db => SnapshotFormat.LoadAsync(db, rows));
        TimeSpan snapshot = Stopwatch.GetElapsedTime(start);
        await AssertLoadedAsync(engine, names, pending: 0);
        output.WriteLine($"{names:N0} names: {backup.TotalSeconds:F1} s from a backup, {snapshot.TotalSeconds:F1} s from a snapshot");
        return [backup, snapshot];
    }

    private static Task AssertLoadedAsync(PostgresEngine engine, long names, long pending) => WriteAsync(engine, async db =>
    {
        await db.RecountIfStaleAsync(engine);
        Assert.Equal(names, await db.CountObjectsAsync());
        Assert.Equal(pending * FileBytes, await db.NumberAsync("SELECT sum(length(data)) FROM extent WHERE blob IS NULL"));
        Assert.Equal((names - pending) * FileBytes, await db.NumberAsync("SELECT sum(live) FROM blob"));
        Assert.False((await SnapshotState.ReadAsync(db)).HasChanges);
        db.Execute("UPDATE bucket SET created = 1");
        Assert.True((await SnapshotState.ReadAsync(db)).HasChanges);
    });

    private static async Task SeedAsync(SqlSession db, PostgresEngine engine, int names)
    {
        await CatalogSchema.MigrateAsync(db, engine, Owner);
        await db.RunScriptAsync(
            $$"""
            SET LOCAL session_replication_role = replica;
            INSERT INTO bucket VALUES (1, 'photos', 'root', 0, 0);
            INSERT INTO blob (id, bucket, object_id, blob_id, units, end_epoch, size, live, touched, state)
            SELECT 10 + n, 1, sha256(int4send(n)), sha256(int8send(n)), 6, 53,
                {{FileBytes * FilesPerQuilt}}, {{FileBytes * FilesPerQuilt}}, 0, 0
            FROM generate_series(0, {{names / FilesPerQuilt - 1}}) n;
            INSERT INTO extent (id, bucket, refs, length, created, sealed_key, blob, first_column, end_column)
            SELECT 100000 + 2 * n, 1, 1, {{FileBytes}}, n, sha512(int4send(n)), 10 + n / {{FilesPerQuilt}}, 1, 2
            FROM generate_series(0, {{names - 1}}) n;
            INSERT INTO object (id, bucket, key, modified, size, etag, algorithm, checksum, headers, parts, first_extent)
            SELECT 100001 + 2 * n, 1, convert_to('photos/' || md5(n::text) || '.jpg', 'UTF8'), n, 84, md5(n::text), 'CRC32', 'AAAAAA==',
                '[]', sha256(int4send(n)), 100000 + 2 * n
            FROM generate_series(0, {{names - 1}}) n;
            UPDATE state SET last_id = (SELECT max(id) FROM object)
            """);
    }

    private static async Task WriteAsync(PostgresEngine engine, Func<SqlSession, Task> write)
    {
        await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
        db.AllowLongStatements();
        await write(db);
        await db.CommitAsync();
    }
}
