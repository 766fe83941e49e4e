using Walrus.Client.Buffers;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Start;
using Walrus.Hosting.Stores;
using Walrus.S3.Catalog;
using Walrus.Storage;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Backups;

/// <summary>Restores a backup.</summary>
internal sealed class ArchiveRestore(RestoreRequest request, BackupArchive archive) : Restore(request, Describe(archive))
{
    private static readonly TimeSpan ReplacedLifetime = TimeSpan.FromHours(24);

    private List<StoredCopy> _copies = [];

    private IReadOnlyList<HoldState> ExistingHolds => Existing?.Holds ?? [];

    private bool HasHoldEnded => Manifest.Names?.Hold is { } hold
        && (hold.Ends <= Request.Time.GetUtcNow() || ExistingHolds.Any(known => known.Number == hold.Id && known.HasEnded));

    protected override async Task<List<StoredCopy>> CheckSourceAsync(BackupParts parts, CancellationToken cancellationToken)
    {
        bool withLedger = parts.HasFlag(BackupParts.Ledger);
        _copies = parts == BackupParts.Keys ? [] : await StoredCopy.FindAllAsync(Options, Progress.Warn, cancellationToken);
        List<StoredCopy> newer = !withLedger || _copies is [] ? [] : await StoredCopy.ListOutsideAsync(ReadJournal().Records, _copies);

        if (newer is [var longest, ..] && !Request.DiscardsNewer && !await IsGivenUpAsync(longest, cancellationToken))
        {
            throw Refuse(
                $"The backup lacks blocks of {longest.Describe()}. To restore that copy instead, add --from-disks. To go back to the "
                + "backup, add --discard-newer.");
        }

        if (parts != BackupParts.Keys)
            WarnOfHolds(withLedger);
        if (Manifest.IsAutomatic && Request.Time.GetUtcNow() - Manifest.Taken > ReplacedLifetime)
            Progress.Warn("A restore replaced this state more than 24 hours ago, so the bytes of its newer objects may be gone.");
        return newer;
    }

    protected override async Task<RestorePlan> PlanAsync(BackupParts parts, CatalogBackup? catalog, CancellationToken cancellationToken)
    {
        Progress.Report($"Comparing the archive with S3's names", cancellationToken);
        DateTimeOffset? copied = _copies.Max(static DateTimeOffset? (copy) => copy.Mark.Time);
        return new RestorePlan("the archive", Manifest.Taken, parts.HasFlag(BackupParts.Ledger), parts.HasFlag(BackupParts.Names))
        {
            Difference = parts == BackupParts.Keys || catalog is null ? null : await CompareAsync(catalog),
            MissingFiles = Manifest.IsAutomatic ? 0 : Manifest.Names?.MissingFiles ?? 0,
            NewerOnDisks = copied > Manifest.Taken && !Manifest.IsAutomatic ? copied : null,
        };
    }

    protected override KeptJournal ReadJournal() => ArchivedJournal.Read(archive);

    protected override SavedState ReadState() => ArchivedState.Read(archive);

    /// <summary>
    /// Imports S3's database, and queues the archive's small files for repacking, because their quilts may no longer exist. Files that
    /// <c>--hold</c> left out of the archive stay in their quilts.
    /// </summary>
    protected override async Task<long> RestoreNamesAsync(CatalogBackup catalog, bool hasNames, CancellationToken cancellationToken)
    {
        Progress.Report($"Restoring S3's names", cancellationToken);
        await using Stream holds = ExistingHolds.Count == 0 ? Stream.Null : await SaveExistingHoldsAsync(catalog);
        ReplacedBlobs? replaced = hasNames && Existing is not null ? await ListReplacedBlobsAsync(catalog) : null;
        CommitMark remembered = await ReadRememberedMarkAsync();
        SavedCatalog names = DescribeNames(ReadFiles(cancellationToken, BackupArchive.PackedFiles)) with
        {
            Replaced = replaced,
            RevokedKeys = Existing?.RevokedKeys ?? [],
            KnownGeneration = await FindLatestGenerationAsync(remembered, cancellationToken),
            KnownId = Math.Max(Existing?.LastId ?? 0, remembered.LastId),
            Restored = Request.Time.GetUtcNow(),
        };
        if (hasNames)
            Keep(await catalog.MoveAsideAsync(Aside));
        return await catalog.ImportAsync(
            names, holds, count => Progress.Report($"Restored {count:N0} rows of S3's names", cancellationToken));
    }

