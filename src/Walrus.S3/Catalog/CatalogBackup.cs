using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;
using Walrus.Core.Files;

namespace Walrus.S3.Catalog;

/// <summary>The owner names the account and the network. A catalog is empty if it has neither buckets nor access keys.</summary>
internal sealed record CatalogSummary(string Owner, long Version, long Buckets, long Objects, bool IsEmpty)
{
    public bool BelongsTo(string network) => Owner.EndsWith($" {network}", StringComparison.Ordinal);

    public bool IsOwnedBy(string account) => Owner.Contains($" {account} ", StringComparison.Ordinal);
}

/// <summary>The catalog that a backup has saved, and its files that may move, grouped by blob.</summary>
internal sealed record CatalogExport(CatalogSummary Summary, List<PackedExtent> Packed);

/// <summary>Gives <paramref name="write"/> a stream in the backup.</summary>
internal delegate Task<long> BackupEntry(Func<Stream, Task<long>> write);

/// <summary>
/// The catalog as <c>walrus backup</c> and <c>walrus restore</c> use it, from outside the server. A failure is an
/// <see cref="IOException"/>, or an <see cref="InvalidDataException"/> if the database is damaged.
/// </summary>
internal abstract class CatalogBackup
{
    private const int SqliteCorrupt = 11, SqliteNotADatabase = 26;

    /// <summary>Names the database in messages.</summary>
    public abstract string Place { get; }

    public static CatalogBackup ForSqlite(string folder) => new InSqlite(folder);

    public static CatalogBackup ForPostgres(string connection) => new InPostgres(connection);

    /// <summary>Returns null if there is no catalog. Creates none.</summary>
    public Task<CatalogSummary?> DescribeAsync() => ReadAsync(static (_, summary) => Task.FromResult(summary));

    /// <summary>Saves one state of the catalog without migrating it, because a server of an earlier release may be using it.</summary>
    public Task<CatalogExport?> ExportAsync(BackupEntry rows, BackupEntry pendingFiles, Action<long> progress) =>
        ReadAsync(async (db, summary) =>
        {
            if (summary.Version > CatalogSchema.Version)
                throw new IOException($"S3's names in {Place} were written by a newer release. Use that one for the backup.");

            await rows(content => SnapshotFormat.SaveAsync(db, content, onlyChanges: false, progress));
            await pendingFiles(db.CopyPendingAsync);
            return new CatalogExport(summary, await db.ListPackedAsync(summary.Version));
        });

    /// <summary>Renames the catalog, so that a new one can take its place. Returns where it is now.</summary>
    public abstract Task<string> MoveAsideAsync(string suffix);

    /// <summary>Replaces all rows in one transaction, and makes the packed files pending again. Returns their number.</summary>
    public Task<long> ImportAsync(string owner, Stream rows, IEnumerable<ExtentCopy> packed, Action<long> progress) =>
        WriteAsync(owner, async db =>
        {
            await SnapshotFormat.LoadAsync(db, rows, progress);
            db.Execute("UPDATE state SET last_id = $1", db.LastId);
            SnapshotState.RecordRestored(db);

            // The next snapshot has all rows, so it needs no record of these changes.
            string resume = await db.SuspendTriggersAsync();
            long unpacked = await db.UnpackAsync(packed, onlyMoved: false);
            await db.RunScriptAsync(resume);
            return unpacked;
        });

    /// <summary>
    /// Makes those files pending again that have moved to another blob since the backup, or were encrypted. Returns their number.
    /// </summary>
    public async Task<long> UnpackMovedAsync(string owner, Stream rows, IEnumerable<ExtentCopy> files) =>
        (await DescribeAsync())?.Owner != owner ? 0 : await WriteAsync(owner, async db =>
        {
            db.LastId = await db.NumberAsync("SELECT last_id FROM state");
            long moved = await db.UnpackAsync(files, onlyMoved: true);
            long encrypted = await (await PlainVersions.FindAsync(db, rows)).RestoreAsync(db, files);
            db.Execute("UPDATE state SET last_id = $1", db.LastId);
            return moved + encrypted;
        });

    protected abstract ISqlEngine OpenEngine();

    private Task<T?> ReadAsync<T>(Func<SqlSession, CatalogSummary, Task<T>> read) where T : class => UseAsync(async engine =>
    {
        if (!engine.MayExist)
            return null;

        await using SqlSession db = await engine.BeginAsync(SessionKind.Read);
        db.AllowLongStatements();
        if (await db.NumberAsync(engine.CountTables, "state") == 0)
            return null;

        CatalogSummary? summary = await db.FindAsync(
            """
            SELECT owner, (SELECT max(version) FROM migration) AS schema_version, (SELECT count(*) FROM bucket) AS buckets,
                (SELECT count(*) FROM object) AS objects, (SELECT count(*) FROM access_key) AS access_keys
            FROM state WHERE owner IS NOT NULL
            """,
            static row => new CatalogSummary(
                row.GetString("owner"), row.GetInt64("schema_version"), row.GetInt64("buckets"), row.GetInt64("objects"),
                IsEmpty: row.GetInt64("buckets") + row.GetInt64("access_keys") == 0));
        return summary is null ? null : await read(db, summary);
    });

    private Task<long> WriteAsync(string owner, Func<SqlSession, Task<long>> write) => UseAsync(async engine =>
    {
        await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
        db.AllowLongStatements();
        await CatalogSchema.MigrateAsync(db, engine, owner);
        long result = await write(db);
        await db.RecountIfStaleAsync(engine);
        await db.CommitAsync();
        return result;
    });

    private async Task<T> UseAsync<T>(Func<ISqlEngine, Task<T>> use)
    {
        try
        {
            using ISqlEngine engine = OpenEngine();
            return await use(engine);
        }
        catch (DbException damage) when (damage is SqliteException { SqliteErrorCode: SqliteCorrupt or SqliteNotADatabase }
            or PostgresException { SqlState: PostgresErrorCodes.DataCorrupted or PostgresErrorCodes.UndefinedTable })
        {
            throw new InvalidDataException($"S3's names in {Place} are damaged: {damage.Message}", damage);
        }
        catch (Exception failure) when (failure is DbException or S3Exception)
        {
            throw new IOException($"S3's names in {Place} cannot be used: {failure.Message}", failure);
        }
    }

    private sealed class InSqlite(string folder) : CatalogBackup
    {
        public override string Place => folder;

        public override Task<string> MoveAsideAsync(string suffix)
        {
            string aside = Path.Combine(folder, suffix);
            DurableFile.CreateFolder(aside);

            // The log goes first: one that stayed behind would be applied to the new database.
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

        public override string Place => $"the database {_database.Host}:{_database.Port}/{_database.Database}";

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
