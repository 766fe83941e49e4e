using System.Globalization;
using System.Text.Json.Serialization;
using Walrus.Client.Files;
using Walrus.Core.Bcs;
using Walrus.Core.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Serving;
using Walrus.Hosting.Start;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Replication;
using Walrus.S3.Catalog;
using Walrus.Storage;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Clusters;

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
    BackupManifest Backup, int Keys, string? Ledger, string? Names, long UnpackedFiles, List<string> SetAside)
{
    /// <summary>An archive of the state that the restore has replaced, or null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Replaced { get; init; }
}

/// <summary>The options of a restore.</summary>
internal sealed record RestoreRequest(ServerOptions Options, TimeProvider Time, ProgressLog Progress)
{
    /// <summary>The only part to restore, or null to restore all parts.</summary>
    public BackupParts? Only { get; init; }

    public bool Replaces { get; init; }

    public bool DiscardsNewer { get; init; }

    public bool SkipsPackedFiles { get; init; }

    /// <summary>The blobs that the server must fetch from a backup's target, or null if the nodes' disks have them.</summary>
    public RefillState? Refill { get; init; }

    /// <summary>Whether the existing ledger and names are only the remains of an interrupted restore, which no server has used.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Receives the plan before anything changes. If it returns false, the restore stops.</summary>
    public Func<RestorePlan, Task<bool>> AgreeAsync { get; init; } = static _ => Task.FromResult(true);
}

/// <summary>The manifest, keys and genesis of an archive or a recovery copy.</summary>
/// <param name="Founding">A cluster's genesis and imported keys, encrypted with the cluster's secret.</param>
internal sealed record RestoreContents(BackupManifest Manifest, BackupParts Parts, KeyFiles Keys, byte[] Genesis, byte[]? Founding);

/// <summary>
/// Restores an archive or a recovery copy into the configured stores. The data may have been saved from a different kind of store. Nothing
/// changes until all checks have passed and the plan is agreed. Existing data is moved aside and never deleted.
/// </summary>
internal abstract class Restore(RestoreRequest request, RestoreContents contents)
{
    private readonly LedgerStore? _store = LedgerStore.Of(request.Options);
    private readonly List<string> _setAside = [];
    private readonly Takeover _takeover = new(request.Options);

    protected RestoreRequest Request => request;

    protected RestoreContents Contents => contents;

    protected ServerOptions Options => request.Options;

    protected ProgressLog Progress => request.Progress;

    protected BackupManifest Manifest => contents.Manifest;

    /// <summary>The suffix for everything that this restore moves aside.</summary>
    protected string Aside { get; } = request.Time.GetUtcNow().ToString("'replaced_'yyyyMMdd_HHmmssfff", CultureInfo.InvariantCulture);

    /// <summary>A summary of S3's existing catalog of buckets and objects, if that catalog is readable.</summary>
    protected CatalogSummary? Existing { get; private set; }

    /// <summary>The existing data that a restore would replace.</summary>
    private sealed record Obstacles(bool HasLedger, bool HasNames, List<string> OtherKeys)
    {
        public List<string> Descriptions { get; } = [];
    }

    public static BackupException Refuse(string reason) => new($"{reason} Nothing was changed.");

    /// <summary>Runs the restore. Returns null, without changing anything, if the plan is not agreed.</summary>
    public async Task<RestoreResult?> RunAsync(CancellationToken cancellationToken)
    {
        CatalogBackup? catalog = S3Parts.OpenCatalog(Options);
        BackupParts parts = ChooseParts(catalog);
        (bool withLedger, bool withNames) = (parts.HasFlag(BackupParts.Ledger), parts.HasFlag(BackupParts.Names));
        if (withLedger)
            ServedBackups.RequireDisks(Options, contents.Keys);
        SealedFounding? founding = await OpenFoundingAsync(cancellationToken);
        Obstacles obstacles = await CheckAsync(parts, catalog, cancellationToken);
        List<StoredCopy> newer = await CheckSourceAsync(parts, cancellationToken);
        RestorePlan plan = await PlanAsync(parts, catalog, cancellationToken) with
        {
            Replaces = obstacles.Descriptions,
            Variables = ServedBackups.ListVariables(Options, contents.Keys),
        };
        if (!await request.AgreeAsync(plan))
            return null;

        DateTimeOffset? date = withLedger ? await new RestoreDates(Options).ChooseAsync(_store!, request.Time, cancellationToken) : null;
        bool replacesData = (obstacles.HasLedger || obstacles.HasNames) && !request.IsRepeated;
        string? replaced = replacesData ? await ArchiveReplacedAsync(withLedger, cancellationToken) : null;
        int keys = parts.HasFlag(BackupParts.Keys) ? RestoreKeys(obstacles.OtherKeys, withLedger) : 0;
        RestoreChoices();
        if (withLedger)
            await RestoreLedgerAsync(_store!, obstacles.HasLedger, newer, cancellationToken);

        long unpacked = withNames ? await RestoreNamesAsync(catalog!, obstacles.HasNames, cancellationToken)
            : withLedger && catalog is not null ? await UndoMovesAsync(catalog, cancellationToken)
            : 0;

        if (Options.ClusterSecret is { } secret)
            await RestoreClusterAsync(secret, founding, parts, cancellationToken);

        // Servers refuse to start before this step, so no server runs with a partially restored backup.
        if (date is not null)
            await FinishAsync(date.Value, cancellationToken);
        return new RestoreResult(Manifest, keys, withLedger ? _store!.Place : null, withNames ? catalog!.Place : null, unpacked, _setAside)
        {
            Replaced = replaced,
        };
    }