    protected override async Task<long> UndoMovesAsync(CatalogBackup catalog, CancellationToken cancellationToken)
    {
        if (Manifest.Names is not { } saved || Existing?.Owner != saved.Owner)
            return 0;

        Progress.Report($"Looking for files that have moved since the backup", cancellationToken);
        SavedCatalog names = DescribeNames(ReadFiles(cancellationToken, BackupArchive.PendingFiles, BackupArchive.PackedFiles));
        if (saved.Hold is { } hold)
            names = names with { HeldFiles = ReadHeldFiles(hold, cancellationToken), HasHoldEnded = HasHoldEnded };
        return await catalog.UndoMovesAsync(names);
    }

    protected override void RecordRestore(DateTimeOffset time)
    {
        if (!Manifest.IsAutomatic)
            BackupRecord.Save(Options.DataFolder, Manifest.Taken, Contents.Keys, Progress);
    }

    private static RestoreContents Describe(BackupArchive archive)
    {
        BackupManifest manifest = archive.Manifest;
        BackupParts parts = BackupParts.Keys;
        parts |= manifest.Ledger is null ? 0 : BackupParts.Ledger;
        parts |= manifest.Names is null ? 0 : BackupParts.Names;
        byte[]? founding = manifest.NeedsClusterSecret ? archive.Read(BackupArchive.Cluster) : null;
        return new RestoreContents(manifest, parts, archive.ReadKeys(), archive.Read(BackupArchive.Genesis), founding);
    }

    /// <summary>Returns null if either side has no names, or if the existing ones are damaged or were created after a loss.</summary>
    private async Task<CatalogDifference?> CompareAsync(CatalogBackup catalog)
    {
        if (Manifest.Names is null || Existing is not { IsEmpty: false, IsUnfinished: false })
            return null;
        try
        {
            await using Stream rows = archive.Open(BackupArchive.Names);
            return await catalog.CompareAsync(rows, Request.Time.GetUtcNow());
        }
        catch (InvalidDataException exception)
        {
            Progress.Warn(exception.Message);
            return null;
        }
    }

    /// <summary>Returns whether the restore may discard a recovery copy without asking the operator.</summary>
    private async Task<bool> IsGivenUpAsync(StoredCopy copy, CancellationToken cancellationToken)
    {
        if (!Request.Replaces || LedgerStore.Of(Options) is not { } store)
            return false;
        if (Options.DataFolder is { } data && new DiscardedCopies(data).Contains(DiscardedCopies.EntryFor(copy.Mark)))
            return true;
        if (!await store.HasJournalAsync(cancellationToken) || await store.IsRestoreUnfinishedAsync(cancellationToken))
            return false;

        await using ILedgerJournal journal = store.OpenJournal();
        try
        {
            // The operator has agreed to replace this ledger. The copy may be discarded too, if all its blocks are in that ledger.
            return await copy.Mark.IsPartOfAsync(journal, cancellationToken);
        }
        catch (StorageException ex) when (ex is JournalCorruptedException or StorageFormatException)
        {
            return false;
        }
    }

