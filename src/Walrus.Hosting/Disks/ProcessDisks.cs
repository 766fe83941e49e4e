using Walrus.Client.Json;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.S3.Catalog;
using Walrus.Storage;
using Walrus.Storage.Devices;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Hosting.Disks;

/// <summary>
/// The disks of a process with <c>--disks</c>. This class assigns the disks to the nodes, opens the stores and saves the disks' state.
/// </summary>
internal sealed class ProcessDisks(ServerOptions options) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly string _data = DiskFolders.Normalize(options.DataFolder!);
    private readonly Dictionary<string, MultiDiskStore> _stores = [];
    private DiskRecord _record = new([], [], []);
    private IReadOnlyDictionary<string, int> _estimatedShards = new Dictionary<string, int>();
    private int _totalShards;

    // Once the process is running, this list is never modified. Each change assigns a new list.
    private volatile List<Disk> _disks = [];
    private IDisposable? _folderLock;

    public IReadOnlyList<Disk> All => _disks;

    /// <summary>The stores of the nodes, by name. The caller of <see cref="OpenStoreAsync"/> closes them.</summary>
    public IReadOnlyDictionary<string, MultiDiskStore> Stores => _stores;

    /// <summary>The nodes that hand over their shards and leave. Meanwhile they stay on their disks, even on unlisted ones.</summary>
    public string[] Leaving { get; private set; } = [];

    private DiskReplacement Replacement => new(_record, _disks, _estimatedShards, _totalShards);

    private string IndexesFolder => new DataFolder(_data).Indexes;

    /// <summary>
    /// Throws if the slivers are on other disks, so that omitting the option by mistake does not rebuild them in the data folder.
    /// </summary>
    public static void RequireNone(string data)
    {
        string[] folders = [.. DiskRecord.Read(data).Disks.Select(static disk => disk.Folder)];
        if (folders.Any(folder => !DiskFolders.AreSame(folder, data)))
        {
            throw new OptionException(
                $"--disks is missing: the slivers are in {string.Join(',', folders)}. To move them back, use --disks {data}.");
        }
    }

    /// <summary>Measures the free space on the listed disks, in bytes.</summary>
    public static long MeasureFreeSpace(ServerOptions options) => new DiskSearch(options, DiskRecord.Read(options.DataFolder!).Disks).Run()
        .Where(static disk => disk.IsListed).DistinctBy(static disk => disk.Mount?.FileSystem).Sum(static disk => disk.Space.Free);

    /// <summary>Finds, checks and labels the disks. Call <see cref="Assign"/> next.</summary>
    /// <param name="shards">The nodes of this process, each with its estimated number of shards.</param>
    /// <param name="left">The nodes that have left for good.</param>
    /// <exception cref="OptionException">The disks cannot be used, or using them would make blobs unreadable.</exception>
    public async Task FindAsync(IReadOnlyDictionary<string, int> shards, int totalShards, string[] left)
    {
        _folderLock = new LocalDevice(IndexesFolder).Lock("lock");
        (_estimatedShards, _totalShards) = (shards, totalShards);
        _record = DiskRecord.Read(_data).Without(left);
        Leaving = _record.Retiring ?? [];
        if (_record.NeededEncoding is not null && !await HasLatestNamesAsync())
            _record.NeededEncoding = null;
        _disks = new DiskSearch(options, _record.Disks).Run();
        if (options.DisksWereReplaced)
        {
            _record.ReplacedInEpoch = uint.MaxValue;
        }
        else
        {
            Replacement.RequireCurrentCopies();
            Array.ForEach(Replacement.ListEarlyReplacements(), PostponeReplacement);
            Replacement.RequireEnoughShards();
        }

        Array.ForEach(Replacement.ListNewLosses(), RecordLoss);
        _disks.RemoveAll(disk => disk is { IsListed: false, Absence: null } && NodesOn(disk) is []);
        foreach (Disk disk in _disks.Where(disk => !_record.Disks.Any(known => known.Id == disk.Known.Id)))
            Label(disk);

        foreach (Disk disk in _disks.Where(static disk => disk is { IsListed: true, Known.Nodes: [] }))
            disk.Known = disk.Known with { Nodes = NodesOn(disk) };

        string[] NodesOn(Disk disk) => [.. shards.Keys.Where(node => DiskFolders.HasStore(disk.Folder, node))];
    }

    /// <summary>Decides how the nodes follow the change of the disks. The first start, and the first after a restore, have none.</summary>
    public NodeChange PlanChange()
    {
        string[] staying = [.. _estimatedShards.Keys.Except(Leaving)];
        Disk[] listed = [.. _disks.Where(static disk => disk.IsListed)];
        (string, bool)[] bereft =
        [
            .. from disk in _disks
               where !disk.IsListed && ListFormerNodes(disk) is [var only] && staying.Contains(only)
               group disk by ListFormerNodes(disk)[0] into lost
               select (lost.Key, lost.All(static disk => disk.Absence is null)),
        ];
        if (_record.Disks is [] || (bereft is [] && listed.All(disk => disk.Known.Nodes.Intersect(staying).Any())))
            return NodeChange.None;

        Dictionary<Disk, long> stored = _disks.ToDictionary(static disk => disk, static disk => DiskFolders.MeasureSegments(disk.Folder));
        SizedDisk[] sized = Array.ConvertAll(listed, disk => new SizedDisk(disk.Known, MeasureUsable(disk), disk.Mount?.Disk));
        return new GrowthPlan(sized, staying, _totalShards) { Bereft = bereft, StoredBytes = stored.Values.Sum() }.Make();

        long MeasureUsable(Disk disk) => disk.Absence is null ? Math.Min(disk.Known.Size, disk.Space.Free + stored[disk]) : disk.Known.Size;
    }

    /// <summary>Assigns the disks to the nodes in proportion to their shards.</summary>
    /// <param name="shards">The nodes of this process, including the added ones.</param>
    /// <exception cref="OptionException">A node would move to a missing disk.</exception>
    public void Assign(IReadOnlyDictionary<string, int> shards, NodeChange change)
    {
        (_estimatedShards, Leaving) = (shards, [.. Leaving, .. change.Leaving]);
        Divide(
            _disks.FindAll(disk => disk.IsListed && !change.Unused.Contains(disk.Known)),
            shards.ExceptBy(Leaving, static node => node.Key).ToDictionary());
        foreach (Disk disk in _disks)
            disk.Known = disk.Known with { Nodes = [.. disk.Known.Nodes.Union(ListFormerNodes(disk).Intersect(Leaving))] };
    }

    /// <summary>Records that a leaving node can no longer stay.</summary>
    public void RecordRetiring(string node)
    {
        lock (_lock)
        {
            _record.Retiring = [.. (_record.Retiring ?? []).Union([node])];
            Save();
        }
    }

    /// <summary>Takes the disks from a node that has handed over all its data.</summary>
    public void Dismiss(string node)
    {
        lock (_lock)
        {
            foreach (Disk disk in _disks.Where(disk => disk.Known.Nodes.Contains(node)))
                disk.Known = disk.Known with { Nodes = [.. disk.Known.Nodes.Except([node])] };
            Array.ForEach(_stores[node].Disks.InService, _stores[node].Disks.Remove);
            Save();
        }
    }

    /// <summary>Deletes from the listed disks what a node has left behind. That node must not be running.</summary>
    public void DeleteStoresOf(string node)
    {
        foreach (Disk disk in _disks.Where(static disk => disk is { IsListed: true, State: DiskBody.Ok or DiskBody.Full }))
        {
            if (DiskFolders.HasStore(disk.Folder, node))
                DiskFolders.DeleteStore(DiskFolders.Store(disk.Folder, node), IndexOf(disk, node));
        }
    }

    public bool HasRun(string node) => _record.Rosters.ContainsKey(node) || _disks.Exists(disk => DiskFolders.HasStore(disk.Folder, node));

    /// <summary>
    /// Opens a node's stores on its assigned disks, and on any previously assigned disks that still have its data. A node without a usable
    /// disk gets an empty store, so that it can run while it waits for a disk to be mounted.
    /// </summary>
    public async Task<MultiDiskStore> OpenStoreAsync(string node, CancellationToken cancellationToken)
    {
        // Remove duplicates, because a node's old store folder may be a link to one of its new folders.
        Disk[] disks = [.. _disks.Where(disk => disk.Absence is null && (IsOwn(disk) || DiskFolders.HasStore(disk.Folder, node)))
            .OrderByDescending(IsOwn).DistinctBy(disk => Mount.ResolveLinks(DiskFolders.Store(disk.Folder, node)))];
        Task<DiskStore?>[] openings = [.. disks.Select(disk => TryOpenAsync(disk, node, cancellationToken))];
        try
        {
            return Combine(node, disks, await Task.WhenAll(openings));
        }
        catch
        {
            foreach (DiskStore? part in await Task.WhenAll(openings.Where(static opening => opening.IsCompletedSuccessfully)))
                await (part?.Store.DisposeAsync() ?? ValueTask.CompletedTask);
            throw;
        }

        bool IsOwn(Disk disk) => disk.Known.Nodes.Contains(node);
    }

    /// <summary>
    /// Updates and saves the <c>DiskRecord</c>, leaving out the disks that have been emptied. Call this after all stores are open and
    /// before any store is used.
    /// </summary>
    /// <exception cref="IOException">No disk can be used.</exception>
    public void FinishOpening()
    {
        if (_disks.TrueForAll(static disk => disk.Tenants is []))
            throw new IOException($"No disk can be used: {string.Join(' ', _disks.Select(static disk => disk.Absence ?? disk.OpenError))}");
        _disks.RemoveAll(static disk => disk is { IsListed: false, Absence: null, Tenants: [], OpenError: null });
        _disks.ForEach(static disk => disk.Check());
        _disks.ForEach(static disk => disk.RecordLogEnds(includesGrowth: true));
        Save();
        foreach (string folder in Directory.GetDirectories(IndexesFolder))
        {
            if (Guid.TryParse(Path.GetFileName(folder), out Guid id) && !_disks.Exists(disk => disk.Known.Id == id))
                Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Records that a node lacks slivers.</summary>
    public void RecordHealing(string node)
    {
        lock (_lock)
            _record.Healing = [.. _record.Healing.Union([node])];
    }

    /// <summary>Returns whether a node is recorded as still lacking slivers.</summary>
    public bool IsHealing(string node)
    {
        lock (_lock)
            return _record.Healing.Contains(node);
    }

    /// <summary>
    /// Replaces an out-of-service disk with a blank disk, after the same checks as at startup. The caller must close the old disk's stores
    /// first, so that they cannot write into the new disk's folders.
    /// </summary>
    /// <returns>False if there is no new disk at the path.</returns>
    /// <exception cref="OptionException">The new disk is refused.</exception>
    public async Task<bool> TryReplaceAsync(Disk lost)
    {
        Disk[] working = [.. _disks.Where(static disk => disk is { Mount: not null, IsOutOfService: false })];
        KnownDisk[] known = [.. _disks.Select(static disk => disk.Known)];
        if (new DiskSearch(options, known).FindBlank(lost, working) is not { } blank)
            return false;
        lock (_lock)
        {
            Save();
            if (Replacement.FindObstacleToSwap() is { } obstacle)
                throw new OptionException($"The blank disk at {lost.Folder} is not used. {obstacle}");
        }

        DurableFile.Replace(DiskFolders.Label(blank.Folder), LabelOf(blank));
        await OpenTenantsAsync(blank);
        TakeIntoService(blank, lost);
        return true;
    }

    /// <summary>Records how many shards a node has, and whether it lacks slivers. Call <see cref="Save"/> to persist the record.</summary>
    public void RecordNode(string node, NodeCondition condition)
    {
        lock (_lock)
        {
            // The condition is out of date if the node's store was replaced after the condition was read.
            if (_stores[node].StoreId != condition.Store)
                return;
            _record.Shards[node] = condition.Owned + condition.Outgoing;
            _record.Healing = condition.LacksSlivers ? [.. _record.Healing.Union([node])] : [.. _record.Healing.Except([node])];

            // The rebuild is finished only when the node has also handed over its outgoing shards. Their data is still missing, so they
            // must not count as intact.
            if (condition is { LacksSlivers: false, Outgoing: 0 })
                _record.Rebuilding = [.. _record.Rebuilding.Except([node])];
        }
    }

    /// <summary>
    /// Returns the epoch of the last start with <c>--disks-were-replaced</c>, or zero. The first call after such a start sets the epoch.
    /// </summary>
    public Epoch DateReplacement(Epoch now)
    {
        lock (_lock)
        {
            _record.ReplacedInEpoch = Math.Min(_record.ReplacedInEpoch, now.Value);
            return new Epoch(_record.ReplacedInEpoch);
        }
    }

    public void RecordWeakestEncoding(EncodingType stored, EncodingType needed)
    {
        lock (_lock)
        {
            (_record.HasCompactBlobs, _record.HasBalancedBlobs) = (stored == EncodingType.Compact, stored == EncodingType.Balanced);
            _record.NeededEncoding = needed == stored ? null : needed;
        }
    }

    public void Save()
    {
        lock (_lock)
        {
            _record = _record with { Disks = [.. _disks.Select(static disk => disk.ToRecord())] };
            foreach ((string node, MultiDiskStore store) in _stores)
            {
                DiskRoster roster = store.Disks.TakeRoster();
                if (_record.Rosters.TryGetValue(node, out DiskRoster? before) && before.StoreId != roster.StoreId)
                    RecordLoss(node);
                _record.Rosters[node] = roster;
            }

            _record.Save(_data);
        }
    }

    /// <inheritdoc cref="DiskRecord.DescribeForRecovery"/>
    public string DescribeForRecovery()
    {
        lock (_lock)
            return _record.DescribeForRecovery();
    }

    public ulong[]? FindAutomaticVotes(string node)
    {
        lock (_lock)
            return _record.CapacityVotes.GetValueOrDefault(node);
    }

    public void SaveAutomaticVotes(string node, params ulong[] capacities)
    {
        lock (_lock)
        {
            _record.CapacityVotes[node] = capacities;
            _record.Save(_data);
        }
    }

    public void Dispose() => _folderLock?.Dispose();

    private static void Divide(List<Disk> listed, IReadOnlyDictionary<string, int> shards)
    {
        KnownDisk[] full = [.. from disk in listed where disk.Space.IsNearlyFull select disk.Known];
        ILookup<KnownDisk, string> plan = new DiskAssignment(listed.ConvertAll(static disk => disk.Known), shards) { Full = full }.Plan();
        foreach (Disk disk in listed)
        {
            string[] nodes = [.. plan[disk.Known]];
            if (disk.Absence is not null && nodes.Except(disk.Known.Nodes).Any())
                throw new OptionException($"--disks: this change would move a node to a missing disk. {disk.Absence}");
            disk.Known = disk.Known with { Nodes = nodes };
        }
    }

    /// <summary>
    /// Checks against the log that a store is empty, because an incorrect index must not cause its deletion. Closes the store on an
    /// exception.
    /// </summary>
    private static async Task<bool> IsEmptyAsync(EmbeddedSliverStore store, CancellationToken cancellationToken)
    {
        try
        {
            return store.GetStatistics() is { Blobs: 0, Unwritable: null }
                && await ((ILocalStore)store).VerifyIndexAsync(cancellationToken)
                && store.GetStatistics() is { Blobs: 0, Unwritable: null };
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }

    private static string LabelOf(Disk disk) => $"{disk.Known.Id}\n";

    /// <summary>
    /// Returns whether S3 still has the names of the last run, in its database or recovered from the disks. Older names may need blobs that
    /// the last run did not. A database that is behind the recovery copies passes the start only with <c>--ledger-was-restored</c>.
    /// </summary>
    private async Task<bool> HasLatestNamesAsync()
    {
        string folder = new DataFolder(_data).S3;
        return await CatalogVersion.FindStateAsync(folder) is { } state
            ? !state.IsRestored && !options.LedgerWasRestored
            : new RecoveredNames(folder).Exists;
    }

    /// <summary>
    /// Keeps a blank replacement disk out of service at startup, because the old disk may still be needed. <see cref="DiskSwaps"/> accepts
    /// the new disk once it knows that the other disks can rebuild the data.
    /// </summary>
    private void PostponeReplacement(KnownDisk known)
    {
        int position = _disks.FindIndex(disk => disk.Known.Number == known.Number);
        string reason = $"The blank disk at {known.Folder} waits until the other disks have been checked.";
        _disks[position] = new Disk(known, isListed: true, options.Hardware) { Absence = reason };
    }

    private string[] ListFormerNodes(Disk disk) => Array.Find(_record.Disks, known => known.Number == disk.Known.Number)?.Nodes ?? [];

    private string IndexOf(Disk disk, string node)
    {
        string own = DiskFolders.OwnIndex(DiskFolders.Store(disk.Folder, node));
        return disk.Folder == _data || Directory.Exists(own) ? own : Path.Combine(IndexesFolder, $"{disk.Known.Id}", node);
    }

    private void RecordLoss(string node)
    {
        _record.Healing = [.. _record.Healing.Union([node])];
        _record.Rebuilding = [.. _record.Rebuilding.Union([node])];
    }

    /// <summary>Creates the stores on a blank disk. If that fails, the disk counts as failed and can be replaced again.</summary>
    private async Task OpenTenantsAsync(Disk blank)
    {
        try
        {
            foreach (string node in blank.Known.Nodes.Where(_stores.ContainsKey))
            {
                if (await TryOpenAsync(blank, node, CancellationToken.None) is { } part)
                    blank.Tenants.Add(new DiskTenant(node, _stores[node].Disks, part));
            }
        }
        catch (StorageException exception)
        {
            blank.OpenError = exception.Message;
        }
    }

    private void TakeIntoService(Disk blank, Disk lost)
    {
        lock (_lock)
        {
            foreach ((_, DiskSet set, DiskStore part) in blank.Tenants)
            {
                part.Room = blank.Space.Room;
                set.Add(part);
            }

            _disks = _disks.ConvertAll(disk => disk == lost ? blank : disk);
            Save();
        }
    }

    private void Label(Disk disk)
    {
        string file = DiskFolders.Label(disk.Folder), id = LabelOf(disk);
        try
        {
            if (!File.Exists(file) || File.ReadAllText(file) != id)
                DurableFile.Replace(file, id);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // A failed disk may appear blank. It must not prevent the other disks from being used.
            if (disk.IsListed && !_record.Disks.Any(known => known.Number == disk.Known.Number))
                throw new OptionException($"--disks: {disk.Folder} cannot be written. {ex.Message}");
            disk.OpenError = ex.Message;
        }
    }

    private MultiDiskStore Combine(string node, Disk[] disks, DiskStore?[] parts)
    {
        DiskStore[] opened = [.. parts.OfType<DiskStore>()];
        if (opened.GroupBy(static part => part.Store.StoreId).FirstOrDefault(static same => same.Count() > 1) is { } copies)
            throw new OptionException($"--disks: {copies.First().Folder} and {copies.Last().Folder} are copies of one store. Keep one.");
        lock (_lock)
        {
            MultiDiskStore store = _stores[node] = new MultiDiskStore(opened, _record.Rosters.GetValueOrDefault(node));
            foreach ((Disk disk, DiskStore? part) in disks.Zip(parts))
            {
                if (part is not null)
                    disk.Tenants.Add(new DiskTenant(node, store.Disks, part));
            }

            return store;
        }
    }

    /// <summary>Opens a store. Returns null if it cannot be opened or has been emptied. An emptied store is deleted.</summary>
    private async Task<DiskStore?> TryOpenAsync(Disk disk, string node, CancellationToken cancellationToken)
    {
        string folder = DiskFolders.Store(disk.Folder, node);
        string index = IndexOf(disk, node);
        bool isLeaving = !disk.Known.Nodes.Contains(node);
        try
        {
            MonitoredDevice device = new(options.Hardware.Open(folder), disk.Monitor);
            EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, index, null, cancellationToken);
            if (!isLeaving || !await IsEmptyAsync(store, cancellationToken))
                return new DiskStore(folder, store, TimeProvider.System) { IsLeaving = isLeaving, Monitor = disk.Monitor };
            await store.DisposeAsync();
            DiskFolders.DeleteStore(folder, index);
        }
        catch (Exception ex)
            when (ex is IOException or UnauthorizedAccessException or StoreUnwritableException or StoreUnreachableException)
        {
            disk.OpenError = $"{folder} cannot be used. {ex.Message}";
        }

        return null;
    }
}
