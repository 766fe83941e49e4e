using System.Globalization;
using Walrus.Client.Buffers;
using Walrus.Client.Founding;
using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Options;
using Walrus.Hosting.Process;
using Walrus.Hosting.S3;
using Walrus.Ledger.Networks;
using Walrus.S3.Catalog;
using Walrus.Storage;
using Walrus.Storage.Clusters;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Backups;

[Flags]
internal enum BackupParts
{
    Keys = 1,
    Ledger = 2,
    Names = 4,
}

/// <summary>The result of a restore: where each part was restored to, and where the replaced data was moved.</summary>
internal sealed record RestoreResult(
    BackupManifest Backup, int Keys, string? Ledger, string? Names, long UnpackedFiles, List<string> SetAside);

/// <summary>
/// Restores a backup into the configured stores, which may be of a different kind than the original ones. All checks run before the first
/// change. Existing data is moved aside and never deleted.
/// </summary>
internal sealed class Restore(ServerOptions options, BackupArchive archive, TimeProvider time, ProgressLog progress)
{
    private const int RecordsPerAppend = 2000, BytesPerAppend = 2 << 20;

    private readonly LedgerStore? _store = LedgerStore.Of(options);
    private readonly string _aside = time.GetUtcNow().ToString("'replaced_'yyyyMMdd_HHmmssfff", CultureInfo.InvariantCulture);
    private readonly List<string> _setAside = [];
    private readonly Takeover _takeover = new(options);

    // The existing S3 catalog, if it is readable.
    private CatalogSummary? _existing;

    /// <summary>The only part to restore, or null to restore all parts of the backup.</summary>
    public BackupParts? Only { get; init; }

    public bool Replaces { get; init; }

    public bool SkipsPackedFiles { get; init; }

    private BackupManifest Manifest => archive.Manifest;

    private IReadOnlyList<HoldState> ExistingHolds => _existing?.Holds ?? [];

    private bool HasHoldEnded => Manifest.Names?.Hold is { } hold
        && (hold.Ends <= time.GetUtcNow() || ExistingHolds.Any(known => known.Number == hold.Id && known.HasEnded));

    /// <summary>The existing data that a restore would replace.</summary>
    private sealed record Obstacles(bool HasLedger, bool HasNames, List<string> OtherKeys);

    public async Task<RestoreResult> RunAsync(CancellationToken cancellationToken)
    {
        CatalogBackup? catalog = S3Parts.OpenCatalog(options);
        BackupParts parts = ChooseParts(catalog);
        (bool withLedger, bool withNames) = (parts.HasFlag(BackupParts.Ledger), parts.HasFlag(BackupParts.Names));
        SealedFounding? founding = await OpenFoundingAsync(cancellationToken);
        Obstacles obstacles = await CheckAsync(parts, catalog, cancellationToken);
        if (withLedger || withNames)
            WarnOfHolds(withLedger);

        int keys = parts.HasFlag(BackupParts.Keys) ? RestoreKeys(obstacles.OtherKeys) : 0;
        if (withLedger)
            await RestoreLedgerAsync(_store!, obstacles.HasLedger, cancellationToken);

        long unpacked = withNames ? await RestoreNamesAsync(catalog!, obstacles.HasNames, cancellationToken)
            : withLedger && catalog is not null ? await UndoMovesAsync(catalog, cancellationToken)
            : 0;

        if (options.ClusterSecret is { } secret)
            await RestoreClusterAsync(secret, founding, parts, cancellationToken);

        // Servers refuse to start before this step, so no server runs with a partially restored backup.
        if (withLedger)
            await _store!.FinishRestoreAsync(time.GetUtcNow(), cancellationToken);
        return new RestoreResult(Manifest, keys, withLedger ? _store!.Place : null, withNames ? catalog!.Place : null, unpacked, _setAside);
    }

