using Walrus.Core.Bcs;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Journals;
using Walrus.S3.Catalog;
using Walrus.Storage;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery;

/// <summary>Rebuilds a data folder, or a cluster's ledger, from the recovery copies on the disks.</summary>
internal sealed class DiskRestore(
    RestoreRequest request, RestoreContents contents, SelectedCopies copies, KeptJournal copied, BackupArchive? archive)
    : Restore(request, contents)
{
    private const string BucketsKey = "buckets.key";

    private CopyMark Mark => copies.Ledger.Mark;

    // A power failure can leave a log like this without losing anything acknowledged, so it is no reason to refuse.
    private bool HasDamagedLog { get; init; }

    /// <summary>Finds and verifies the recovery copies and the keys, without changing anything.</summary>
    /// <param name="archive">A backup that supplies the keys, or null.</param>
    public static async Task<Restore> PrepareAsync(RestoreRequest request, BackupArchive? archive, CancellationToken cancellationToken)
    {
        ServerOptions options = request.Options with { TakesOver = true };
        List<StoredCopy> found = await FindCopiesAsync(options, request.Progress, cancellationToken);
        string network = found[0].Mark.Head.Network.ToString();
        KeyFiles keys = await RecoveredKeys.FindAsync(options, network, archive, request.Progress);
        SelectedCopies copies = await new CopySelection(found, request.Progress, cancellationToken).RunAsync();
        KeptJournal copied = await CopiedJournal.ReadAsync(copies.Ledger, cancellationToken);
        await RecoveredKeys.ChooseAsync(keys, copied, request.Progress, cancellationToken);

        CopyMark mark = copies.Ledger.Mark;
        if (mark.Disks is { } record)
            RecoveredKeys.WarnOfMissingNodes(options, keys, DiskRecord.Parse(record), request.Progress);

        JournalRecord[] start = await copied.Records.Take(2).ToArrayAsync(cancellationToken);
        var founding = (JournalEntry.Founding)BcsFormat.FromBytes<JournalEntry>(start[0].Bytes.Span);
        SavedLedger ledger = new(mark.Position, mark.Head.Height, mark.Head.Epoch.Value)
        {
            Beginning = copied.First == ILedgerJournal.Whole ? null : new(copied.First, BlockOutline.Of(start[1].Bytes)!.Header.Height),
        };
        BackupManifest manifest = new(BackupArchive.Format, mark.Time, network, keys.Count, mark.Founding is not null, ledger, Names: null);
        BackupParts parts = BackupParts.Keys | BackupParts.Ledger | (options.IsCluster ? 0 : BackupParts.Names);
        manifest = manifest with { Mode = mark.Mode, NoKeysOnDisks = mark.NoKeysOnDisks };
        RestoreContents contents = new(manifest, parts, keys, BcsFormat.ToBytes(founding.Genesis), mark.Founding);

        bool wasInterrupted = LedgerStore.Of(options) is { } store && await store.IsRestoreUnfinishedAsync(cancellationToken);
        request = request with { Options = options, Replaces = request.Replaces || wasInterrupted };
        return new DiskRestore(request, contents, copies, copied, archive)
        {
            HasDamagedLog = found.Exists(static copy => copy.HasDamagedLog),
        };
    }

    protected override KeptJournal ReadJournal() => copied;

    protected override SavedState ReadState() => copies.State;

    protected override async Task<List<StoredCopy>> CheckSourceAsync(BackupParts parts, CancellationToken cancellationToken)
    {
        if (parts == BackupParts.Keys)
            return [];
        if (!Request.DiscardsNewer)
            await RequireNothingNewerAsync(cancellationToken);
        if (copies.Names is not null && !HasBucketsKey())
            throw Refuse($"S3's names need {BucketsKey}, which is not among the keys. Use a later backup.");

        Progress.Tell($"The last change in {copies.Ledger.Folder} is from {Mark.Time:u}.");
        if (copies.Names?.Mark.Names is { } names && Mark.Time - names.Time > RecoveryLimits.PromisedLag)
            Progress.Warn($"S3's names were last copied on {names.Time:u}. The server uses their last snapshot if that is newer.");
        if (copies.Names is null && parts.HasFlag(BackupParts.Names))
            Progress.Tell("The copies have no S3 names. If S3 was used, the server loads their last snapshot.");
        await WarnOfLaterBlocksAsync(cancellationToken);
        return copies.PassedOver;
    }

    // The names cannot be compared, because those of the copy build on a snapshot that only a running server can read.
    protected override Task<RestorePlan> PlanAsync(BackupParts parts, CatalogBackup? catalog, CancellationToken cancellationToken) =>
        Task.FromResult(
            new RestorePlan("the disks' recovery copy", Mark.Time, parts.HasFlag(BackupParts.Ledger), parts.HasFlag(BackupParts.Names))
            {
                HasCommitLog = copies is { PassedOver: [], Names.Mark.Names.Stamp.Sequence: > 0 }
                    && !HasDamagedLog && !Request.DiscardsNewer,
            });

    /// <summary>
    /// Saves the S3 catalog changes from the recovery copy in a file, which the server imports at its next start. The changes cannot be
    /// applied now, because they build on a snapshot. That snapshot is stored in slivers, which cannot be read during a restore.
    /// </summary>
    protected override async Task<long> RestoreNamesAsync(CatalogBackup catalog, bool hasNames, CancellationToken cancellationToken)
    {
        List<string> discarded = copies.WithNewerNames.ConvertAll(static copy => DiscardedCopies.EntryFor(copy.Mark.Names!));
        new DiscardedCopies(Options.DataFolder!).Add(discarded);
        if (hasNames)
            Keep(await catalog.MoveAsideAsync(Aside));
        if (HasBucketsKey())
            await new RecoveredNames(Options.Data!.S3).WriteAsync(CopyAsync);
        return 0;

        Task CopyAsync(Stream file) =>
            copies.Names?.ReadNamesAsync(piece => file.WriteAsync(piece, cancellationToken), cancellationToken) ?? Task.CompletedTask;
    }

    protected override void RecordRestore(DateTimeOffset time)
    {
        if (archive is not null)
            BackupRecord.Save(Options.DataFolder, archive.Manifest.Taken, archive.ReadKeys(), Progress);
        if (Mark.Disks is { } record && Options.Disks is { } folders)
            RecoveredDisks.Relocate(DiskRecord.Parse(record), folders, Options.DataFolder!, Progress).Save(Options.DataFolder!);
        foreach (RecoveryFolder folder in RecoveryFolder.List(Options))
        {
            try
            {
                folder.RecordTakeover(time);
            }
            catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
            {
                Progress.Warn($"{folder.Disk} cannot record that the former data folder is replaced. {ex.Message}");
            }
        }
    }

    private static async Task<List<StoredCopy>> FindCopiesAsync(
        ServerOptions options, ProgressLog progress, CancellationToken cancellationToken)
    {
        if (new LedgerTraces(options).IsAnySliverFolderLocked())
            throw Refuse("A server is running on these disks. Stop all servers of this network first.");
        foreach (string missing in (options.Disks ?? []).Where(static disk => !Directory.Exists(disk)))
            progress.Warn($"{missing} does not exist. It counts as a lost disk.");

        List<StoredCopy> copies = await StoredCopy.FindAllAsync(options, progress.Warn, cancellationToken);
        if (copies is not [var longest, ..])
        {
            throw Refuse(options is { Disks: null, IsCluster: false }
                ? "--from-disks needs the server's --disks."
                : "There is no recovery copy on these disks. List all disks of the server, or restore a backup.");
        }

        if (copies.Find(copy => copy.Mark.Head.Network != longest.Mark.Head.Network) is { } foreign)
            throw Refuse($"{longest.Folder} and {foreign.Folder} belong to different networks. List only the disks of one server.");
        if (longest.Mark.Founding is not null && options.ClusterSecret is null)
            throw Refuse($"The copy is from a cluster with a secret. Set {ClusterSecret.Variable}.");
        return copies;
    }

    private static bool Changes(ReadOnlyMemory<byte> record) => BlockOutline.Of(record)?.Transactions > 0;

    private async Task<BlockHeader?> FindLastFollowedAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<LedgerTrace> traces = await new LedgerTraces(Options).ReadAsync(cancellationToken);
        return traces.Select(static trace => trace.Last).MaxBy(static block => block?.Height);
    }

    private bool HasBucketsKey() =>
        Contents.Keys.ContainsKey(BucketsKey) || Options.Seed is not null || File.Exists(Path.Combine(Options.KeysFolder!, BucketsKey));

    // The copies of release 1.4 have no stamp, and promised only that they are recent.
    private bool HasLaterChanges(StoredCopy copy) =>
        copy.Mark.Stamp.CompareTo(Mark.Stamp) > 0 || copy.Mark.Time - Mark.Time > RecoveryLimits.PromisedLag;

    private async Task RequireNothingNewerAsync(CancellationToken cancellationToken)
    {
        string advice = $"To go back to {Mark.Time:u}, add --discard-newer.";
        if (copies.PassedOver.Find(HasLaterChanges) is { } damaged)
            throw Refuse($"There is damage in {damaged.Describe()}, and the intact copies are older. Look for other disks. {advice}");
        if (copies.WithNewerNames is [var withNames, ..])
        {
            throw Refuse(
                $"There is damage in {withNames.Describe()}, and no intact copy has its latest S3 names. Look for other disks. To go back "
                + "to older names, add --discard-newer.");
        }

        if (LedgerStore.Of(Options) is { } store && await HasLaterTransactionsAsync(store, cancellationToken))
            throw Refuse($"The ledger in {store.Place} has transactions that the copies lack. {advice}");
        if (archive?.Manifest.Ledger is not null
            && await HasLaterTransactionsAsync(ArchivedJournal.Read(archive).Records, cancellationToken))
            throw Refuse($"The backup is newer than the copies. To restore it, use --take-over instead of --from-disks. {advice}");

        // A recent copy can be one epoch behind the nodes, if that epoch had only just begun. A larger gap means that the copy is outdated.
        if (await FindLastFollowedAsync(cancellationToken) is { } last && last.Epoch > Mark.Head.Epoch.Plus(1))
            throw Refuse($"The nodes reached epoch {last.Epoch}, long after the copy. Look for other disks or a later backup. {advice}");
    }

    private async Task<bool> HasLaterTransactionsAsync(LedgerStore store, CancellationToken cancellationToken)
    {
        if (!await store.HasJournalAsync(cancellationToken))
            return false;
        await using ILedgerJournal journal = store.OpenJournal();
        try
        {
            long from = Math.Max(Mark.Position, await journal.GetFirstAsync(cancellationToken));
            return await HasLaterTransactionsAsync(journal.ReadAsync(from, cancellationToken), cancellationToken);
        }
        catch (StorageException ex) when (ex is JournalCorruptedException or StorageFormatException)
        {
            Progress.Warn($"The existing ledger cannot be compared with the copy. {ex.Message}");
            return false;
        }
    }

    // Dropped records need not be read, because the first block of a pruned journal has the transaction that changed the epoch.
    private ValueTask<bool> HasLaterTransactionsAsync(IAsyncEnumerable<JournalRecord> records, CancellationToken cancellationToken) =>
        records.AnyAsync(record => record.Position >= Mark.Position && Changes(record.Bytes), cancellationToken);

    private async Task WarnOfLaterBlocksAsync(CancellationToken cancellationToken)
    {
        BlockHeader? last = await FindLastFollowedAsync(cancellationToken);
        if (last is null || last.Height <= Mark.Head.Height || last.AvailabilityRoot == Mark.Head.AvailabilityRoot)
            return;
        DateTimeOffset until = DateTimeOffset.FromUnixTimeMilliseconds((long)last.TimestampMs);
        Progress.Warn(
            $"The nodes followed the ledger until {until:u}, and the changes after the copy are lost. If you have another disk or a "
            + "later backup, restore again with it and with --replace before you start the server.");
    }
}
