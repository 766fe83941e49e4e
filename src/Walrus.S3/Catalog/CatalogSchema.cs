namespace Walrus.S3.Catalog;

/// <summary>The catalog's schema, which is the same in SQLite and PostgreSQL.</summary>
/// <remarks>
/// <para>Each line names a table, and says what one of its rows represents.</para>
/// <code>
/// bucket               bucket
/// access_key           access key that is not in the configuration, with its encrypted secret and any extended properties
/// bucket_setting       bucket with settings, as one JSON document
/// object               S3 object, with its headers and parts. A part is a list of ranges of extents.
/// object_version       noncurrent version or delete marker
/// version_lock         version in compliance mode, with its lock records and whether a record still has to be written
/// upload               multipart upload in progress
/// part                 part that has arrived
/// extent               run of bytes, with its references, its encrypted key, and either the bytes or their place in a blob
/// blob                 blob object that S3 owns, with its live bytes, its encoding and its merge count
/// change               change since the last snapshot, written by triggers
/// state                the catalog itself. The only row holds its owner, the last row id and the last snapshot's number.
/// migration            applied migration
/// </code>
/// <para>
/// The other tables are described by the classes that create them. Triggers maintain the counters in the <c>_usage</c> tables, so even the
/// writes of older releases are counted. Snapshots and backups omit the counters, so a restore leaves them stale. The table
/// <c>usage_stamp</c> is used to detect stale counters.
/// </para>
/// </remarks>
internal static class CatalogSchema
{
    /// <summary>
    /// The tables that snapshots save, each with a filter column. Rows in which that column is 0 are skipped. Ids are unique across tables,
    /// except that a lock shares its version's id.
    /// </summary>
    public static readonly IReadOnlyList<(string Table, string Filter)> SavedTables =
    [
        ("access_key", "id"), ("bucket", "id"), ("object", "id"), ("upload", "id"), ("part", "id"), ("extent", "id"), ("blob", "bucket"),
        ("bucket_setting", "id"), ("object_version", "id"), ("version_lock", "id"), .. HoldTable.SavedTables,
    ];

    /// <summary>The first version whose blobs have encodings. A backup reads a catalog as it is, so it can meet an earlier one.</summary>
    public const int VersionOfEncodings = 5;

    // The number of saved tables that the first migration created. The third added two more, and the fourth added one.
    private const int FirstSavedTables = 7;

    // Append a step for each change, and never edit a released one. A new column needs a default, so that older snapshots still load.
    private static readonly Func<ISqlEngine, string>[] Migrations =
        [CreateTables, static _ => AddReclaiming, AddSettingsAndVersions, AddPermanentLocks, AddEncodingsAndEvents];

    private const string AddReclaiming = """
        ALTER TABLE state ADD COLUMN snapshot_token text;
        ALTER TABLE state ADD COLUMN snapshot_last_id bigint;
        ALTER TABLE object ADD COLUMN first_extent bigint;
        ALTER TABLE blob ADD COLUMN released bigint NOT NULL DEFAULT 0;
        ALTER TABLE blob ADD COLUMN purge_at bigint;
        CREATE INDEX blob_purging ON blob (purge_at) WHERE purge_at IS NOT NULL
        """;

    // Release 1.0 checks the schema version only at startup. It would overwrite object versions and delete locked objects, so this
    // PostgreSQL trigger rejects its writes as soon as any bucket has settings.
    private const string FenceOlderWriters = """
        CREATE FUNCTION refuse_older_writer() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            IF EXISTS (SELECT FROM walrus_s3.bucket_setting) THEN RAISE 'Buckets have settings that this release does not know.'; END IF;
            RETURN NULL; END $$;
        CREATE TRIGGER fence BEFORE INSERT OR DELETE ON object FOR EACH STATEMENT
            WHEN (current_setting('walrus.knows_settings', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION refuse_older_writer();
        CREATE TRIGGER fence BEFORE INSERT OR DELETE ON bucket FOR EACH STATEMENT
            WHEN (current_setting('walrus.knows_settings', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION refuse_older_writer();
        """;

