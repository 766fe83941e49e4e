using System.Collections.Concurrent;
using System.Net;
using Walrus.Client.Founding;
using Walrus.Client.Ledger;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Gateway.Payments;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Time;
using Walrus.Hosting.Options;
using Walrus.Hosting.S3;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Networks;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Process;

/// <summary>
/// A server process made from its options: data folder, keys, journal, genesis and stores, opened and checked before anything
/// listens, so that what is wrong is one line and exit code 2.
/// </summary>
public sealed class ServerProcess : IAsyncDisposable
{
    private const long EndlessCapacity = 1L << 50;
    private static readonly TimeSpan RemoteTimeout = TimeSpan.FromSeconds(20);

    private readonly ServerOptions _options;
    private readonly KeyRing _keys;
    private readonly ILedgerJournal _journal;
    private readonly Genesis? _given;
    private readonly HttpClient? _remote;
    private readonly ICheckpointStore _checkpoints;
    private readonly SocketTransport _transport = new();
    private readonly ConcurrentBag<ISliverStore> _stores = [];
    private readonly List<string> _faults = [];
    private bool _ledgerWasRestored;
    private ILedgerEventLog _events = new MemoryEventLog();

    private ServerProcess(ServerOptions options, KeyRing keys, ILedgerJournal journal, Genesis? given, HttpClient? remote)
    {
        (_options, _keys, _journal, _given, _remote) = (options, keys, journal, given, remote);
        _checkpoints = options.DataFolder is { } folder && options.Journal != StorageKind.Memory
            ? new LocalCheckpointStore(Path.Combine(folder, "checkpoints"))
            : new MemoryCheckpointStore();
    }

    /// <summary>The parts that the host is built from.</summary>
    public ProcessParts Parts { get; private set; } = null!;

    /// <summary>The development account, where there is one.</summary>
    public DevelopmentAccountNote? Development { get; private set; }

    /// <summary>The reason why S3 does not run although the roles include it.</summary>
    internal string? S3Obstacle { get; private set; }

    /// <summary>Opens everything the options name.</summary>
    /// <exception cref="OptionException">The options do not fit what is there.</exception>
    public static async Task<ServerProcess> OpenAsync(ServerOptions options, TimeProvider time, CancellationToken cancellation)
    {
        if (options.DataFolder is { } folder)
            OptionFiles.PrepareDataFolder(folder);
        // A ledger of another cluster may not answer now: its followers compare when it does.
        bool restored = options.Ledger is null && await new LedgerComparison(options).RunAsync(cancellation);
        KeyRing keys = new(options.KeysFolder, options.Seed);
        Genesis? given = options.GenesisFile is { } file ? await OptionFiles.ReadGenesisAsync(file, cancellation) : null;
        HttpClient? remote = options.Ledger is { } url ? new HttpClient { BaseAddress = url, Timeout = RemoteTimeout } : null;
        ILedgerJournal journal = remote is null
            ? new StorageFactory(options).CreateJournal()
            : new RemoteLedgerJournal(new LedgerClient(remote), given!, time);
        ServerProcess process = new(options, keys, journal, given, remote) { _ledgerWasRestored = restored };
        try
        {
            await process.OpenAsync(time, cancellation);
            return process;
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (ISliverStore store in _stores)
            await store.DisposeAsync();
        await _checkpoints.DisposeAsync();
        await _events.DisposeAsync();
        await _journal.DisposeAsync();
        _remote?.Dispose();
        _transport.Dispose();
        if (Parts?.S3 is { IsTemporary: true, Options.Folder: string names } && Directory.Exists(names))
            Directory.Delete(names, recursive: true);
    }

    private async Task OpenAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        Genesis genesis = await ResolveGenesisAsync(cancellationToken);
        MemberKeys members = new(_keys, genesis);
        IReadOnlyList<(int Index, string Name, Uri Url)> planned = _options.Roles.HasFlag(ServerRoles.Node) ? PlanNodes(genesis) : [];
        RequirePorts(planned.Select(static node => node.Index));
        SweepSpool();
        List<HostedNode> nodes = await OpenNodesAsync(planned, genesis, members, cancellationToken);
        Ed25519Account account = nodes.Count == 0 || _options.Roles.HasFlag(ServerRoles.Gateway) ? members.Account(_options.Account, GatewayJoins()) : nodes[0].Node.Account;
        string? ledgerFolder = _options.DataFolder is { } folder && _options.Journal != StorageKind.Memory ? Path.Combine(folder, "ledger") : null;
        if (ledgerFolder is not null)
            _events = new LocalEventLog(Path.Combine(ledgerFolder, "events"), NetworkId.Of(genesis).Bytes);
        LedgerFounding founding = new(genesis, new RememberingAggregateVerifier(new BlsAggregateVerifier()));
        if (_options.DataFolder is { } data && FoundingNote.Exists(data))
        {
            await founding.FoundAsync(_journal, cancellationToken);
            FoundingNote.Remove(data);
        }

        Parts = new ProcessParts
        {
            Founding = founding,
            Journal = _journal,
            RemoteLedger = _remote is null ? null : new LedgerClient(_remote),
            Snapshots = ledgerFolder is null ? null : new LocalLedgerSnapshots(Path.Combine(ledgerFolder, "snapshots")),
            Events = _events,
            Checkpoints = _checkpoints,
            Clock = new NetworkClock(time),
            Transport = _transport,
            Nodes = nodes,
            Faults = _faults,
            TakesDevelopmentControls = _options.Dev,
            NodeSettings = _options.NodeSettings,
            Account = account,
            Gateway = _options.Roles.HasFlag(ServerRoles.Gateway) ? OpenGateway(members) : null,
        };
        if (_options.Roles.HasFlag(ServerRoles.S3))
        {
            (S3Parts? s3, S3Obstacle) = S3Parts.Open(_options, _keys, SpoolFolder, _options.Dev ? members.Development() : null);
            Parts = Parts with { S3 = s3 };
        }

        if (_options.Roles.HasFlag(ServerRoles.Dashboard))
            Parts = Parts with { Dashboard = PlanDashboard() };
    }

