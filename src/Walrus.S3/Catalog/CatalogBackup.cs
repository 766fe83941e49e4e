using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Storage.Postgres;

namespace Walrus.S3.Catalog;

/// <summary>
/// Describes a catalog. <c>Owner</c> identifies the account and the network. An empty catalog has no buckets and no access keys.
/// </summary>
internal sealed record CatalogSummary(string Owner, long Version, long Buckets, long Objects, bool IsEmpty)
{
    /// <summary>All holds, including those that have ended.</summary>
    public IReadOnlyList<HoldState> Holds { get; init; } = [];

    /// <summary>The entries of <see cref="Catalog.RevokedKeys"/>.</summary>
    public IReadOnlyList<string> RevokedKeys { get; init; } = [];

    /// <summary>The <see cref="CommitMark.Generation"/> of a cluster's catalog, or 0.</summary>
    public long Generation { get; init; }

    /// <inheritdoc cref="SnapshotState.LastId"/>
    public long LastId { get; init; }

    public bool IsUnfinished => Owner.StartsWith(CatalogImport.Unfinished, StringComparison.Ordinal);

    public bool BelongsTo(string network) => Owner.EndsWith($" {network}", StringComparison.Ordinal);

    public bool IsOwnedBy(string account) => Owner.Contains($" {account} ", StringComparison.Ordinal);
}

/// <summary>The result of exporting a catalog, with the number of movable files that must be copied and the number that are held.</summary>
internal sealed record CatalogExport(CatalogSummary Summary, long PackedFiles, long HeldFiles);

/// <summary>
/// The destination of an export. <c>PackedList</c> receives the <see cref="PackedExtent"/> entries that have to be copied.
/// </summary>
internal sealed record ExportTarget(BackupEntry Rows, BackupEntry PendingFiles, Stream PackedList)
{
    /// <summary>The backup's hold, and the entry that lists the files in its quilts.</summary>
    public (long Number, BackupEntry List)? Hold { get; init; }

    /// <summary>Receives each blob that has a file. If this is set, the backup copies whole blobs, so no packed files are listed.</summary>
    public Action<BlobId>? UsedBlob { get; init; }
}

/// <summary>Calls <paramref name="write"/> with the stream of an entry in the backup.</summary>
internal delegate Task<long> BackupEntry(Func<Stream, Task<long>> write);

/// <summary>
/// Gives <c>walrus backup</c> and <c>walrus restore</c> access to the catalog from outside the server. Failures throw an
/// <see cref="IOException"/>, or an <see cref="InvalidDataException"/> if the database is damaged.
/// </summary>
internal abstract class CatalogBackup
{
    private const int SqliteCorrupt = 11, SqliteNotADatabase = 26;

    /// <summary>A description of the database for use in messages.</summary>
    public abstract string Place { get; }

    public static CatalogBackup ForSqlite(string folder) => new InSqlite(folder);

    public static CatalogBackup ForPostgres(string connection) => new InPostgres(connection);

    /// <summary>Describes the catalog without creating it. Returns null if it does not exist.</summary>
    public Task<CatalogSummary?> DescribeAsync() => ReadAsync(static (_, summary) => Task.FromResult(summary));

    /// <summary>Exports a consistent state of the catalog without migrating it, so that a backup can precede an upgrade.</summary>
    public Task<CatalogExport?> ExportAsync(ExportTarget target, Action<long> progress) => ReadAsync(async (db, summary) =>
    {
        if (summary.Version > CatalogSchema.Version)
            throw new IOException($"S3's names in {Place} were written by a newer release. Use that one for the backup.");
        if (summary.IsUnfinished)
            throw new IOException($"S3's names in {Place} belong to {summary.Owner}.");

        (string, string)[] tables = CatalogSchema.SavedTablesOf(summary.Version, hasHolds: summary.Holds.Count > 0);
        await target.Rows(content => SnapshotFormat.SaveTablesAsync(db, content, tables, onlyChanges: false, progress));
        await target.PendingFiles(db.CopyPendingAsync);
        return await (target.UsedBlob is { } used ? ListUsedAsync(db, summary, used) : ListPackedAsync(db, summary, target));
    });