    /// <summary>
    /// Runs the final checks on the source of the restore, and prints any warnings. Returns the recovery copies that must be discarded
    /// because they conflict with the restored ledger.
    /// </summary>
    protected abstract Task<List<StoredCopy>> CheckSourceAsync(BackupParts parts, CancellationToken cancellationToken);

    /// <summary>Describes the source, and what the restore will do to S3's objects.</summary>
    protected abstract Task<RestorePlan> PlanAsync(BackupParts parts, CatalogBackup? catalog, CancellationToken cancellationToken);

    protected abstract KeptJournal ReadJournal();

    protected abstract SavedState ReadState();

    /// <summary>Restores S3's catalog of buckets and objects. Returns the number of files that must be packed into quilts again.</summary>
    protected abstract Task<long> RestoreNamesAsync(CatalogBackup catalog, bool hasNames, CancellationToken cancellationToken);

    /// <summary>
    /// Repairs S3's catalog after a restore of only the ledger. Files may have moved since the backup, into blobs that the restored ledger
    /// lacks. This method undoes those moves.
    /// </summary>
    /// <returns>The number of files that must be packed into quilts again.</returns>
    protected virtual Task<long> UndoMovesAsync(CatalogBackup catalog, CancellationToken cancellationToken) => Task.FromResult(0L);

    /// <summary>Records when the ledger was restored. The server reads this time at its next start.</summary>
    protected abstract void RecordRestore(DateTimeOffset time);

    protected string? Keep(string? aside)
    {
        if (aside is not null)
            _setAside.Add(aside);
        return aside;
    }

    /// <summary>
    /// Saves the existing state in an archive, so that an ordinary restore can put it back into any kind of store. That state may be
    /// damaged, so a failure does not stop the restore.
    /// </summary>
    private async Task<string?> ArchiveReplacedAsync(bool withLedger, CancellationToken cancellationToken)
    {
        string file = Path.GetFullPath(Path.Combine(Options.DataFolder ?? ".", $"{Aside}.zip"));
        try
        {
            Backup backup = new(Options, request.Time, Progress) { SkipsPackedFiles = true, SkipsLedger = !withLedger, IsAutomatic = true };
            await backup.WriteAsync(file, cancellationToken);
            return file;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            Progress.Tell($"The existing data is moved aside, but no command can put it back. {ServerFailure.Explain(exception)}");
            return null;
        }
    }

    /// <summary>Restores the operator's choices that the data folder remembers.</summary>
    private void RestoreChoices()
    {
        if (Options.Data is not { } data)
            return;
        DurableFile.CreateFolder(data.Root);
        ServerMode.Restore(data, Manifest.Mode);
        if (Manifest.NoKeysOnDisks)
            data.NoKeysOnDisks.Set();
    }

    private async Task FinishAsync(DateTimeOffset date, CancellationToken cancellationToken)
    {
        RecordRestore(date);
        RestoreNote note = new(date) { Refill = request.Refill, ReplacesOriginal = request.Refill is not null && Options.TakesOver };
        await _store!.SaveNoteAsync(note, cancellationToken);
    }