    private DashboardParts PlanDashboard() =>
        new(DashboardEndpoint, _options.DashboardPort is not null, _options.Roles.HasFlag(ServerRoles.Gateway) ? _options.GatewayPort : null)
        {
            PublicUrl = _options.DashboardUrl,
            Options = _options.DashboardOptions with { S3 = new(_options.S3Url, S3Obstacle) },
        };

    /// <summary>The genesis in the journal if there is one, else the file, else a new one from the options.</summary>
    private async Task<Genesis> ResolveGenesisAsync(CancellationToken cancellationToken)
    {
        if (_remote is not null)
            return _given!;
        if (_journal is PostgresLedgerJournal database)
            await database.CheckConnectionAsync(cancellationToken);
        // Among several processes the one that orders the ledger writes the journal, whichever that is.
        if (!_options.IsCluster)
            await _journal.AcquireWriterAsync(cancellationToken);
        if (await LedgerFounding.FindAsync(_journal, cancellationToken) is not { } found)
            return _given ?? (_options.IsCluster ? throw Unfounded() : Found());
        Require(_given is null || NetworkId.Of(_given) == NetworkId.Of(found), "--genesis", "another network's genesis");
        Require(_options.Shards is null || _options.Shards == found.Shards, "--shards", $"{found.Shards} shards");
        Require(_options.Nodes is null || _options.Nodes == found.Nodes.Length, "--nodes", $"{found.Nodes.Length} nodes");
        Require(_options.Epoch is null || _options.Epoch == TimeSpan.FromMilliseconds(found.EpochDurationMs), "--epoch", $"epochs of {found.EpochDurationMs} ms");
        return found;
    }

    private Genesis Found()
    {
        if (_options.DataFolder is { } folder)
            FoundingNote.Write(folder);
        return NetworkFounder.Found(PlanNetwork(), _keys);
    }

    private static OptionException Unfounded() =>
        new("--genesis: the journal is empty, and the processes of a cluster start from one genesis file, which `walrus genesis` writes.");

    private void Require(bool holds, string option, string has)
    {
        if (!holds)
            throw new OptionException($"{option}: the network in {JournalPlace} has {has}, which is fixed at its genesis.");
    }

    private string JournalPlace => _options.Journal switch
    {
        StorageKind.Postgres => "the database",
        StorageKind.Azure => "the blob storage",
        _ => _options.LedgerFolder ?? _options.DataFolder ?? "memory",
    };

    private NetworkPlan PlanNetwork()
    {
        if (!_options.Roles.HasFlag(ServerRoles.Node))
        {
            string role = _options.Roles.HasFlag(ServerRoles.Gateway) ? "gateway" : _options.Roles.HasFlag(ServerRoles.Dashboard) ? "dashboard" : "s3";
            throw new OptionException($"--roles {role}: there is no network yet, and {(role == "s3" ? "S3" : $"a {role}")} alone cannot found one. Name its genesis file with --genesis; `walrus genesis` writes one.");
        }

        return new NetworkPlan
        {
            Shards = _options.Shards ?? ServerOptions.DefaultShards,
            Epoch = _options.Epoch ?? ServerOptions.DefaultEpoch,
            NodeUrls = [.. Enumerable.Range(0, _options.Nodes ?? ServerOptions.DefaultNodes).Select(UrlOf)],
            Capacity = FindCapacity(),
            OneProcess = true,
            Development = _options.Dev,
        };
    }

