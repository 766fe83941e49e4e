using System.Collections.Concurrent;
using Walrus.Core.Buffers;
using Walrus.Core.Files;
using Walrus.Core.Signatures;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Parts;

/// <summary>A storage node that a process will host.</summary>
/// <param name="Index">The node's index in the genesis. A node that joined later has an index after the last genesis node.</param>
/// <param name="Name">The node's name on the ledger.</param>
/// <param name="Url">The node's public URL.</param>
internal sealed record PlannedNode(int Index, string Name, Uri Url)
{
    /// <summary>Whether this start adds the node, and may create its keys.</summary>
    public bool IsNew { get; init; }
}

/// <summary>Decides which storage nodes a process hosts, and opens and closes their stores.</summary>
internal sealed class ProcessNodes(ServerOptions options, Genesis genesis, MemberKeys keys, bool ledgerWasRestored) : IAsyncDisposable
{
    private const long EndlessCapacity = 1L << 50;

    private readonly Listeners _listeners = new(options);
    private readonly StorageFactory _storage = new(options);
    private readonly NodeNotes _notes = new(options is { HostsOneNode: false, IsCluster: false } ? options.KeysFolder : null);

    // A ConcurrentBag would keep the stores, and through them a stopped server, alive in thread-local storage.
    private readonly ConcurrentQueue<ISliverStore> _stores = [];
    private readonly List<string> _faults = [];

    /// <summary>An error message for each node that could not be opened.</summary>
    public IReadOnlyList<string> Faults => _faults;

    /// <summary>The disks of the nodes, or null if <c>--disks</c> is not set or the process hosts no nodes.</summary>
    public ProcessDisks? Disks { get; private set; }

    private Uri? NotedUrl => OperatorNote.Find(options.KeysFolder) is { } note && note.Name == options.NodeName ? note.Url : null;

    /// <summary>
    /// Whether the network was founded from options. Its node URLs then follow the current options instead of the genesis.
    /// </summary>
    private bool IsLocalNetwork => genesis.Name == NetworkPlan.LocalName;

