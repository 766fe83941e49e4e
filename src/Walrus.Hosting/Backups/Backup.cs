using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Start;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Replication;
using Walrus.S3.Catalog;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Clusters;

namespace Walrus.Hosting.Backups;

/// <summary>
/// The result of a backup. <c>Gap</c> explains why packed files are missing, and <c>IsFaulty</c> is set if that is an error.
/// </summary>
internal sealed record BackupResult(BackupManifest Manifest, string? Gap, bool IsFaulty)
{
    /// <summary>The last row id of S3's catalog in the archive.</summary>
    public long LastRow { get; init; }
}

/// <summary>
/// Writes all data that cannot be rebuilt into one archive while the servers run. S3's catalog is read first, in one transaction, so that
/// the saved ledger contains every blob that the catalog refers to. Decision 0054 explains why packed files are copied or held.
/// </summary>
internal sealed class Backup(ServerOptions options, TimeProvider time, ProgressLog progress)
{
    private const string SameOptions = "Give this command the options and connection strings of the server.";

    public bool SkipsPackedFiles { get; init; }

    public bool SkipsLedger { get; init; }

    /// <inheritdoc cref="BackupManifest.IsAutomatic"/>
    public bool IsAutomatic { get; init; }

    /// <summary>How long the server keeps the encrypted quilts; null to copy their files.</summary>
    public TimeSpan? HoldTime { get; init; }

    /// <inheritdoc cref="ExportTarget.UsedBlob"/>
    public Action<BlobId>? UsedBlob { get; init; }

    /// <summary>The text of the cluster's secret. Only an archive that will be encrypted may get it.</summary>
    public string? ClusterSecret { get; init; }

    /// <summary>Writes the archive for a target into a temporary file.</summary>
    public async Task<BackupResult> WriteAsync(FileStream temporary, CancellationToken cancellationToken)
    {
        LedgerStore? store = LedgerStore.Of(options);
        Genesis genesis = await FindGenesisAsync(store, cancellationToken);
        using BackupArchive.Writer archive = new(temporary);
        return await FillAsync(archive, store, genesis, hold: null, cancellationToken);
    }

    public async Task<BackupResult> WriteAsync(string path, CancellationToken cancellationToken)
    {
        LedgerStore? store = LedgerStore.Of(options);
        Genesis genesis = await FindGenesisAsync(store, cancellationToken);
        using BackupArchive.Writer archive = new(path);
        using RunningS3? server = RunningS3.Find(options, time);
        S3HoldBody? hold = await HoldAsync(server, Path.GetFileName(path), cancellationToken);
        try
        {
            return await FillAsync(archive, store, genesis, hold, cancellationToken);
        }
        catch when (hold is not null)
        {
            await server!.ReleaseHoldAsync(hold, progress);
            throw;
        }
    }

    /// <summary>Asks the S3 server to place a hold. Returns null if no hold was requested or S3 is not in use.</summary>
    private async Task<S3HoldBody?> HoldAsync(RunningS3? server, string name, CancellationToken cancellationToken)
    {
        if (HoldTime is not { } duration || S3Parts.OpenCatalog(options) is not { } catalog)
            return null;

        progress.Report($"The server is placing the hold", cancellationToken);
        if (await catalog.DescribeAsync() is not { Buckets: > 0 } names)
            return null;
        if (server is null)
            throw new BackupException("--hold needs the data folder of a running S3 server, but this one has no s3.env.");

        S3HoldBody hold = await server.HoldAsync(names, name, duration, cancellationToken);
        if (hold.SnapshotFailure is { } cause)
            progress.Warn($"Until S3's next snapshot, only its database and this archive have the hold. Cause: {cause.Visible()}");
        return hold;
    }

    private async Task<BackupResult> FillAsync(
        BackupArchive.Writer archive, LedgerStore? store, Genesis genesis, S3HoldBody? hold, CancellationToken cancellationToken)
    {
        string network = NetworkId.Of(genesis).ToString();
        DateTimeOffset taken = time.GetUtcNow();
        await using FileStream packed = archive.CreateScratchFile();
        ExportTarget target = new(Entry(BackupArchive.Names), Entry(BackupArchive.PendingFiles), packed)
        {
            Hold = hold is null ? null : (hold.Id, Entry(BackupArchive.HeldFiles)),
            UsedBlob = UsedBlob,
        };
        CatalogExport? names = await SaveNamesAsync(target, network, cancellationToken);
        SavedLedger? ledger = store is null || SkipsLedger ? null : await SaveLedgerAsync(store, archive, cancellationToken);
        await archive.AddAsync(BackupArchive.Genesis, BcsFormat.ToBytes(genesis));
        KeyFiles keys = await SaveKeysAsync(archive);
        if (options.ClusterSecret is { } secret)
            await SaveClusterAsync(archive, secret, cancellationToken);

        (SavedNames? saved, string? gap) = (null, null);
        if (names is not null)
        {
            PackedFileCopy copy = await archive.AddAsync(
                BackupArchive.PackedFiles, content => SavePackedFilesAsync(names, packed, content, cancellationToken));
            CatalogSummary catalog = names.Summary;
            saved = new SavedNames(catalog.Owner, catalog.Version, catalog.Buckets, catalog.Objects, copy.Copied, copy.Missing)
            {
                Hold = hold is null ? null : new SavedHold(hold.Id, hold.Ends, names.HeldFiles),
                LastHold = catalog.Holds.Max(static long? (known) => known.Number),
            };
            gap = copy.Gap;
        }

        progress.Report($"Writing the archive to disk", cancellationToken);
        int format = ledger?.Beginning is not null ? BackupArchive.FormatWithBeginning
            : saved?.LastHold is not null ? BackupArchive.FormatWithHolds
            : BackupArchive.Format;
        BackupManifest manifest = new(format, taken, network, keys.Count, options.ClusterSecret is not null, ledger, saved);
        manifest = manifest with { Mode = ServerMode.Find(options.Data), NoKeysOnDisks = options.Data?.NoKeysOnDisks.IsSet == true };
        await archive.FinishAsync(manifest with { IsAutomatic = IsAutomatic });
        bool isFaulty = gap is not null && !SkipsPackedFiles;
        if (!IsAutomatic && !isFaulty && UsedBlob is null)
            BackupRecord.Save(options.DataFolder, taken, keys, progress);
        return new BackupResult(manifest, gap, isFaulty) { LastRow = names?.Summary.LastId ?? 0 };

        BackupEntry Entry(string name) => write => archive.AddAsync(name, write);
    }