    /// <summary>Exports a snapshot that contains only the backup holds. The catalog must have holds.</summary>
    public Task ExportHoldsAsync(Stream destination) => ReadAsync(async (db, summary) =>
    {
        await SnapshotFormat.SaveTablesAsync(db, destination, HoldTable.SavedTables, onlyChanges: false, progress: null);
        return summary;
    });

    /// <summary>Compares the catalog with the rows of a backup. Returns null if the catalog does not exist.</summary>
    public Task<CatalogDifference?> CompareAsync(Stream backup, DateTimeOffset now) =>
        ReadAsync((db, summary) => CatalogDifference.MeasureAsync(db, summary, backup, now));

    /// <summary>Lists the blobs that must stay if this catalog is moved aside now. Returns null if it does not exist.</summary>
    public Task<ReplacedBlobs?> ListNeededBlobsAsync(DateTimeOffset now) =>
        UseAsync(engine => ReadAsync(engine, (db, _) => ReplacedBlobs.ReadAsync(db, engine, now)));

    /// <summary>Renames the catalog, so that a new one can replace it. Returns the new location.</summary>
    public abstract Task<string> MoveAsideAsync(string suffix);

    /// <inheritdoc cref="CatalogImport.ReplaceAsync"/>
    public Task<long> ImportAsync(SavedCatalog saved, Stream otherHolds, Action<long> progress) =>
        UseAsync(engine => new CatalogImport(engine, saved).ReplaceAsync(otherHolds, progress));

    /// <inheritdoc cref="CatalogImport.UndoMovesAsync"/>
    public Task<long> UndoMovesAsync(SavedCatalog saved) => UseAsync(engine => new CatalogImport(engine, saved).UndoMovesAsync());

    protected abstract ISqlEngine OpenEngine();

    private static async Task<CatalogExport> ListUsedAsync(SqlSession db, CatalogSummary summary, Action<BlobId> used)
    {
        await using DbDataReader row = await db.OpenAsync(
            "SELECT blob_id FROM blob l WHERE EXISTS (SELECT 1 FROM extent e WHERE e.blob IS NOT NULL AND e.blob = l.id)");
        while (await row.ReadAsync())
            used(new BlobId((byte[])row[0]));
        return new CatalogExport(summary, PackedFiles: 0, HeldFiles: 0);
    }

    /// <summary>
    /// Lists the files to copy. A file is omitted only if its quilt is held in the same transaction that read the file's row.
    /// </summary>
    private async Task<CatalogExport> ListPackedAsync(SqlSession db, CatalogSummary summary, ExportTarget target)
    {
        // Files are never moved out of a permanent quilt.
        string mayMove = summary.Version < 4 ? "1 = 1" : "l.locked_epoch IS NULL";
        if (target.Hold is not { } hold)
            return new CatalogExport(summary, await PackedExtent.ListAsync(db, mayMove, target.PackedList), HeldFiles: 0);
        if (!summary.Holds.Any(known => known.Number == hold.Number && !known.HasEnded))
            throw new IOException($"The new hold is not in {Place}. It has ended already, or the server uses another database.");

        string firstHold = "(SELECT first_hold FROM held_blob q WHERE q.object_id = l.object_id)";
        string isHeld = $"coalesce(l.state = {(int)BlobState.Kept} AND {firstHold} <= {hold.Number}, false)";
        long held = await hold.List(content => PackedExtent.ListAsync(db, isHeld, content));
        long packed = await PackedExtent.ListAsync(db, $"{mayMove} AND NOT {isHeld}", target.PackedList);
        return new CatalogExport(summary, packed, held);
    }