    private void WarnOfHolds(bool withLedger)
    {
        if (HasHoldEnded && Manifest.Names!.Hold is { Files: > 0 } hold)
        {
            progress.Warn(
                $"This archive's hold has ended, so up to {hold.Files:N0} packed files may be lost: those whose quilt has been compacted "
                + "since the backup. If you have a newer archive, restore that one before you start the server.");
        }

        long last = Manifest.Names?.LastHold ?? 0;
        if (withLedger && ExistingHolds.Any(known => known.Number > last && !known.HasEnded))
        {
            progress.Warn(
                "Later backups have holds, but this ledger lacks the quilts that were stored after it. Nodes drop those after two epochs, "
                + "and the later archives then lose the files in them.");
        }
    }

    private BackupParts ChooseParts(CatalogBackup? catalog)
    {
        BackupParts saved = BackupParts.Keys;
        saved |= Manifest.Ledger is null ? 0 : BackupParts.Ledger;
        saved |= Manifest.Names is null ? 0 : BackupParts.Names;
        BackupParts parts = Only ?? saved;
        if (!saved.HasFlag(parts))
            throw Refuse($"The backup has no {(parts == BackupParts.Ledger ? "ledger" : "S3 names")}.");
        if (parts.HasFlag(BackupParts.Keys) && options.KeysFolder is null)
            throw Refuse("There is no place for the keys. Name a folder with --data or --keys.");
        if (parts.HasFlag(BackupParts.Ledger) && _store is null)
            throw Refuse("There is no place for the ledger. Use --journal local, postgres or azure, without --ledger.");
        if (parts.HasFlag(BackupParts.Names) && catalog is null)
            throw Refuse($"There is no place for S3's names. Set ConnectionStrings__{ServerOptions.S3Name}.");
        if (parts.HasFlag(BackupParts.Names) && Manifest.Names!.Version > CatalogSchema.Version)
            throw Refuse("The backup's names were written by a newer release. Use that one.");
        return parts;
    }

    /// <summary>
    /// Decrypts the genesis and imported keys of a cluster that uses a cluster secret. Returns null for a network with key files.
    /// </summary>
    private async Task<SealedFounding?> OpenFoundingAsync(CancellationToken cancellationToken)
    {
        if (options.ClusterSecret is not { } secret)
        {
            return Manifest.NeedsClusterSecret
                ? throw Refuse($"The backup is from a cluster with a secret. Set {ClusterSecret.Variable}.")
                : null;
        }

        await using ClusterRegistry registry = new(options.RegistryConnection!, secret);
        if ((await registry.ReadAsync(cancellationToken)).Founding is { } existing)
            RequireSameNetwork(NetworkId.Of(existing.Genesis), "the cluster's tables in the database");
        return !Manifest.NeedsClusterSecret ? null : SealedFounding.TryOpen(secret, archive.Read(BackupArchive.Cluster))
            ?? throw Refuse($"The backup is from a cluster with another secret. Check {ClusterSecret.Variable}.");
    }

    private async Task<Obstacles> CheckAsync(BackupParts parts, CatalogBackup? catalog, CancellationToken cancellationToken)
    {
        IReadOnlyList<LedgerTrace> traces = await new LedgerTraces(options).ReadAsync(cancellationToken);
        foreach (LedgerTrace trace in traces)
            RequireSameNetwork(trace.Last?.Network, trace.Data);

        // A missing key can be restored while the server's other roles are running.
        (bool hasLedger, bool hasNames) = parts == BackupParts.Keys ? default : await CheckStoresAsync(parts, catalog, cancellationToken);
        if (parts != BackupParts.Keys)
            await CheckTakeoverAsync(traces, parts, hasLedger, catalog, cancellationToken);

        Obstacles found = new(hasLedger, hasNames, parts.HasFlag(BackupParts.Keys) ? [.. archive.Keys.Where(IsOtherKey)] : []);
        List<string> inTheWay = [.. found.OtherKeys.Select(key => $"a different {key} in {options.KeysFolder}")];
        if (hasLedger)
            inTheWay.Add($"a ledger in {_store!.Place}");
        if (hasNames)
            inTheWay.Add($"a database of S3's names in {catalog!.Place}");
        return inTheWay.Count == 0 || Replaces
            ? found
            : throw Refuse($"There is already {string.Join(", and ", inTheWay)}. With --replace, the restore moves existing data aside.");
    }