    /// <summary>
    /// Finds the genesis. Rejects any ledger that the server would reject, such as a local ledger left over from a move to PostgreSQL.
    /// </summary>
    private async Task<Genesis> FindGenesisAsync(LedgerStore? store, CancellationToken cancellationToken)
    {
        if (options.Ledger is not null)
            return await OptionFiles.ReadGenesisAsync(options.GenesisFile!, cancellationToken);
        if (store is null)
            throw new BackupException("The ledger is kept in memory, so there is nothing to back up.");
        if (!await store.HasJournalAsync(cancellationToken))
            throw new BackupException($"There is no ledger in {store.Place}. {SameOptions}");

        await StartSteps.RequireOwnLedgerAsync(options, cancellationToken);
        await using ILedgerJournal journal = store.OpenJournal();
        return await LedgerFounding.FindAsync(journal, cancellationToken)
            ?? throw new BackupException($"The ledger in {store.Place} is empty. {SameOptions}");
    }

    private async Task<CatalogExport?> SaveNamesAsync(ExportTarget target, string network, CancellationToken cancellationToken)
    {
        progress.Report($"Reading S3's names", cancellationToken);
        CatalogBackup? catalog = S3Parts.OpenCatalog(options);
        CatalogExport? export = catalog is null ? null : await catalog.ExportAsync(
            target, rows => progress.Report($"Saved {rows:N0} rows of S3's names", cancellationToken));
        if (export?.Summary.BelongsTo(network) == false)
            throw new BackupException($"S3's names in {catalog!.Place} belong to another network. {SameOptions}");

        using RunningS3? server = RunningS3.Find(options, time);
        if (export is not null || server is null)
            return export;
        return await server.HasBucketsAsync(cancellationToken) switch
        {
            true =>
                throw new BackupException($"The running server has buckets, but this command cannot find their database. {SameOptions}"),
            null when !IsAutomatic && !File.Exists(options.Data?.S3Unused) => throw new BackupException(
                $"S3 has run in this data folder, but this command cannot find its database. {SameOptions} "
                + "If the server has never used S3, or no longer has it, delete s3.env."),
            _ => null,
        };
    }

    private async Task<SavedLedger> SaveLedgerAsync(LedgerStore store, BackupArchive.Writer archive, CancellationToken cancellationToken)
    {
        await using ILedgerJournal journal = store.OpenJournal();
        SavedLedger ledger = await new ArchivedJournal(journal, archive, progress).AddAsync(cancellationToken);
        return options.DataFolder is { } data
            ? await new ArchivedState(data, archive, progress).AddAsync(ledger, journal, cancellationToken)
            : ledger;
    }

    private async Task<KeyFiles> SaveKeysAsync(BackupArchive.Writer archive)
    {
        KeyFiles keys = KeyFiles.Read(options.KeysFolder);
        if (keys.Count == 0 && options is { ClusterSecret: null, Seed: null })
            throw new BackupException($"There are no keys in {options.KeysFolder ?? "a folder"}. {SameOptions}");

        foreach ((string name, byte[] content) in keys)
            await archive.AddAsync(BackupArchive.KeyPrefix + name, content);
        return keys;
    }

    /// <summary>
    /// Adds the cluster's genesis and imported keys to the archive. They come from the database, and are sealed with the cluster secret.
    /// </summary>
    private async Task SaveClusterAsync(BackupArchive.Writer archive, ClusterSecret secret, CancellationToken cancellationToken)
    {
        await using ClusterRegistry registry = new(options.RegistryConnection!, secret);
        SealedFounding founding = (await registry.ReadAsync(cancellationToken)).Founding ?? throw ClusterRegistry.NotImported;
        await archive.AddAsync(BackupArchive.Cluster, founding.Seal());
        if (ClusterSecret is not null)
            await archive.AddAsync(BackupArchive.Secret, System.Text.Encoding.UTF8.GetBytes(ClusterSecret));
    }

    private async Task<PackedFileCopy> SavePackedFilesAsync(
        CatalogExport names, FileStream list, Stream content, CancellationToken cancellationToken)
    {
        if (names.PackedFiles == 0)
            return new PackedFileCopy(0, 0);
        if (SkipsPackedFiles)
            return new PackedFileCopy(0, names.PackedFiles, "--without-packed was given");

        using RunningS3? server = RunningS3.Find(options, time);
        list.Position = 0;
        return server is null
            ? new PackedFileCopy(0, names.PackedFiles, "this data folder has no s3.env, so it is not an S3 server's")
            : await server.CopyAsync(names, PackedExtent.ReadAll(list), content, progress, cancellationToken);
    }
}