    private Uri UrlOf(int index) => _options.PublicUrl is { } own && index == _options.NodeIndex
        ? own
        : new Uri($"http://{EndpointOf(index)}");

    private IPEndPoint EndpointOf(int index) => new(_options.Bind, _options.NodePort ?? _options.NodeBasePort + index);

    private IPEndPoint DashboardEndpoint => new(_options.Bind, _options.DashboardPort ?? ServerOptions.DefaultDashboardPort);

    private void RequirePorts(IEnumerable<int> nodes)
    {
        if (_options.Roles.HasFlag(ServerRoles.Gateway))
            LocalPorts.RequireFree(new IPEndPoint(_options.Bind, _options.GatewayPort), $"--gateway-port {_options.GatewayPort}");
        if (_options.Roles.HasFlag(ServerRoles.Dashboard) && _options.DashboardPort is { } dashboard)
            LocalPorts.RequireFree(DashboardEndpoint, $"--dashboard-port {dashboard}");
        if (_options.Roles.HasFlag(ServerRoles.S3) && _options.S3Port is { } s3)
            LocalPorts.RequireFree(new IPEndPoint(_options.Bind, s3), $"--s3-port {s3}");
        foreach (int index in nodes)
            LocalPorts.RequireFree(EndpointOf(index), _options.NodePort is { } port ? $"--node-port {port}" : $"--node-base-port {_options.NodeBasePort}");
    }

    /// <summary>
    /// Nine tenths of what is free on the disk, or half of the memory. What no network fills in Azure; and for development, where many
    /// small blobs, each charged for all its shards, would use up the promise long before the disk.
    /// </summary>
    private long FindCapacity()
    {
        if (_options.Dev || _options.Slivers == StorageKind.Azure)
            return EndlessCapacity;
        if (_options.Slivers == StorageKind.Memory)
            return GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;
        Directory.CreateDirectory(_options.DataFolder!);
        return new DriveInfo(_options.DataFolder!).AvailableFreeSpace / 10 * 9;
    }

    /// <summary>The nodes of this process: all of the genesis, or the one that the options name, which may have joined after it.</summary>
    private IReadOnlyList<(int Index, string Name, Uri Url)> PlanNodes(Genesis genesis)
    {
        if (!_options.HostsOneNode)
            return [.. genesis.Nodes.Select((node, index) => (index, node.Name, IsLocal(genesis) ? UrlOf(index) : new Uri(node.Url)))];
        int named = _options.NodeName is { } name ? genesis.Nodes.ToList().FindIndex(node => node.Name == name) : -1;
        int index = _options.NodeIndex ?? (named >= 0 ? named : genesis.Nodes.Length);
        if (index >= genesis.Nodes.Length && _options.NodeName is { } joined)
            return [(index, joined, _options.PublicUrl ?? new Uri($"http://{EndpointOf(index)}"))];
        if (index >= genesis.Nodes.Length)
            throw new OptionException($"--node-index {index}: the genesis has {genesis.Nodes.Length} nodes; one that joined later has a --node-name.");
        GenesisNode node = genesis.Nodes[index];
        if (_options.NodeName is { } given && given != node.Name)
            throw new OptionException($"--node-name {given}: node {index} of the genesis is called {node.Name}.");
        return [(index, node.Name, _options.PublicUrl ?? new Uri(node.Url))];
    }

    /// <summary>Whether the network was founded from options: its nodes are where those of the present start say.</summary>
    private static bool IsLocal(Genesis genesis) => genesis.Name == NetworkPlan.LocalName;

    private bool IsUrlGiven(Genesis genesis) => _options.HostsOneNode ? _options.PublicUrl is not null : IsLocal(genesis);