    /// <summary>Refuses stores outside the data folder that may still belong to the server from which the backup was taken.</summary>
    private async Task CheckTakeoverAsync(
        IReadOnlyList<LedgerTrace> traces, BackupParts parts, bool hasLedger, CatalogBackup? catalog, CancellationToken cancellationToken)
    {
        if (await _takeover.FindUserAsync(traces, cancellationToken) is { } user)
            throw Refuse($"{user}. Stop all servers of this network first. To practice a restore, leave out their connection strings.");
        if (_takeover.IsAllowed)
            return;

        bool createsLedger = parts.HasFlag(BackupParts.Ledger) && !hasLedger;
        bool mayGetSlivers = _takeover.IsNewFolder || _takeover.OpensSlivers;
        if (createsLedger && mayGetSlivers && traces.FirstOrDefault(_takeover.IsOfAnotherFolder) is { } slivers)
            throw Refuse(Takeover.Explain(slivers.Data));
        if (!_takeover.IsNewFolder)
            return;
        if (hasLedger && (options.Journal != StorageKind.Local || options.LedgerFolder is not null))
            throw Refuse(Takeover.Explain($"the ledger in {_store!.Place}"));
        if (S3Parts.PostgresOf(options) is not null && _existing is { IsEmpty: false })
            throw Refuse(Takeover.Explain($"S3's names in {catalog!.Place}"));
    }

    private async Task<(bool HasLedger, bool HasNames)> CheckStoresAsync(
        BackupParts parts, CatalogBackup? catalog, CancellationToken cancellationToken)
    {
        bool hasLedger = _store is not null && await _store.HasJournalAsync(cancellationToken);
        if (await FindRunningServerAsync(hasLedger, cancellationToken) is { } user)
            throw Refuse($"{user}. Stop all servers of this network first.");
        if (hasLedger)
            RequireSameNetwork(await FindNetworkAsync(_store!, cancellationToken), $"the records in {_store!.Place}");
        else if (_store is not null && !parts.HasFlag(BackupParts.Ledger))
            throw Refuse($"There is no ledger in {_store.Place}, and names are of no use without it. Leave out --only.");

        CatalogSummary? names = null;
        try
        {
            _existing = names = catalog is null ? null : await catalog.DescribeAsync();
        }
        catch (InvalidDataException) when (parts.HasFlag(BackupParts.Names))
        {
            return (hasLedger && parts.HasFlag(BackupParts.Ledger), HasNames: true);
        }

        if (names?.BelongsTo(Manifest.Network) == false)
            throw Refuse($"S3's names in {catalog!.Place} belong to another network. Restore into an empty folder or database.");

        // Ignore an empty catalog of the same owner, because a server that starts without its database creates one.
        bool hasNames = names is not null && !(names.IsEmpty && names.Owner == Manifest.Names?.Owner);
        return (hasLedger && parts.HasFlag(BackupParts.Ledger), hasNames && parts.HasFlag(BackupParts.Names));
    }

    /// <summary>
    /// Describes a server that is still running, or returns null. The sliver locks and the S3 port are checked too, because the ledger may
    /// have been deleted while the server was running.
    /// </summary>
    private async Task<string?> FindRunningServerAsync(bool hasLedger, CancellationToken cancellationToken)
    {
        if (hasLedger && await _store!.FindUserAsync(cancellationToken) is { } user)
            return user;

        using RunningS3? s3 = RunningS3.Find(options, time);
        bool hasNodes = new LedgerTraces(options).IsAnySliverFolderLocked();
        bool isRunning = hasNodes || (s3 is not null && await s3.IsRunningAsync(cancellationToken));
        return isRunning ? $"A server is running in {options.DataFolder}{(options.Disks is null ? "" : " or on these disks")}" : null;
    }

