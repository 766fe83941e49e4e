using System.Diagnostics;
using System.Reflection;
using Microsoft.Data.Sqlite;
using SQLitePCL;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.Scenario.Tests.S3.Catalog;

/// <summary>
/// Tests the counters and the index that make periodic work independent of the number of blobs. Rows are written with plain SQL.
/// </summary>
public sealed class UsageTests(Networks networks, ITestOutputHelper output) : IDisposable
{
    private const string Owner = "account a of network n";
    private const int Batch = 1024, Repeats = 15;

    private readonly TemporaryFolder _folder = new();

    /// <summary>
    /// The cost of a round. <c>Work</c> counts SQLite's instructions, or the rows and index entries that PostgreSQL reads.
    /// </summary>
    private sealed record Cost(long Work, TimeSpan Time);

    public void Dispose() => _folder.Dispose();

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Counters_stay_correct_when_rows_are_changed_by_plain_SQL(Database database)
    {
        using ISqlEngine engine = await CreateAsync(database, blobs: 100);
        string[] writes =
        [
            Insert(engine, 101, 200),
            "UPDATE blob SET live = 0 WHERE id % 5 = 0",
            "UPDATE blob SET live = live + 1, bucket = 9 WHERE id % 10 < 2",
            "UPDATE blob SET state = 2 WHERE id % 7 = 0",
            "UPDATE blob SET state = 0, units = 50 WHERE id % 14 = 0",
            "DELETE FROM blob WHERE bucket = 2 OR id < 20",
        ];
        foreach (string write in writes)
        {
            await WriteAsync(engine, db => db.RunScriptAsync(write));
            await AssertCountedAsync(engine);
        }
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Restore_that_bypasses_the_triggers_causes_a_recount(Database database)
    {
        using ISqlEngine engine = await CreateAsync(database, blobs: 100);
        using MemoryStream snapshot = new();
        await WriteAsync(engine, db => SnapshotFormat.SaveAsync(db, snapshot, onlyChanges: false));
        await WriteAsync(engine, db => db.RunScriptAsync(Insert(engine, 101, 200)));

        snapshot.Position = 0;
        await WriteAsync(engine, db => SnapshotFormat.LoadAsync(db, snapshot));
        await WriteAsync(engine, db => db.RecountIfStaleAsync(engine));

        await AssertCountedAsync(engine);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Waiting_files_are_counted_without_a_scan_also_if_only_their_own_stamp_is_stale(Database database)
    {
        using ISqlEngine engine = await CreateAsync(database, blobs: 100);
        Cost none = await MeasureAsync(engine, static (db, _) => FindWaitingAsync(db));
        await WriteAsync(engine, async db =>
        {
            string resume = await db.SuspendTriggersAsync();
            await db.RunScriptAsync($"""
                WITH RECURSIVE numbers (n) AS (SELECT 1001 UNION ALL SELECT n + 1 FROM numbers WHERE n < 6000)
                INSERT INTO extent (id, bucket, refs, length, created) SELECT n, 1, 1, 10, n FROM numbers;
                {resume}; UPDATE usage_stamp SET stamp = {engine.LoadStamp}, waiting_stamp = waiting_stamp - 1
                """);
        });

        await WriteAsync(engine, db => db.RecountIfStaleAsync(engine));
        await WriteAsync(engine, static db => db.RunScriptAsync(
            "UPDATE extent SET blob = 1 WHERE id > 5900; DELETE FROM extent WHERE id > 5800; ANALYZE extent"));

        await WriteAsync(engine, static async db =>
        {
            BucketUsage usage = (await db.MeasureUsageAsync())[1];
            Assert.Equal((4800, 48_000), (usage.PendingFiles, usage.PendingBytes));
        });
        Assert.InRange((await MeasureAsync(engine, static (db, _) => FindWaitingAsync(db))).Work, 0, 2 * none.Work + 500);

        static async Task FindWaitingAsync(SqlSession db)
        {
            await db.MeasureUsageAsync();
            await db.FindBusyBucketsAsync(TimeSpan.Zero, TimeSpan.Zero);
        }
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Paging_returns_every_due_blob_in_order_even_if_none_is_renewed(Database database)
    {
        using ISqlEngine engine = await CreateAsync(database, blobs: 100);
        await using SqlSession db = await engine.BeginAsync(SessionKind.Read);
        Renewal all = new(new(60), new(60), new(60));
        List<EndingBlob> seen = [];
        while (await db.FindEndingBlobsAsync(all, seen.LastOrDefault(), limit: 7) is { Count: > 0 } page)
            seen.AddRange(page);

        Assert.Equal(100, seen.Count);
        Assert.Equal(seen.Distinct().OrderBy(static blob => blob.EndEpoch), seen);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public Task Periodic_query_cost_does_not_grow_with_the_blob_count(Database database) => CompareAsync(database, blobs: 4000, repeats: 1);

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks)), Suite(Suite.Scale)]
    public async Task Periodic_work_for_three_million_blobs_takes_at_most_twice_as_long_as_for_300_000(Database database)
    {
        foreach ((string what, double ratio) in await CompareAsync(database, blobs: 300_000, Repeats))
            Timing.Report($"{what} on {database}, 3 million blobs against 300,000", ratio, target: 2);
    }

    /// <summary>Runs each round on a catalog and on one with ten times as many blobs, and returns the ratios of the durations.</summary>
    private async Task<Dictionary<string, double>> CompareAsync(Database database, int blobs, int repeats)
    {
        using ISqlEngine small = await CreateAsync(database, blobs), large = await CreateAsync(database, 10 * blobs);
        Dictionary<string, Func<SqlSession, ISqlEngine, Task>> rounds = new()
        {
            ["an idle round"] = IdleAsync,
            ["a sweep"] = static (db, _) => SweepAsync(db),
            ["a batch of renewals"] = static (db, _) => RenewAsync(db),
        };
        Dictionary<string, double> ratios = [];
        foreach ((string what, Func<SqlSession, ISqlEngine, Task> round) in rounds)
        {
            List<(Cost Small, Cost Large)> runs = [];
            while (runs.Count < repeats)
                runs.Add((await MeasureAsync(small, round), await MeasureAsync(large, round)));

            (TimeSpan before, TimeSpan after) = (runs.Min(static run => run.Small.Time), runs.Min(static run => run.Large.Time));
            output.WriteLine($"{what}: work {runs[^1].Small.Work} and {runs[^1].Large.Work}, times {before} and {after}");
            Assert.All(runs, static run => Assert.InRange(run.Large.Work, 1, 2 * run.Small.Work));
            ratios[what] = after / before;
        }

        return ratios;
    }

    /// <summary>
    /// Runs the queries of an idle round. The permanent blobs end before the threshold for deletable blobs, but are not due.
    /// </summary>
    private static async Task IdleAsync(SqlSession db, ISqlEngine engine)
    {
        Assert.Equal(0, (await db.CountEndingBlobsAsync(new Renewal(new(27), new(15), new(48)))).Due);
        Assert.Empty(await db.FindBusyBucketsAsync(TimeSpan.Zero, TimeSpan.Zero));
        Assert.Empty(await db.FindBucketsWithDueLocksAsync(db.Now));
        Assert.Empty(await db.ListWalkedBucketsAsync());
        Assert.False(await db.IsUsageStaleAsync(engine));
        Assert.Equal(3, (await db.MeasureUsageAsync()).Count);
        Assert.False((await SnapshotState.ReadAsync(db)).HasChanges);
    }

    private static async Task SweepAsync(SqlSession db)
    {
        await db.KeepSnapshotsAsync([]);
        db.ForgetGoneBlobs(TimeSpan.Zero);
        db.MarkLostRecordsPending();
        Assert.Empty(await db.FindLostBlobsAsync(Batch));
        Assert.Empty(await db.FindExposedQuiltsAsync(Batch));
        Assert.Empty(await db.FindDeadBlobsAsync(BlobTable.NoBucket, TimeSpan.Zero, Batch));
        Assert.Empty(await db.ListEmptiestBlobsAsync(db.Now, skipped: [], except: [], Batch));
        Assert.Empty(await db.ListMostlyDeadBlobsAsync(bucket: 1, TimeSpan.Zero, skipsHeld: true, Batch));
        Assert.Single(await db.FindUsesAsync([100]));
        Assert.Empty(await db.ListActiveHoldsAsync());
        Assert.NotNull(await db.FindBlobAsync((await db.ScanBlobsAsync(after: 100, limit: 10))[0].Object));
        Assert.Equal(110, await db.HoldPageAsync(hold: 1, after: 100, limit: 10));
    }

    /// <summary>Runs one batch of renewals at a time when all deletable blobs are due.</summary>
    private static async Task RenewAsync(SqlSession db)
    {
        List<EndingBlob> due = await db.FindEndingBlobsAsync(new Renewal(new(60), new(15), new(60)), after: null, Batch);
        Assert.Equal((Batch, 30), (due.Count, due[0].EndEpoch));
        Assert.True(await db.CountUnitsAsync() > 0);
        due.ForEach(blob => db.SetEndEpoch(blob.Object, new Epoch(80)));
        await db.FlushAsync();
    }

    /// <summary>Measures the cost of a round, and then rolls back its changes.</summary>
    private static async Task<Cost> MeasureAsync(ISqlEngine engine, Func<SqlSession, ISqlEngine, Task> round)
    {
        await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
        db.Now = DateTimeOffset.UtcNow;
        Func<Task<long>> readWork = engine.IsRemote ? () => CountTuplesAsync(db) : CountInstructions(db);
        long before = await readWork(), start = Stopwatch.GetTimestamp();
        await round(db, engine);
        TimeSpan time = Stopwatch.GetElapsedTime(start);
        return new Cost(await readWork() - before, time);
    }

    private static Task<long> CountTuplesAsync(SqlSession db) => db.NumberAsync(
        "SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relnamespace = to_regnamespace('walrus_s3')");

    private static Func<Task<long>> CountInstructions(SqlSession db)
    {
        FieldInfo[] fields = db.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic);
        SqliteConnection connection = fields.Select(field => field.GetValue(db)).OfType<SqliteConnection>().Single();
        const int Interval = 10;
        long instructions = 0;
        raw.sqlite3_progress_handler(connection.Handle, Interval, Count, null);
        return () => Task.FromResult(instructions);

        int Count(object state)
        {
            instructions += Interval;
            return 0;
        }
    }