    // Blocks release 1.0, whose maintenance would move files out of permanent quilts. The trigger is on a column that every write updates.
    private const string FenceOlderMaintenance = """
        CREATE TRIGGER fence BEFORE UPDATE OF last_id ON state FOR EACH STATEMENT
            WHEN (current_setting('walrus.knows_settings', true) IS DISTINCT FROM 'on') EXECUTE FUNCTION refuse_older_writer();
        """;

    public static int Version => Migrations.Length;

    /// <summary>Returns the tables to save from a database of this version.</summary>
    public static (string Table, string Filter)[] SavedTablesOf(long version, bool hasHolds) => hasHolds
        ? [.. SavedTables]
        : [.. SavedTables.Take(FirstSavedTables + version switch { < 3 => 0, 3 => 2, _ => 3 })];

    /// <summary>Lets a write pass the trigger that blocks older releases.</summary>
    public static void AnnounceRelease(SqlSession db, ISqlEngine engine)
    {
        if (engine.IsRemote)
            db.Execute("SET LOCAL walrus.knows_settings = 'on'");
    }

    public static Task<long> ReadLoadStampAsync(this SqlSession db, ISqlEngine engine) => db.NumberAsync($"SELECT {engine.LoadStamp}");

    public static Task<long> ReadVersionAsync(this SqlSession db) => db.NumberAsync("SELECT max(version) FROM migration");

    /// <summary>Migrates the schema, and throws if the database has another owner. The session must hold the write lock.</summary>
    public static async Task MigrateAsync(SqlSession db, ISqlEngine engine, string owner)
    {
        AnnounceRelease(db, engine);
        await db.RunScriptAsync($"{engine.CreateSchema} CREATE TABLE IF NOT EXISTS migration (version bigint PRIMARY KEY)");
        long found = await db.ReadVersionAsync();
        if (found > Version)
        {
            throw S3Exception.ServiceUnavailable(
                $"The S3 database has version {found}, but this server knows only {Version}. Run the newer release.");
        }

        if (found < Version)
            db.AllowLongStatements();
        for (long version = found; version < Version; version++)
            await db.RunScriptAsync($"{Migrations[version](engine)}; INSERT INTO migration VALUES ({version + 1})");
        db.Execute("UPDATE state SET owner = $1 WHERE owner IS NULL", owner);
        if (await db.FindAsync("SELECT owner FROM state", static row => row.GetString(0)) is var actual && actual != owner)
        {
            throw S3Exception.ServiceUnavailable(
                $"The S3 database belongs to {actual}, but this process has {owner}. "
                + "Give it the matching buckets.key, or another database.");
        }

        await AddUnversionedAsync(db, engine);
        if (found < VersionOfEncodings)
            db.Execute(DeletableBlobs.MarkUnknownMoves);
    }

    /// <summary>Returns whether the role may create a schema. An administrator may have created the catalog's for it.</summary>
    public static async Task<bool> MayStartOverAsync(SqlSession db) =>
        await db.NumberAsync("SELECT has_database_privilege(current_database(), 'CREATE')::int::bigint") == 1;

    /// <summary>Renames the catalog's schema in PostgreSQL, and creates an empty one. Returns the new name.</summary>
    public static async Task<string> StartOverAsync(SqlSession db, ISqlEngine engine, DateTimeOffset time)
    {
        string aside = FormattableString.Invariant($"walrus_s3_replaced_{time.UtcDateTime:yyyyMMdd_HHmmssfff}");
        string owner = (await db.FindAsync("SELECT owner FROM state", static row => row.GetString(0)))!;
        await db.RunScriptAsync($"ALTER SCHEMA walrus_s3 RENAME TO {aside}");
        await MigrateAsync(db, engine, owner);
        return aside;
    }

