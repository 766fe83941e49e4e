using System.Text.Json;

namespace Walrus.S3.Catalog;

/// <summary>
/// The table <c>progress</c>, which stores the position of each bucket's maintenance scan. The position of the reconciliation sweep is
/// stored under <see cref="BlobTable.NoBucket"/>. Any process can resume from there. A restore by any release changes
/// <see cref="ISqlEngine.LoadStamp"/>, which invalidates these positions.
/// </summary>
internal sealed class ProgressTable(CatalogDatabase catalog, ISqlEngine engine)
{
    // The key of the row whose stamp is the time of the ledger's last restore, in ticks.
    private const long LastRestore = -3;

    /// <summary>The key for the progress of the check that follows a change of encoding.</summary>
    public const long SharingCheck = -1;

    /// <summary>
    /// The key for the outcome of the snapshot check that follows a restore. A restore deletes this row. Its stamp is ignored, because a
    /// <c>VACUUM</c> changes the stamp too.
    /// </summary>
    public const long SnapshotCheck = -2;

    /// <summary>The key for <see cref="Catalog.DroppedLocks"/>, which ignores the stamp.</summary>
    public const long DroppedLocks = -10;

    /// <summary>The key for the times at which the access keys were last used.</summary>
    public const long KeyUses = -11;

    /// <summary>The key for the times at which expired access keys were first noticed.</summary>
    public const long ExpiredKeys = -21;

    /// <summary>The key of the row that says that the derived root key was replaced. See <see cref="RevokedKeys"/>.</summary>
    public const long ReplacedRoot = -20;

    /// <summary>The key for <see cref="CalendarTable"/>, which ignores the stamp.</summary>
    public const long Calendar = -12;

    /// <summary>The key for <see cref="RecoveryNote"/>, whose stamp is the date of the recovery.</summary>
    public const long Recovery = -13;

    /// <summary>The key for <see cref="Catalog.RunHolds"/>, whose stamp is a row id.</summary>
    public const long RunHolds = -40;

    /// <summary>The key for the dates of the last complete backups. Its stamp is ignored.</summary>
    public const long Backups = -41;

    public const string Create = "CREATE TABLE progress (bucket bigint PRIMARY KEY, stamp bigint NOT NULL, document text NOT NULL)";

    public static void Forget(SqlSession db, long bucket) => db.Execute("DELETE FROM progress WHERE bucket = $1", bucket);

    /// <summary>Reads the saved progress, which is null if the work must start over. Pass the stamp to <see cref="SaveAsync"/>.</summary>
    public Task<(T? Value, long Stamp)> ReadAsync<T>(long bucket) where T : class => catalog.QueryAsync(db => db.FindAsync(
        $"""
        SELECT (SELECT document FROM progress WHERE bucket = $1 AND (stamp = {engine.LoadStamp} OR bucket = {SnapshotCheck})),
            {engine.LoadStamp}
        """,
        static row => (row[0] is string document ? JsonSerializer.Deserialize<T>(document) : null, row.GetInt64(1)), bucket));

    public Task SaveAsync<T>(long bucket, long stamp, T value, CancellationToken cancellationToken) => catalog.WriteAsync(
        db => db.Execute(
            "INSERT INTO progress VALUES ($1, $2, $3) ON CONFLICT (bucket) DO UPDATE SET stamp = $2, document = $3",
            bucket, stamp, JsonSerializer.Serialize(value)),
        cancellationToken);

    /// <summary>Makes the snapshot check due, unless any process has already recorded this restore of the ledger or a later one.</summary>
    public async Task RecordRestoreAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        if (await catalog.QueryAsync(IsRecordedAsync))
            return;
        await catalog.WriteAsync(
            async db =>
            {
                if (await IsRecordedAsync(db))
                    return;
                Forget(db, SnapshotCheck);
                Forget(db, LastRestore);
                db.Execute("INSERT INTO progress VALUES ($1, $2, '')", LastRestore, time.UtcTicks);
            },
            cancellationToken);

        async Task<bool> IsRecordedAsync(SqlSession db) =>
            await db.NumberAsync("SELECT count(*) FROM progress WHERE bucket = $1 AND stamp >= $2", LastRestore, time.UtcTicks) > 0;
    }
}