    /// <summary>
    /// Returns the total capacity of the given number of nodes: the configured value, or else 90% of the free disk space or half of the
    /// memory. The capacity is unlimited on Azure. It is also unlimited in development mode, where many small blobs, each charged for all
    /// its shards, would exhaust the capacity long before the disk is full.
    /// </summary>
    public static long FindCapacity(ServerOptions options, int nodes = 1)
    {
        if (options.Capacity is { } each)
            return each * nodes;
        if (options.Disks is not null && options.Roles.HasFlag(ServerRoles.Node))
            return ProcessDisks.MeasureFreeSpace(options) / 10 * 9;
        if (options.Dev || options.Slivers == StorageKind.Azure)
            return EndlessCapacity;
        if (options.Slivers == StorageKind.Memory)
            return Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, MemoryPlan.Current.TotalBytes) / 2;
        DurableFile.CreateFolder(options.DataFolder!);
        return new DriveInfo(options.DataFolder!).AvailableFreeSpace / 10 * 9;
    }

    /// <summary>
    /// Returns the nodes to host: the single node that the options select, which may have joined later. Otherwise returns those of the
    /// genesis and those that were added for new disks, unless they have left.
    /// </summary>
    /// <exception cref="OptionException">The genesis has no such node.</exception>
    public IReadOnlyList<PlannedNode> Plan()
    {
        if (!options.Roles.HasFlag(ServerRoles.Node))
            return [];
        if (options.HostsOneNode)
            return [PlanOne()];
        IEnumerable<PlannedNode> added = _notes.ListAdded().Select(node => PlanAdded(NodeNotes.FindIndex(node)!.Value));
        IEnumerable<PlannedNode> all = genesis.Nodes.Select(PlanFounder).Concat(added).Concat(PlanForgotten());
        return [.. all.DistinctBy(static node => node.Name).ExceptBy(_notes.ListLeft(), static node => node.Name)];

        PlannedNode PlanFounder(GenesisNode node, int index) =>
            new(index, node.Name, IsLocalNetwork ? _listeners.NodeUrl(index) : new Uri(node.Url));
    }

    /// <summary>
    /// Opens all nodes in parallel, because each node waits for its disk. Skips a node that cannot be opened, and throws only if all fail.
    /// </summary>
    public async Task<List<HostedNode>> OpenAsync(IReadOnlyList<PlannedNode> planned, CancellationToken cancellationToken)
    {
        if (planned.Count > 0 && options.Slivers == StorageKind.Local)
            planned = await AssignDisksAsync(planned);
        Task<HostedNode>[] openings = [.. planned.Select(node => OpenAsync(node, cancellationToken))];
        // Wait for all stores even after a failure, so that none finishes opening later and is never closed.
        await Task.WhenAll((Task[])openings).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<HostedNode> nodes = [];
        foreach ((PlannedNode node, Task<HostedNode> opening) in planned.Zip(openings))
        {
            try
            {
                nodes.Add(await opening);
            }
            catch (Exception ex) when (options.Slivers == StorageKind.Local && ex is IOException or UnauthorizedAccessException)
            {
                string cause = Disks is null ? Explain(StorageFactory.SliverFolder(options, node.Name), ex) : ex.Message;
                string fault = $"Storage node {node.Name} is not running: {cause}";
                if (opening == openings[^1] && nodes.Count == 0)
                    throw new IOException(fault, ex);
                _faults.Add($"{fault} The other nodes of this process are. Restart it when the disk is back.");
            }
        }

        // The keys exist by now, and every later start must host these nodes.
        foreach (PlannedNode node in planned.Where(node => node.IsNew && nodes.Exists(opened => opened.Node.Name == node.Name)))
            _notes.Added(node.Name).Set();
        Disks?.FinishOpening();
        return nodes;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ISliverStore store in _stores)
            await store.DisposeAsync();
        Disks?.Dispose();
    }

    /// <summary>Assigns the disks, and returns the planned nodes together with those that <c>walrus serve</c> adds for new disks.</summary>
    private async Task<IReadOnlyList<PlannedNode>> AssignDisksAsync(IReadOnlyList<PlannedNode> planned)
    {
        if (options.Disks is null)
        {
            ProcessDisks.RequireNone(options.DataFolder!);
            return planned;
        }

        Disks = new ProcessDisks(options);
        await Disks.FindAsync(EstimateShards(planned), genesis.Shards, _notes.ListLeft());

        // No committee changes during a restore, so a disk that is added for it must join a node.
        bool nodesFollowDisks = options.Served is not null && !File.Exists(options.Data!.RefillSource);
        NodeChange change = nodesFollowDisks ? Disks.PlanChange() : NodeChange.None;
        IEnumerable<int> free = _notes.ListFreeIndexes().Except(planned.Select(static node => node.Index));
        int[] added = [.. free.Where(IsAvailable).Take(change.Added)];
        if (added is not [])
            _listeners.RequireFree(added);
        planned = [.. planned, .. added.Select(index => PlanAdded(index) with { IsNew = true })];
        Disks.Assign(EstimateShards(planned), change);
        return planned;

        bool IsAvailable(int index) => index >= genesis.Nodes.Length
            && !new[] { options.GatewayPort, _listeners.S3.Port, _listeners.Dashboard.Port }.Contains(_listeners.Node(index).Port);
    }

    /// <summary>
    /// Divides the shards by the stakes in the genesis, and gives an added node as much as the first. Using the current stakes instead
    /// would move data between disks whenever a stake changes.
    /// </summary>
    private Dictionary<string, int> EstimateShards(IReadOnlyList<PlannedNode> planned)
    {
        int[] indexes = [.. options.HostsOneNode ? Enumerable.Range(0, genesis.Nodes.Length) : planned.Select(static node => node.Index)];
        ulong[] stakes = [.. indexes.Select(index => Math.Max(1, (genesis.Nodes.ElementAtOrDefault(index) ?? genesis.Nodes[0]).Stake))];
        Dictionary<int, int> shards = indexes.Zip(Apportionment.ApportionWithoutCap(stakes, genesis.Shards)).ToDictionary();
        return planned.ToDictionary(static node => node.Name, node => Math.Max(1, shards.GetValueOrDefault(node.Index)));
    }

    private PlannedNode PlanAdded(int index) => new(index, NetworkFounder.NodeName(index), _listeners.NodeUrl(index));

    /// <summary>
    /// Plans the nodes that were added after the backup from which the data folder was restored. Only their stores tell of them, and those
    /// have shards that the restored ledger expects elsewhere.
    /// </summary>
    private IEnumerable<PlannedNode> PlanForgotten()
    {
        if (options.Served is null || !File.Exists(options.Data!.LastRestore))
            return [];
        return
            from store in (options.Disks ?? []).SelectMany(DiskFolders.ListStoresOn)
            let index = NodeNotes.FindIndex(Path.GetFileName(store))
            where index >= genesis.Nodes.Length && !LedgerTraces.IsLocked(store)
            orderby index
            select PlanAdded(index!.Value) with { IsNew = true };
    }

    private PlannedNode PlanOne()
    {
        int founders = genesis.Nodes.Length;
        int index = options.NodeIndex ?? genesis.Nodes.TakeWhile(node => node.Name != options.NodeName).Count();
        if (index >= founders && options.NodeName is { } joined)
            return new PlannedNode(index, joined, options.PublicUrl ?? NotedUrl ?? _listeners.DefaultNodeUrl(index));
        if (index >= founders)
            throw new OptionException($"--node-index {index}: the genesis has {founders} nodes; one that joined later has a --node-name.");
        GenesisNode founder = genesis.Nodes[index];
        if (options.NodeName is { } given && given != founder.Name)
            throw new OptionException($"--node-name {given}: node {index} of the genesis is called {founder.Name}.");
        return new PlannedNode(index, founder.Name, options.PublicUrl ?? new Uri(founder.Url));
    }

    private async Task<HostedNode> OpenAsync(PlannedNode node, CancellationToken cancellationToken)
    {
        // Check this before the store creates its folder.
        string? folder = options is { Slivers: StorageKind.Local, Disks: null } ? StorageFactory.SliverFolder(options, node.Name) : null;
        bool ranBefore = Disks?.HasRun(node.Name) ?? Directory.Exists(folder);
        bool joins = node.IsNew
            || (options.HostsOneNode && node.Index >= genesis.Nodes.Length && (!ranBefore || options.ClusterSecret is not null));
        (BlsSecretKey protocolKey, Ed25519Account account) = (keys.Protocol(node.Name, joins), keys.Account(node.Name, joins));
        NetworkKey? networkKey = options.NodeTls == true ? keys.Network(node.Name) : null;
        ISliverStore store = Disks is null
            ? await _storage.OpenSliversAsync(node.Name, cancellationToken)
            : await Disks.OpenStoreAsync(node.Name, cancellationToken);
        _stores.Enqueue(store);
        LocalNode local = new()
        {
            Name = node.Name,
            Index = node.Index,
            Url = UrlOf(node),
            ProtocolKey = protocolKey,
            FindRotatedKey = number => keys.FindRotated(node.Name, number),
            Account = account,
            Store = store,
            Disk = folder is null ? null : FindDisk(folder),
            Bookmark = await OpenBookmarkAsync(node.Name, store, cancellationToken),
            LedgerWasRestored = ledgerWasRestored,
        };
        return new HostedNode(local, _listeners.Node(node.Index))
        {
            IsUrlGiven = options.HostsOneNode ? options.PublicUrl is not null : IsLocalNetwork,
            NetworkKey = networkKey,
            RemovesNetworkKey = options.NodeTls == false,
        };
    }

    /// <summary>
    /// Returns the planned URL with the scheme that the node now uses. Without a network key, https indicates a proxy and is kept.
    /// </summary>
    private Uri UrlOf(PlannedNode node)
    {
        bool wasFoundedWithTls = genesis.Nodes.ElementAtOrDefault(node.Index) is { NetworkKey.IsEmpty: false };
        bool usesTls = options.NodeTls == true;
        return usesTls || (wasFoundedWithTls && options.PublicUrl is null) ? HostedNode.WithScheme(node.Url, usesTls) : node.Url;
    }

    private async Task<ILedgerBookmark> OpenBookmarkAsync(string node, ISliverStore store, CancellationToken cancellationToken)
    {
        ILedgerBookmark bookmark = store is MultiDiskStore spread
            ? new DiskBookmark(spread.Disks, NetworkId.Of(genesis), options.Hardware)
            : _storage.CreateBookmark(node);
        if (options.Journal != StorageKind.Memory)
            return bookmark;
        // The slivers outlive an in-memory ledger, so clear the bookmark to keep the next start from expecting that ledger.
        await bookmark.WriteAsync(default, cancellationToken);
        return new MemoryLedgerBookmark();
    }

    /// <summary>Returns the drive that holds a folder, or null for a Windows network share, which has no <see cref="DriveInfo"/>.</summary>
    private static DriveInfo? FindDisk(string folder) => folder.StartsWith(@"\\", StringComparison.Ordinal) ? null : new DriveInfo(folder);

    private static string Explain(string folder, Exception failure) =>
        !Directory.Exists(folder) && new DirectoryInfo(folder).LinkTarget is { } target
            ? $"its folder {folder} is a link to {target}, which does not exist. Is the disk mounted?"
            : $"its folder {folder} cannot be used. {failure.Message}";
}