    private BackupParts ChooseParts(CatalogBackup? catalog)
    {
        BackupParts parts = request.Only ?? contents.Parts;
        if (!contents.Parts.HasFlag(parts))
            throw Refuse($"The backup has no {(parts == BackupParts.Ledger ? "ledger" : "S3 names")}.");
        if (parts.HasFlag(BackupParts.Keys) && Options.KeysFolder is null)
            throw Refuse("There is no place for the keys. Name a folder with --data or --keys.");
        if (parts.HasFlag(BackupParts.Ledger) && _store is null)
            throw Refuse("There is no place for the ledger. Use --journal local, postgres or azure, without --ledger.");
        if (parts.HasFlag(BackupParts.Ledger) && Manifest.Ledger?.Beginning is not null && Options.Journal == StorageKind.Azure)
            throw Refuse("The ledger begins at a signed snapshot, which a journal in Azure cannot hold. Use --journal local or postgres.");
        if (parts.HasFlag(BackupParts.Names) && catalog is null)
            throw Refuse($"There is no place for S3's names. Set ConnectionStrings__{ServerOptions.S3Name}, or add --roles gateway,s3.");
        if (parts.HasFlag(BackupParts.Names) && Manifest.Names?.Version > CatalogSchema.Version)
            throw Refuse("The backup's names were written by a newer release. Use that one.");
        return parts;
    }

    /// <summary>
    /// Decrypts the genesis and imported keys of a cluster that uses a cluster secret. Returns null for a network with key files.
    /// </summary>
    private async Task<SealedFounding?> OpenFoundingAsync(CancellationToken cancellationToken)
    {
        if (Options.ClusterSecret is not { } secret)
        {
            return Manifest.NeedsClusterSecret
                ? throw Refuse($"The backup is from a cluster with a secret. Set {ClusterSecret.Variable}.")
                : null;
        }

        await using ClusterRegistry registry = new(Options.RegistryConnection!, secret);
        if ((await registry.ReadAsync(cancellationToken)).Founding is { } existing)
            RequireSameNetwork(NetworkId.Of(existing.Genesis), "the cluster's tables in the database");
        return !Manifest.NeedsClusterSecret ? null : SealedFounding.TryOpen(secret, contents.Founding)
            ?? throw Refuse($"The backup is from a cluster with another secret. Check {ClusterSecret.Variable}.");
    }

    private async Task<Obstacles> CheckAsync(BackupParts parts, CatalogBackup? catalog, CancellationToken cancellationToken)
    {
        IReadOnlyList<LedgerTrace> traces = await new LedgerTraces(Options).ReadAsync(cancellationToken);
        foreach (LedgerTrace trace in traces)
            RequireSameNetwork(trace.Last?.Network, trace.Data);

        // A missing key can be restored while the server's other roles are running.
        (bool hasLedger, bool hasNames) = parts == BackupParts.Keys ? default : await CheckStoresAsync(parts, catalog, cancellationToken);
        if (parts != BackupParts.Keys)
            await CheckTakeoverAsync(traces, parts, hasLedger, catalog, cancellationToken);

        Obstacles found = new(hasLedger, hasNames, parts.HasFlag(BackupParts.Keys) ? [.. contents.Keys.Keys.Where(IsOtherKey)] : []);
        List<string> inTheWay = found.Descriptions;
        inTheWay.AddRange(found.OtherKeys.Select(key => $"a different {key} in {Options.KeysFolder}"));
        if (hasLedger)
            inTheWay.Add($"a ledger in {_store!.Place}");
        if (hasNames)
            inTheWay.Add($"a database of S3's names in {catalog!.Place}");
        return inTheWay.Count == 0 || request.Replaces || request.IsRepeated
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
        if (!_takeover.IsNewFolder || request.IsRepeated)
            return;
        if (hasLedger && (Options.Journal != StorageKind.Local || Options.LedgerFolder is not null))
            throw Refuse(Takeover.Explain($"the ledger in {_store!.Place}"));
        if (S3Parts.PostgresOf(Options) is not null && Existing is { IsEmpty: false })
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
            Existing = names = catalog is null ? null : await catalog.DescribeAsync();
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

        using RunningS3? s3 = RunningS3.Find(Options, request.Time);
        bool hasNodes = new LedgerTraces(Options).IsAnySliverFolderLocked();
        bool isRunning = hasNodes || (s3 is not null && await s3.IsRunningAsync(cancellationToken));
        return isRunning ? $"A server is running in {Options.DataFolder}{(Options.Disks is null ? "" : " or on these disks")}" : null;
    }

    private static async Task<NetworkId?> FindNetworkAsync(LedgerStore store, CancellationToken cancellationToken)
    {
        await using ILedgerJournal journal = store.OpenJournal();
        try
        {
            return await LedgerFounding.FindAsync(journal, cancellationToken) is { } genesis ? NetworkId.Of(genesis) : null;
        }
        catch (StorageException ex) when (ex is JournalCorruptedException or StorageFormatException)
        {
            return null;
        }
    }