    private Task<T?> ReadAsync<T>(Func<SqlSession, CatalogSummary, Task<T>> read) where T : class =>
        UseAsync(engine => ReadAsync(engine, read));

    private static async Task<T?> ReadAsync<T>(ISqlEngine engine, Func<SqlSession, CatalogSummary, Task<T>> read) where T : class
    {
        if (!engine.MayExist)
            return null;

        await using SqlSession db = await engine.BeginAsync(SessionKind.Read);
        db.AllowLongStatements();
        if (await db.NumberAsync(engine.CountTables, "state") == 0)
            return null;

        CatalogSummary? summary = await db.FindAsync(
            """
            SELECT owner, last_id, (SELECT max(version) FROM migration) AS schema_version, (SELECT count(*) FROM bucket) AS buckets,
                (SELECT count(*) FROM object) AS objects, (SELECT count(*) FROM access_key) AS access_keys
            FROM state WHERE owner IS NOT NULL
            """,
            static row => new CatalogSummary(
                row.GetString("owner"), row.GetInt64("schema_version"), row.GetInt64("buckets"), row.GetInt64("objects"),
                IsEmpty: row.GetInt64("buckets") + row.GetInt64("access_keys") == 0)
            {
                LastId = row.GetInt64("last_id"),
            });
        if (summary is not null && await db.NumberAsync(engine.CountTables, HoldTable.Holds) > 0)
            summary = summary with { Holds = await db.ListHoldStatesAsync(), RevokedKeys = await db.ListRevokedKeysAsync() };
        if (summary is not null && await db.NumberAsync(engine.CountTables, CommitMark.Table) > 0)
            summary = summary with { Generation = await CommitMark.ReadGenerationAsync(db) };
        return summary is null ? null : await read(db, summary);
    }

    private async Task<T> UseAsync<T>(Func<ISqlEngine, Task<T>> use)
    {
        try
        {
            using ISqlEngine engine = OpenEngine();
            return await use(engine);
        }
        catch (DbException ex) when (ex is SqliteException { SqliteErrorCode: SqliteCorrupt or SqliteNotADatabase }
            or PostgresException { SqlState: PostgresErrorCodes.DataCorrupted or PostgresErrorCodes.UndefinedTable })
        {
            throw new InvalidDataException($"S3's names in {Place} are damaged: {ex.Message}", ex);
        }
        catch (Exception ex) when (ex is DbException or S3Exception)
        {
            throw new IOException($"S3's names in {Place} cannot be used: {ex.Message}", ex);
        }
    }

    private sealed class InSqlite(string folder) : CatalogBackup
    {
        public override string Place => folder;

        public override Task<string> MoveAsideAsync(string suffix)
        {
            string aside = Path.Combine(folder, suffix);
            DurableFile.CreateFolder(aside);

            // Move the write-ahead log first. If it were left behind, it would be applied to the new database.
            foreach (string file in Directory.GetFiles(folder).OrderDescending(StringComparer.Ordinal))
                PortableFile.Move(file, Path.Combine(aside, Path.GetFileName(file)));
            DurableFile.SyncFolder(aside);
            DurableFile.SyncFolder(folder);
            return Task.FromResult(aside);
        }

        protected override ISqlEngine OpenEngine() => new SqliteEngine(folder);
    }

    private sealed class InPostgres(string connection) : CatalogBackup
    {
        private readonly NpgsqlConnectionStringBuilder _database = new(connection);

        public override string Place => $"the database {PostgresHosts.Describe(_database)}/{_database.Database}";

        public override Task<string> MoveAsideAsync(string suffix) => UseAsync(async engine =>
        {
            await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
            db.Execute($"ALTER SCHEMA walrus_s3 RENAME TO walrus_s3_{suffix}");
            await db.CommitAsync();
            return $"the schema walrus_s3_{suffix}";
        });

        protected override ISqlEngine OpenEngine() => new PostgresEngine(connection);
    }
}