    private void WarnOfHolds(bool withLedger)
    {
        if (HasHoldEnded && Manifest.Names!.Hold is { Files: > 0 } hold)
        {
            Progress.Warn(
                $"This archive's hold has ended, so up to {hold.Files:N0} packed files may be lost: those whose quilt has been compacted "
                + "since the backup. If you have a newer archive, restore that one before you start the server.");
        }

        long last = Manifest.Names?.LastHold ?? 0;
        if (withLedger && ExistingHolds.Any(known => known.Number > last && !known.HasEnded))
        {
            Progress.Warn(
                "Later backups have holds, but this ledger lacks the quilts that were stored after it. Nodes drop those after two epochs, "
                + "and the later archives then lose the files in them.");
        }
    }

    /// <summary>
    /// Exports the backup holds from S3's database, so that they survive the restore. A hold keeps the files of a backup on the storage
    /// nodes.
    /// </summary>
    private async Task<Stream> SaveExistingHoldsAsync(CatalogBackup catalog)
    {
        FileStream file = TemporaryFile.Create(Directory.Exists(Options.DataFolder) ? Options.DataFolder : null);
        try
        {
            await catalog.ExportHoldsAsync(file);
        }
        catch (InvalidDataException exception)
        {
            Progress.Warn($"The server will look for the holds of later backups in its last snapshot. {exception.Message}");
            file.SetLength(0);
        }

        file.Position = 0;
        return file;
    }

    private async Task<ReplacedBlobs?> ListReplacedBlobsAsync(CatalogBackup catalog)
    {
        try
        {
            return await catalog.ListNeededBlobsAsync(Request.Time.GetUtcNow());
        }
        catch (InvalidDataException exception)
        {
            Progress.Warn($"The server cannot keep the blobs that only the replaced database needs. {exception.Message}");
            return null;
        }
    }

    /// <summary>
    /// Returns the latest generation of S3's commits that a process may remember. Each restore of the ledger has begun one, which matters
    /// if the database is lost and this host is not a gateway.
    /// </summary>
    private async Task<long> FindLatestGenerationAsync(CommitMark remembered, CancellationToken cancellationToken)
    {
        DateTimeOffset? restored = LedgerStore.Of(Options) is { } store ? await store.FindFinishedRestoreAsync(cancellationToken) : null;
        long?[] known =
        [
            Existing?.Generation, remembered.Generation, restored?.ToUnixTimeMilliseconds(),
            new RestoreDates(Options).FindLastHandled()?.ToUnixTimeMilliseconds(),
        ];
        return known.Max() ?? 0;
    }

    private async Task<CommitMark> ReadRememberedMarkAsync()
    {
        try
        {
            return await CommitGuard.ReadSavedAsync(new StorageFactory(Options).CreateMarkBookmark());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or StorageException)
        {
            Progress.Warn($"Cannot read which of S3's commits this host has seen. The restore goes on without that. {exception.Message}");
            return CommitMark.Empty;
        }
    }

    private SavedCatalog DescribeNames(IEnumerable<ExtentCopy> files) =>
        new(Manifest.Names!.Owner, Manifest.Taken, () => archive.Open(BackupArchive.Names), files);

    private IEnumerable<PackedExtent> ReadHeldFiles(SavedHold hold, CancellationToken cancellationToken)
    {
        long count = 0;
        using Stream content = archive.Open(BackupArchive.HeldFiles);
        foreach (PackedExtent file in PackedExtent.ReadAll(content))
        {
            Progress.Report($"Checked {count++:N0} of {hold.Files:N0} held files", cancellationToken);
            yield return file;
        }
    }

    private IEnumerable<ExtentCopy> ReadFiles(CancellationToken cancellationToken, params string[] entries)
    {
        long count = 0;
        foreach (string entry in entries.Where(entry => entry != BackupArchive.PackedFiles || !Request.SkipsPackedFiles))
        {
            using Stream content = archive.Open(entry);
            foreach (ExtentCopy file in ExtentCopy.ReadAll(content))
            {
                Progress.Report($"Restored {count++:N0} packed files", cancellationToken);
                yield return file;
            }
        }
    }
}