    private static Task AssertCountedAsync(ISqlEngine engine) => WriteAsync(engine, async db =>
    {
        List<KeyValuePair<long, BucketUsage>> sums = await db.QueryAsync(
            """
            SELECT bucket, count(*) FILTER (WHERE state = 0), sum(units) FILTER (WHERE state = 0), count(*) FILTER (WHERE state = 2)
            FROM blob WHERE live > 0 GROUP BY bucket
            """,
            static row => KeyValuePair.Create(row.GetInt64(0), new BucketUsage(row.GetNumber(1), row.GetNumber(2), row.GetNumber(3))));
        Assert.Equal(sums.ToDictionary(), await db.MeasureUsageAsync());
        Assert.False(await db.IsUsageStaleAsync(engine));
    });

    private async Task<ISqlEngine> CreateAsync(Database database, int blobs)
    {
        ISqlEngine engine = database == Database.Sqlite
            ? new SqliteEngine(Path.Combine(_folder.Path, networks.NewName()))
            : new PostgresEngine(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        await WriteAsync(engine, async db =>
        {
            await CatalogSchema.MigrateAsync(db, engine, Owner);
            string resume = await db.SuspendTriggersAsync();
            await db.RunScriptAsync($"{Insert(engine, 1, blobs)}; {resume}; UPDATE usage_stamp SET stamp = NULL");
        });
        await WriteAsync(engine, db => CatalogSchema.MigrateAsync(db, engine, Owner));
        if (engine.IsRemote)
            await WriteAsync(engine, static db => db.RunScriptAsync("ANALYZE blob"));
        return engine;
    }

    /// <summary>Builds a statement that inserts blobs. Every fourth blob is permanent.</summary>
    private static string Insert(ISqlEngine engine, int first, int last)
    {
        string id = engine.IsRemote ? "CAST(lpad(CAST(n AS text), 32, '0') AS bytea)" : "CAST(printf('%032d', n) AS BLOB)";
        return $"""
            WITH RECURSIVE numbers (n) AS (SELECT {first} UNION ALL SELECT n + 1 FROM numbers WHERE n < {last})
            INSERT INTO blob (id, bucket, object_id, blob_id, units, end_epoch, size, live, touched, state, locked_epoch)
            SELECT n, 1 + n % 3, {id}, {id}, 6 + n % 11,
                CASE WHEN n % 4 = 0 THEN 20 ELSE 30 + n % 23 END, 1000, 1000, 0, 0, CASE WHEN n % 4 = 0 THEN 10 END
            FROM numbers
            """;
    }

    private static async Task WriteAsync(ISqlEngine engine, Func<SqlSession, Task> write)
    {
        await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
        db.AllowLongStatements();
        await write(db);
        await db.CommitAsync();
    }
}