    /// <summary>Opens all nodes at once, since each waits for its disk. One whose disk fails is left out, unless none would remain.</summary>
    private async Task<List<HostedNode>> OpenNodesAsync(
        IReadOnlyList<(int Index, string Name, Uri Url)> planned, Genesis genesis, MemberKeys members, CancellationToken cancellationToken)
    {
        Task<HostedNode>[] openings =
            [.. planned.Select(node => OpenNodeAsync(node.Index, node.Name, node.Url, members, joins: node.Index >= genesis.Nodes.Length, cancellationToken))];
        // A failure must not leave a store that opens later and is never closed.
        await Task.WhenAll((Task[])openings).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<HostedNode> nodes = [];
        foreach (((_, string name, _), Task<HostedNode> opening) in planned.Zip(openings))
        {
            try
            {
                nodes.Add(await opening with { IsUrlGiven = IsUrlGiven(genesis) });
            }
            catch (Exception failure) when (_options.Slivers == StorageKind.Local && failure is IOException or UnauthorizedAccessException)
            {
                string fault = $"Storage node {name} is not running: {Explain(StorageFactory.SliverFolder(_options, name), failure)}";
                if (opening == openings[^1] && nodes.Count == 0)
                    throw new IOException(fault, failure);
                _faults.Add($"{fault} The other nodes of this process are. Restart it when the disk is back.");
            }
        }

        return nodes;
    }

    private static string Explain(string folder, Exception failure) =>
        !Directory.Exists(folder) && new DirectoryInfo(folder).LinkTarget is { } target
            ? $"its folder {folder} is a link to {target}, which does not exist. Is the disk mounted?"
            : $"its folder {folder} cannot be used. {failure.Message}";

    private async Task<HostedNode> OpenNodeAsync(int index, string name, Uri url, MemberKeys members, bool joins, CancellationToken cancellationToken)
    {
        // One that joined before has a store, whose folder is made below.
        joins = joins && !(_options.Slivers == StorageKind.Local && Directory.Exists(StorageFactory.SliverFolder(_options, name)));
        (BlsSecretKey protocolKey, Ed25519Account account) = (members.Protocol(name, joins), members.Account(name, joins));
        ISliverStore store = await new StorageFactory(_options).OpenSliversAsync(name, cancellationToken);
        _stores.Add(store);
        LocalNode local = new()
        {
            Name = name,
            Index = index,
            Url = url,
            ProtocolKey = protocolKey,
            Account = account,
            Store = store,
            Bookmark = await OpenBookmarkAsync(name, cancellationToken),
            LedgerWasRestored = _ledgerWasRestored,
        };
        return new HostedNode(local, EndpointOf(index));
    }

    /// <summary>Whether no gateway ran on this data before. Every genesis has the account of the first one.</summary>
    private bool GatewayJoins() =>
        !Directory.Exists(VoucherFolder) && (_remote is not null || _options.Account != NetworkFounder.GatewayAccount);

    private async Task<ILedgerBookmark> OpenBookmarkAsync(string node, CancellationToken cancellationToken)
    {
        ILedgerBookmark bookmark = new StorageFactory(_options).CreateBookmark(node);
        if (_options.Journal != StorageKind.Memory)
            return bookmark;
        // The slivers outlive a ledger in memory: the next start must not look for it.
        await bookmark.WriteAsync(default, cancellationToken);
        return new MemoryLedgerBookmark();
    }

    private GatewayParts OpenGateway(MemberKeys members)
    {
        Ed25519Account? development = null;
        if (_options.Dev)
        {
            development = members.Development();
            Development = new DevelopmentAccountNote(development.Address, _keys.AccountFile(NetworkFounder.DevelopmentAccount));
        }

        return new GatewayParts(_options.GatewaySettings)
        {
            SpoolFolder = SpoolFolder,
            ChallengeFolder = Path.Combine(_options.DataFolder ?? SpoolFolder, "challenges"),
            Vouchers = VoucherFolder is { } folder ? new LocalVoucherStore(folder) : new MemoryVoucherStore(),
            Settlement = new SettlementOptions { BatchBytes = (ulong)_options.ReadBatch },
            Development = development,
            AdminToken = _options.AdminTokenFile is { } file ? OptionFiles.ReadAdminToken(file) : null,
        };
    }

    private string? VoucherFolder => _options.DataFolder is { } folder ? Path.Combine(folder, "vouchers") : null;

    private string SpoolFolder => _options.DataFolder is { } folder ? Path.Combine(folder, "spool") : Path.Combine(Path.GetTempPath(), $"walrus-spool-{Environment.ProcessId}");

    /// <summary>Deletes the bodies that a killed process was receiving.</summary>
    private void SweepSpool()
    {
        if (!Directory.Exists(SpoolFolder))
            return;
        foreach (string file in Directory.EnumerateFiles(SpoolFolder))
            File.Delete(file);
    }
}

/// <summary>The funded account of a development network, as the start announces it (interfaces 1).</summary>
/// <param name="Address">The account.</param>
/// <param name="KeyFile">Where its key lies; null when keys are not kept.</param>
public sealed record DevelopmentAccountNote(Walrus.Core.Identifiers.Address Address, string? KeyFile);