    private void RequireSameNetwork(NetworkId? found, string data)
    {
        if (found is { } network && network.ToString() != Manifest.Network)
            throw Refuse($"The backup is from network {Manifest.Network}, but {data} belong to {network}. Restore into an empty store.");
    }

    private bool IsOtherKey(string name) =>
        (name != ServedFolder.SettingsName || (request.Replaces && contents.Keys.HasCurrentSettings))
        && File.Exists(KeyFile(name)) && !File.ReadAllBytes(KeyFile(name)).SequenceEqual(contents.Keys[name]);

    private string KeyFile(string name) => Path.Combine(Options.KeysFolder!, name);

    /// <summary>Restores the keys, and returns how many were missing or different.</summary>
    private int RestoreKeys(List<string> otherKeys, bool withLedger)
    {
        foreach (string file in otherKeys.Select(KeyFile))
            PortableFile.Move(file, Keep($"{file}.{Aside}")!);

        string[] missing = [.. contents.Keys.Keys.Where(name => !File.Exists(KeyFile(name)))];
        ServedBackups.RestoreSettings(Options, contents.Keys, withLedger);
        foreach (string name in missing.Where(static name => name != ServedFolder.SettingsName))
            DurableFile.Create(KeyFile(name), contents.Keys[name], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        if (Options.GenesisFile is { } genesis && !File.Exists(genesis))
            DurableFile.Create(genesis, contents.Genesis);
        return missing.Length;
    }

    /// <summary>
    /// Restores the cluster's registry. Key files are imported and sealed with the secret, so that the hosts need no files.
    /// </summary>
    private async Task RestoreClusterAsync(
        ClusterSecret secret, SealedFounding? founding, BackupParts parts, CancellationToken cancellationToken)
    {
        await using ClusterRegistry registry = new(Options.RegistryConnection!, secret);
        Genesis genesis = BcsFormat.FromBytes<Genesis>(contents.Genesis);
        if (founding is not null)
            await registry.RestoreAsync(founding, cancellationToken);
        else if (parts.HasFlag(BackupParts.Keys))
            await registry.ImportAsync(Options.KeysFolder!, genesis, cancellationToken);
    }

    private async Task RestoreLedgerAsync(LedgerStore store, bool hasLedger, List<StoredCopy> newer, CancellationToken cancellationToken)
    {
        SavedState state = ReadState();
        _takeover.Remember();
        _takeover.RememberNames();

        // Record the discarded recovery copies before replacing the ledger. If the restore is interrupted and run again, this record shows
        // that the operator has already agreed to discard them.
        if (newer.Count > 0)
            new DiscardedCopies(Options.DataFolder!).Add(newer.ConvertAll(static copy => DiscardedCopies.EntryFor(copy.Mark)));
        if (Options.DataFolder is not null)
            Keep(await state.SetOtherEventsAsideAsync(Options.DataFolder, Aside, store, cancellationToken));
        Keep(await store.BeginRestoreAsync(hasLedger ? Aside : null, cancellationToken));
        if (request.Refill is not null)
            await ForgetDisksAsync(cancellationToken);

        await using ILedgerJournal journal = store.OpenJournal();
        await AppendRecordsAsync(journal, cancellationToken);
        Progress.Report($"Restoring the ledger's snapshot", cancellationToken);
        if (Options.DataFolder is not null)
            await state.InstallAsync(Options.DataFolder, journal, cancellationToken);
    }

    /// <summary>A target has every blob, so the server must not wait for the disks that a surviving data folder remembers.</summary>
    private async Task ForgetDisksAsync(CancellationToken cancellationToken)
    {
        if (Options is not { Disks: not null, Data: { } data } || !File.Exists(data.Disks))
            return;

        // That record is also the proof that the remaining disks belong to this folder.
        if (!(await new LedgerTraces(Options).ReadAsync(cancellationToken)).Any(_takeover.IsOfAnotherFolder))
            data.TookOver.Set();
        PortableFile.Move(data.Disks, Keep($"{data.Disks}.{Aside}")!);
    }

    private async Task AppendRecordsAsync(ILedgerJournal journal, CancellationToken cancellationToken)
    {
        await journal.AcquireWriterAsync(cancellationToken);
        await ReadJournal().AppendToAsync(journal, Report, cancellationToken);

        void Report(long head) =>
            Progress.Report($"Restored {head:N0} of {Manifest.Ledger!.Records:N0} records of the ledger", cancellationToken);
    }
}
