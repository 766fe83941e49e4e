namespace Walrus.S3.Catalog;

/// <summary>The contents of a backup that a restore needs. The rows and the files may be read several times.</summary>
/// <param name="Owner">The account and the network.</param>
/// <param name="Taken">The time of the backup.</param>
/// <param name="OpenRows">Opens the backup's snapshot.</param>
/// <param name="Files">The files whose bytes are in the backup.</param>
internal sealed record SavedCatalog(string Owner, DateTimeOffset Taken, Func<Stream> OpenRows, IEnumerable<ExtentCopy> Files)
{
    public IEnumerable<PackedExtent> HeldFiles { get; init; } = [];

    public bool HasHoldEnded { get; init; }

    /// <summary>The blobs of the catalog that this one replaces, if there is one.</summary>
    public ReplacedBlobs? Replaced { get; init; }

    /// <summary>The keys that the replaced catalog knows as revoked.</summary>
    public IReadOnlyList<string> RevokedKeys { get; init; } = [];

    /// <summary>The latest <see cref="CommitMark.Generation"/> that the cluster's processes may remember.</summary>
    public long KnownGeneration { get; init; }

    /// <summary>The highest row id that the replaced catalog has or that this host remembers, or 0.</summary>
    public long KnownId { get; init; }

    /// <summary>The time of the restore.</summary>
    public DateTimeOffset Restored { get; init; }
}

/// <summary>
/// Imports a backup into a catalog while no server is running. Each batch of files is imported in a separate transaction.
/// </summary>
internal sealed class CatalogImport(ISqlEngine engine, SavedCatalog saved)
{
    /// <summary>
    /// A prefix that is added to the catalog's owner until the last batch is imported. Every release then rejects the database because its
    /// owner differs, and prints the prefixed owner.
    /// </summary>
    public const string Unfinished = "an unfinished restore (run 'walrus restore --replace' again) for ";

    private const int HeldFilesPerBatch = 10_000;

    /// <summary>Replaces all rows, and makes the packed files pending again. Returns the number of those files.</summary>
    /// <param name="otherHolds">A snapshot of the holds in the catalog that is being replaced. It may be empty.</param>
    /// <param name="progress">Receives the number of rows loaded so far.</param>
    public async Task<long> ReplaceAsync(Stream otherHolds, Action<long> progress)
    {
        await WriteAsync(db => CatalogSchema.MigrateAsync(db, engine, saved.Owner));

        // Merge the holds and the revoked keys first, so that the next restore still finds them if this one is interrupted.
        await ChangeAsync(db => db.MergeHoldsAsync(otherHolds));
        await ChangeAsync(db => db.AddRevokedKeysAsync(saved.RevokedKeys));
        if (saved.Replaced is { } replaced)
            await ChangeAsync(replaced.SaveAsync);
        otherHolds.Position = 0;
        await ChangeAsync(async db =>
        {
            await using Stream rows = saved.OpenRows();
            await SnapshotFormat.LoadAsync(db, rows, progress);
            db.Execute("UPDATE state SET last_id = $1", db.LastId);
            SnapshotState.RecordRestored(db);
            SnapshotState.RecordKnownIds(db);
            RowIds.SkipLost(db, saved.Restored, saved.KnownId);
            await db.MergeHoldsAsync(otherHolds);
            await db.RevokeAgainAsync(saved.RevokedKeys);
            await db.RunScriptAsync(UnpackedExtents.Create(engine));
            if (engine.IsRemote)
                await CommitMark.BeginGenerationAfterAsync(db, saved.KnownGeneration);
            db.Execute("UPDATE state SET owner = $1", Unfinished + saved.Owner);
        });

        long unpacked = 0;
        foreach (List<ExtentCopy> batch in ExtentCopies.InBatches(saved.Files))
        {
            // The next snapshot is a full one, so these changes do not need to be tracked.
            await ChangeAsync(async db =>
            {
                string resume = await db.SuspendTriggersAsync();
                unpacked += await db.UnpackAsync(batch, onlyMoved: false);
                await db.RunScriptAsync(resume);
            });
        }

        await ChangeAsync(FinishAsync);
        return unpacked;
    }

    /// <summary>
    /// Makes the current catalog consistent with the backup's ledger. Files that were moved or encrypted after the backup are in blobs that
    /// this ledger does not contain. Returns the number of files that are pending again. It is safe to call again after an interruption.
    /// </summary>
    public async Task<long> UndoMovesAsync()
    {
        await WriteAsync(db => CatalogSchema.MigrateAsync(db, engine, saved.Owner));
        await ChangeAsync(async db =>
        {
            await using Stream rows = saved.OpenRows();
            await db.MergeHoldsAsync(rows);
        });
        foreach (PackedExtent[] batch in saved.HeldFiles.Chunk(HeldFilesPerBatch))
            await ChangeAsync(db => db.MoveBackAsync(batch, saved.HasHoldEnded));

        long unpacked = 0;
        foreach (List<ExtentCopy> batch in ExtentCopies.InBatches(saved.Files))
            await ChangeAsync(async db => unpacked += await db.UnpackAsync(batch, onlyMoved: true));
        await ChangeAsync(async db =>
        {
            await using Stream rows = saved.OpenRows();
            unpacked += await PlainVersions.RestoreAllAsync(db, rows, saved.Files);
            await FinishAsync(db);
        });
        return unpacked;
    }

    private async Task FinishAsync(SqlSession db)
    {
        db.ApplyHolds();
        await db.RecountIfStaleAsync(engine);
        ProgressTable.Forget(db, BlobTable.NoBucket);
        ProgressTable.Forget(db, ProgressTable.SnapshotCheck);
        db.Execute("UPDATE state SET owner = $1", saved.Owner);
    }

    /// <summary>Runs a write that may allocate ids.</summary>
    private Task ChangeAsync(Func<SqlSession, Task> change) => WriteAsync(async db =>
    {
        CatalogSchema.AnnounceRelease(db, engine);
        db.LastId = await db.NumberAsync("SELECT last_id FROM state");
        await change(db);
        db.Execute("UPDATE state SET last_id = $1", db.LastId);
    });

    private async Task WriteAsync(Func<SqlSession, Task> write)
    {
        await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
        db.AllowLongStatements();
        db.Now = saved.Taken;
        await write(db);
        await db.CommitAsync();
    }
}