    /// <summary>
    /// Adds the counters, indexes and hold tables if they are missing. Releases from 1.2 on added them without a new schema version.
    /// </summary>
    private static async Task AddUnversionedAsync(SqlSession db, ISqlEngine engine)
    {
        if (await db.NumberAsync(engine.CountTables, "blob_usage") == 0)
        {
            db.AllowLongStatements();
            await db.RunScriptAsync($"{EndingBlobs.CreateIndex}; {BlobTable.CreateSparseIndex}; {UsageTable.Create(engine)}");
        }

        if (await db.NumberAsync(engine.CountTables, HoldTable.Holds) == 0)
        {
            db.AllowLongStatements();
            await db.RunScriptAsync($"{BlobTable.CreateSweepIndexes}; {ProgressTable.Create}; {HoldTable.Create(engine)}");
            foreach (CounterTable counter in CounterTable.OfObjects)
                await db.RunScriptAsync(counter.Create(engine));
            db.Execute(UsageTable.MarkStale);
        }

        if (await db.NumberAsync(engine.CountTables, DeletableBlobs.Index) == 0)
        {
            db.AllowLongStatements();
            await db.RunScriptAsync($"{DeletableBlobs.CreateIndex}; {SparseBlobs.CreateIndex}");
            db.Execute(DeletableBlobs.MarkUnknownMoves);
        }

        if (await db.NumberAsync(engine.CountTables, PublicObjects.Index) == 0)
        {
            db.AllowLongStatements();
            await db.RunScriptAsync(PublicObjects.CreateIndexes);
        }

        if (await db.NumberAsync(engine.CountTables, ReplacedBlobs.Table) == 0)
            await db.RunScriptAsync(ReplacedBlobs.Create(engine));
        if (await db.NumberAsync(engine.CountTables, CounterTable.Waiting.Name) == 0)
            await db.RunScriptAsync($"{CounterTable.Waiting.Create(engine)}; {UsageTable.AddWaitingStamp}");
        if (engine.IsRemote && await db.NumberAsync(engine.CountTables, CommitMark.Table) == 0)
            await db.RunScriptAsync(CommitMark.Create);
        await db.RecountIfStaleAsync(engine);
    }

    // The column "compact" holds the number of a BucketEncoding.
    // From this version on, an extent with a first_column but no end_column is in a pack, at that byte offset.
    private static string AddEncodingsAndEvents(ISqlEngine engine) => $"""
        ALTER TABLE blob ADD COLUMN compact bigint NOT NULL DEFAULT 0;
        ALTER TABLE blob ADD COLUMN mergeable bigint NOT NULL DEFAULT 0;
        ALTER TABLE blob ADD COLUMN merges bigint NOT NULL DEFAULT 0;
        ALTER TABLE blob ADD COLUMN moved bigint NOT NULL DEFAULT 0;
        {MovableBlobs.CreateIndexes};
        {SpaceTable.Create(engine)};
        {SpaceTable.Recount};
        {EventFeedTable.Create(engine)};
        {WebhookTable.Create}
        """;

    private static string AddPermanentLocks(ISqlEngine engine) => $"""
        ALTER TABLE blob ADD COLUMN locked_epoch bigint;
        CREATE INDEX blob_locked ON blob (end_epoch) WHERE locked_epoch > end_epoch;
        CREATE TABLE version_lock (
            id {engine.Id}, bucket bigint NOT NULL, pending bigint, locked_until bigint NOT NULL, first_record bigint, last_record bigint);
        CREATE INDEX version_lock_pending ON version_lock (pending) WHERE pending IS NOT NULL;
        CREATE INDEX version_lock_ending ON version_lock (locked_until) WHERE pending IS NULL;
        {(engine.IsRemote ? FenceOlderMaintenance : "")}
        {engine.TrackChanges("version_lock", "id")};
        {LockTable.AddMissingRows}
        """;