    private static async Task<NetworkId?> FindNetworkAsync(LedgerStore store, CancellationToken cancellationToken)
    {
        await using ILedgerJournal journal = store.OpenJournal();
        try
        {
            return await LedgerFounding.FindAsync(journal, cancellationToken) is { } genesis ? NetworkId.Of(genesis) : null;
        }
        catch (StorageException damage) when (damage is JournalCorruptedException or StorageFormatException)
        {
            return null;
        }
    }

    private void RequireSameNetwork(NetworkId? found, string data)
    {
        if (found is { } network && network.ToString() != Manifest.Network)
            throw Refuse($"The backup is from network {Manifest.Network}, but {data} belong to {network}. Restore into an empty store.");
    }

    private static BackupException Refuse(string reason) => new($"{reason} Nothing was changed.");

    private bool IsOtherKey(string name) =>
        File.Exists(KeyFile(name)) && !File.ReadAllBytes(KeyFile(name)).SequenceEqual(archive.Read(BackupArchive.KeyPrefix + name));

    private string KeyFile(string name) => Path.Combine(options.KeysFolder!, name);

    /// <summary>Restores the keys, and returns how many were missing or different.</summary>
    private int RestoreKeys(List<string> otherKeys)
    {
        foreach (string file in otherKeys.Select(KeyFile))
            PortableFile.Move(file, Keep($"{file}.{_aside}")!);

        string[] missing = [.. archive.Keys.Where(name => !File.Exists(KeyFile(name)))];
        foreach (string name in missing)
            DurableFile.Create(KeyFile(name), archive.Read(BackupArchive.KeyPrefix + name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        if (options.GenesisFile is { } genesis && !File.Exists(genesis))
            DurableFile.Create(genesis, archive.Read(BackupArchive.Genesis));
        return missing.Length;
    }

    /// <summary>
    /// Restores the cluster's registry. Key files are imported and sealed with the secret, so that the hosts need no files.
    /// </summary>
    private async Task RestoreClusterAsync(
        ClusterSecret secret, SealedFounding? founding, BackupParts parts, CancellationToken cancellationToken)
    {
        await using ClusterRegistry registry = new(options.RegistryConnection!, secret);
        Genesis genesis = BcsFormat.FromBytes<Genesis>(archive.Read(BackupArchive.Genesis));
        if (founding is not null)
            await registry.RestoreAsync(founding, cancellationToken);
        else if (parts.HasFlag(BackupParts.Keys))
            await registry.ImportAsync(options.KeysFolder!, genesis, cancellationToken);
    }

    private async Task RestoreLedgerAsync(LedgerStore store, bool hasLedger, CancellationToken cancellationToken)
    {
        SavedState state = ArchivedState.Read(archive);
        _takeover.Remember();
        _takeover.RememberNames();
        if (options.DataFolder is not null)
            await state.DropOtherEventsAsync(options.DataFolder, store, cancellationToken);
        Keep(await store.BeginRestoreAsync(hasLedger ? _aside : null, cancellationToken));

        await using ILedgerJournal journal = store.OpenJournal();
        await AppendRecordsAsync(journal, cancellationToken);
        progress.Report($"Restoring the ledger's snapshot", cancellationToken);
        if (options.DataFolder is not null)
            await state.InstallAsync(options.DataFolder, journal, cancellationToken);
    }

    private async Task AppendRecordsAsync(ILedgerJournal journal, CancellationToken cancellationToken)
    {
        await journal.AcquireWriterAsync(cancellationToken);
        using BinaryReader reader = new(archive.Open(BackupArchive.Ledger));
        for (long head = 0, records = Manifest.Ledger!.Records; head < records;)
        {
            List<ReadOnlyMemory<byte>> batch = [];
            long count = Math.Min(RecordsPerAppend, records - head);
            for (long bytes = 0; bytes < BytesPerAppend && batch.Count < count; bytes += batch[^1].Length)
                batch.Add(reader.ReadBytes(reader.ReadInt32()));
            head = await journal.AppendAsync(head, batch, cancellationToken);
            progress.Report($"Restored {head:N0} of {records:N0} records of the ledger", cancellationToken);
        }
    }

    /// <summary>
    /// Imports S3's catalog. Files in quilts without a hold are restored as pending files, because those quilts may have been compacted
    /// since the backup.
    /// </summary>
    private async Task<long> RestoreNamesAsync(CatalogBackup catalog, bool hasNames, CancellationToken cancellationToken)
    {
        progress.Report($"Restoring S3's names", cancellationToken);
        await using Stream holds = ExistingHolds.Count == 0 ? Stream.Null : await SaveExistingHoldsAsync(catalog);
        if (hasNames)
            Keep(await catalog.MoveAsideAsync(_aside));
        return await catalog.ImportAsync(
            DescribeNames(ReadFiles(cancellationToken, BackupArchive.PackedFiles)), holds,
            count => progress.Report($"Restored {count:N0} rows of S3's names", cancellationToken));
    }

    /// <summary>Exports the existing holds for the restored catalog, because other archives depend on them.</summary>
    private async Task<Stream> SaveExistingHoldsAsync(CatalogBackup catalog)
    {
        FileStream file = TemporaryFile.Create(Directory.Exists(options.DataFolder) ? options.DataFolder : null);
        try
        {
            await catalog.ExportHoldsAsync(file);
        }
        catch (InvalidDataException damage)
        {
            progress.Warn($"The server will look for the holds of later backups in its last snapshot. {damage.Message}");
            file.SetLength(0);
        }

        file.Position = 0;
        return file;
    }

    private async Task<long> UndoMovesAsync(CatalogBackup catalog, CancellationToken cancellationToken)
    {
        if (Manifest.Names is not { } saved || _existing?.Owner != saved.Owner)
            return 0;

        progress.Report($"Looking for files that have moved since the backup", cancellationToken);
        SavedCatalog names = DescribeNames(ReadFiles(cancellationToken, BackupArchive.PendingFiles, BackupArchive.PackedFiles));
        if (saved.Hold is { } hold)
            names = names with { HeldFiles = ReadHeldFiles(hold, cancellationToken), HasHoldEnded = HasHoldEnded };
        return await catalog.UndoMovesAsync(names);
    }

    private SavedCatalog DescribeNames(IEnumerable<ExtentCopy> files) =>
        new(Manifest.Names!.Owner, Manifest.Taken, () => archive.Open(BackupArchive.Names), files);

    private IEnumerable<PackedExtent> ReadHeldFiles(SavedHold hold, CancellationToken cancellationToken)
    {
        long count = 0;
        using Stream content = archive.Open(BackupArchive.HeldFiles);
        foreach (PackedExtent file in PackedExtent.ReadAll(content))
        {
            progress.Report($"Checked {count++:N0} of {hold.Files:N0} held files", cancellationToken);
            yield return file;
        }
    }

    private IEnumerable<ExtentCopy> ReadFiles(CancellationToken cancellationToken, params string[] entries)
    {
        long count = 0;
        foreach (string entry in entries.Where(entry => entry != BackupArchive.PackedFiles || !SkipsPackedFiles))
        {
            using Stream content = archive.Open(entry);
            foreach (ExtentCopy file in ExtentCopy.ReadAll(content))
            {
                progress.Report($"Restored {count++:N0} packed files", cancellationToken);
                yield return file;
            }
        }
    }

    private string? Keep(string? aside)
    {
        if (aside is not null)
            _setAside.Add(aside);
        return aside;
    }
}