    private static string AddSettingsAndVersions(ISqlEngine engine) => $"""
        ALTER TABLE object ADD COLUMN attributes text;
        ALTER TABLE object ADD COLUMN version_id text;
        ALTER TABLE upload ADD COLUMN attributes text;
        CREATE TABLE bucket_setting (
            id {engine.Id}, bucket bigint NOT NULL UNIQUE, document text NOT NULL, is_walked bigint NOT NULL, used bigint);
        CREATE INDEX bucket_setting_walked ON bucket_setting (bucket) WHERE is_walked = 1;

        CREATE TABLE object_version (
            id {engine.Id}, bucket bigint NOT NULL, key {engine.Bytes} NOT NULL, age bigint NOT NULL, version_id text, superseded bigint,
            modified bigint NOT NULL, size bigint NOT NULL, etag text NOT NULL, algorithm text NOT NULL, checksum text NOT NULL,
            upload text, headers text NOT NULL, parts {engine.Bytes} NOT NULL, first_extent bigint, attributes text,
            UNIQUE (bucket, key, age));
        CREATE INDEX object_version_latest ON object_version (bucket, key) WHERE superseded IS NULL;
        CREATE INDEX object_version_null ON object_version (bucket, key) WHERE version_id IS NULL;

        {(engine.IsRemote ? FenceOlderWriters : "")}
        {string.Join(";\n", SavedTables.Skip(FirstSavedTables).Take(2).Select(saved => engine.TrackChanges(saved.Table, saved.Filter)))}
        """;

    private static string CreateTables(ISqlEngine engine) => $"""
        CREATE TABLE state (
            owner text, last_id bigint NOT NULL, snapshot_number bigint NOT NULL, snapshot_head {engine.Bytes}, snapshot_time bigint);
        INSERT INTO state (last_id, snapshot_number) VALUES (0, 0);
        CREATE TABLE change (id {engine.Id}, row_id bigint NOT NULL);

        CREATE TABLE access_key (
            id {engine.Id}, name text NOT NULL UNIQUE, secret {engine.Bytes} NOT NULL, owner text NOT NULL, bucket text,
            read_only bigint NOT NULL, created bigint NOT NULL);
        CREATE TABLE bucket (
            id {engine.Id}, name text NOT NULL UNIQUE, owner text NOT NULL, is_public bigint NOT NULL, created bigint NOT NULL);
        CREATE TABLE object (
            id {engine.Id}, bucket bigint NOT NULL, key {engine.Bytes} NOT NULL, modified bigint NOT NULL, size bigint NOT NULL,
            etag text NOT NULL, algorithm text NOT NULL, checksum text NOT NULL, upload text, headers text NOT NULL,
            parts {engine.Bytes} NOT NULL, UNIQUE (bucket, key));

        CREATE TABLE upload (
            id {engine.Id}, bucket bigint NOT NULL, key {engine.Bytes} NOT NULL, token {engine.Bytes} NOT NULL, created bigint NOT NULL,
            algorithm text, is_composite bigint NOT NULL, headers text NOT NULL, UNIQUE (bucket, key, token));
        CREATE TABLE part (
            id {engine.Id}, upload bigint NOT NULL, number bigint NOT NULL, modified bigint NOT NULL, content {engine.Bytes} NOT NULL,
            UNIQUE (upload, number));

        CREATE TABLE extent (
            id {engine.Id}, bucket bigint NOT NULL, refs bigint NOT NULL, length bigint NOT NULL, created bigint NOT NULL,
            sealed_key {engine.Bytes}, blob bigint, first_column bigint, end_column bigint, data {engine.Bytes});
        CREATE INDEX extent_waiting ON extent (bucket, created) WHERE blob IS NULL;
        CREATE INDEX extent_stored ON extent (blob) WHERE blob IS NOT NULL;

        CREATE TABLE blob (
            id {engine.Id}, bucket bigint NOT NULL, object_id {engine.Bytes} NOT NULL UNIQUE, blob_id {engine.Bytes} NOT NULL,
            units bigint NOT NULL, end_epoch bigint NOT NULL, size bigint NOT NULL, live bigint NOT NULL, touched bigint NOT NULL,
            state bigint NOT NULL);
        CREATE INDEX blob_ending ON blob (end_epoch) WHERE state = 0 AND size > 0;
        CREATE INDEX blob_dying ON blob (touched) WHERE 2 * live <= size;

        {engine.CreateFunctions}
        {string.Join(";\n", SavedTables.Take(FirstSavedTables).Select(saved => engine.TrackChanges(saved.Table, saved.Filter)))}
        """;
}
