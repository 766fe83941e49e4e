using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Files;
using Walrus.Core.Messages;
using Walrus.Hosting.Cloud;
using Walrus.Hosting.Clusters;
using Walrus.Hosting.Files;
using Walrus.Hosting.Health;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Start;
using Walrus.Hosting.Stores;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Consensus;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Joining;
using Walrus.S3.Catalog;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Devices;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Recovery;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Process;

/// <summary>
/// A server process created from its options. The data folder, keys, journal, genesis and stores are opened and validated before anything
/// listens, so that a problem results in a one-line error and exit code 2.
/// </summary>
internal sealed class ServerProcess : IAsyncDisposable
{
    private readonly ServerOptions _options;
    private readonly KeyRing _keys;
    private readonly ILedgerJournal _journal;
    private readonly SignatureVouchers? _vouchers;
    private readonly DatabaseStatus _database;
    private readonly Genesis? _given;
    private readonly FollowerStart? _follower;
    private readonly ICheckpointStore _checkpoints;
    private readonly SocketTransport _transport = new();
    private readonly SocketNodeConnector _votes = new();
    private readonly List<IAsyncDisposable> _inUseMarks = [];
    private readonly FolderInUse? _dataFolder;
    private ProcessNodes? _nodes;
    private StateFolder? _state;
    private string? _stateObstacle;
    private ILedgerEventLog _events = new MemoryEventLog();
    private ILedgerEventLog _receipts = new MemoryEventLog();

    private ServerProcess(ServerOptions options, KeyRing keys, Genesis? given, DatabaseStatus database, TimeProvider time)
    {
        (_options, _keys, _given, _database) = (options, keys, given, database);
        if (options is { ClusterSecret: { } secret, Journal: StorageKind.Postgres })
            _vouchers = new SignatureVouchers(secret.Derive("ledger/signature-vouchers"));
        _journal = new StorageFactory(options).CreateJournal(_vouchers);
        if (options.KeepsSharedJournal)
            _journal = new GuardedJournal(_journal, options.PostgresConnection!, database, time);
        _follower = options.Ledger is null ? null : new FollowerStart(options);
        _checkpoints = LedgerData is { } data ? new LocalCheckpointStore(data.Checkpoints) : new MemoryCheckpointStore();
        _dataFolder = options.DataFolder is { } folder ? new FolderInUse(folder) : null;
    }

    /// <summary>The parts that the host is built from.</summary>
    public ProcessParts Parts { get; private set; } = null!;

    /// <summary>The development account, or null if there is none.</summary>
    public DevelopmentAccountNote? Development => Parts.Gateway?.Development is { } account
        ? new(account.Address, _keys.AccountFile(NetworkFounder.DevelopmentAccount))
        : null;

    /// <summary>The options, including the address and node name that are detected at startup when a cluster secret is used.</summary>
    internal ServerOptions Options => _options;

    /// <summary>Where the server keeps its history, and when it was last restored. A ledger in memory has no lasting history.</summary>
    internal HistoryFolder History { get; private set; } = new();

    /// <summary>The reason why S3 does not run although the roles include it.</summary>
    internal string? S3Obstacle { get; private set; }

    /// <summary>
    /// The failure of the ledger's store, if that has stopped the host. If the journal is gone too, that is the cause instead. The server
    /// must then exit, because a restart in an emptied folder could found a new network.
    /// </summary>
    internal Exception? StateFailure =>
        _state?.Failure is { } failure ? DeletionWatch.Find(_journal, names: null) ?? (Exception)failure : null;

    /// <summary>Why the process has stopped its own host, or null if it has not.</summary>
    internal Exception? StopCause => StateFailure ?? (_database.MustRestart ? new RecoveryRestartException() : null);

    /// <summary>Opens all resources that the options specify.</summary>
    /// <param name="console">Receives the reasons for which the start waits for the right database.</param>
    /// <param name="waitForDatabases">Is called before a database is first used.</param>
    /// <exception cref="OptionException">The options do not match the existing data.</exception>
    public static async Task<ServerProcess> OpenAsync(
        ServerOptions options, TimeProvider time, TextWriter console, Func<Task> waitForDatabases, CancellationToken cancellation)
    {
        ContainerFolders.OfProcess?.RequireVolumes(options);
        if (options.DataFolder is { } folder)
            OptionFiles.PrepareDataFolder(folder);
        ServerMode.Check(options);
        await EntraSignIn.ApplyAsync(options.AzureSettings, cancellation);
        await waitForDatabases();
        if (options.ClusterSecret is not null)
            options = ClusterEntry.RecallName(options);
        else
            options = RecallOperator(options);
        StartPlan start = await new RecoveryWait(time, console).StartAsync(options, cancellation);
        KeyRing keys = new(options.KeysFolder, options.Seed);
        Genesis? given = options.GenesisFile is { } file ? await OptionFiles.ReadGenesisAsync(file, cancellation) : null;
        SealedFounding? founding = null;
        if (options.ClusterSecret is not null)
        {
            (options, founding) = await new ClusterEntry(options, time, Console.Out).EnterAsync(given, cancellation);
            (keys, given) = (founding.Keys, founding.Genesis);
        }

        ServerProcess process = new(options, keys, given, new DatabaseStatus(start.Recovery), time);
        try
        {
            await process.OpenAsync(time, start, founding, cancellation);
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
        if (_nodes is not null)
            await _nodes.DisposeAsync();
        _state?.Dispose();
        await _checkpoints.DisposeAsync();
        await _events.DisposeAsync();
        await _receipts.DisposeAsync();
        await _journal.DisposeAsync();
        await Task.WhenAll(_inUseMarks.Select(static mark => mark.DisposeAsync().AsTask()));
        _follower?.Dispose();
        _transport.Dispose();
        _votes.Dispose();
        _dataFolder?.Dispose();
        if (Parts?.S3 is { IsTemporary: true, Setup.Folder: string names } && Directory.Exists(names))
            Directory.Delete(names, recursive: true);
    }

    /// <summary>
    /// If the options do not select a node, selects the node that <c>walrus operator init</c> created. The URL on the ledger is left
    /// unchanged, because the node may have moved since then.
    /// </summary>
    private static ServerOptions RecallOperator(ServerOptions options)
    {
        if (options.HostsOneNode || options.GenesisFile is null || !options.Roles.HasFlag(ServerRoles.Node)
            || OperatorNote.Find(options.KeysFolder) is not { } note)
            return options;
        Uri url = options.PublicUrl ?? note.Url;
        return options with { NodeName = note.Name, NodePort = url.Port, NodeTls = options.NodeTls ?? url.Scheme == Uri.UriSchemeHttps };
    }

    private async Task OpenAsync(TimeProvider time, StartPlan start, SealedFounding? sealedFounding, CancellationToken cancellationToken)
    {
        if (_options is { Data: { } folder, Journal: not StorageKind.Memory })
            History = folder.History with { LastRestore = start.LastRestore == start.Recovery?.Date ? null : start.LastRestore };
        Genesis genesis = await new GenesisSource(_options, _keys).ResolveAsync(_journal, _given, cancellationToken);
        if (_follower is not null)
            await FollowerStart.FoundAsync(_journal, genesis, cancellationToken);
        if (_follower is not null || genesis.Parameters.Contains(new GenesisParameter(GovernedParameter.CommitteeOrdering, 1)))
            await JoinAsync(genesis, time, cancellationToken);
        if (_follower is not null && LedgerData is { } own && (!IsJournalShared || _options.Journal == StorageKind.Postgres))
            await SkipAheadIfLeftBehindAsync(_follower, own, genesis, time, cancellationToken);
        if (LedgerStore.Of(_options) is AzureLedgerStore azure)
            _inUseMarks.Add(await azure.MarkInUseAsync(time));
        MemberKeys members = new(_keys, genesis) { IsFollower = _follower is not null };
        ProcessGateway gateway = new(_options, members);
        _nodes = new ProcessNodes(_options, genesis, members, ledgerWasRestored: start.Kind == StartKind.ContinueAfterRestore);
        IReadOnlyList<PlannedNode> planned = _nodes.Plan();
        new Listeners(_options).RequireFree(planned.Select(static node => node.Index));
        gateway.SweepSpool();
        List<HostedNode> nodes = await _nodes.OpenAsync(planned, cancellationToken);
        await PrepareForRestoresAsync(nodes, time);
        Ed25519Account account = nodes.Count == 0 || Has(ServerRoles.Gateway) ? gateway.OpenAccount() : nodes[0].Node.Account;
        ServerMode.Record(_options, Console.Error);
        if (LedgerData is { } data)
            OpenLedgerFolder(data, genesis);
        _options.Served?.Save(_options);
        ContainerStart.Settle(_options, Console.Error);

        Parts = new ProcessParts
        {
            Founding = await FoundAsync(genesis, cancellationToken),
            Journal = _journal,
            Checkpoints = _checkpoints,
            Clock = new NetworkClock(time) { DoubtsLeaps = !_options.Dev },
            Account = account,
            Transport = _transport,
            Nodes = nodes,
            NodeSettings = _options.NodeSettings,
            Disks = _nodes.Disks,
            Faults = _nodes.Faults,
            Gateway = Has(ServerRoles.Gateway) ? gateway.Open() : null,
            Keeper = gateway.OpenKeeper(),
            Spending = ProcessSpending.Open(_options, _keys, genesis),
            Keys = _keys,
            ClusterKeys = sealedFounding is null ? null : new ClusterKeys(_keys),
            Database = _database,
            SealedFounding = sealedFounding?.Seal(),
            LastCopiedRun = start.LastCopiedRun,
            TakesDevelopmentControls = _options.Dev,
        };
        AddLedgerParts();
        if (Has(ServerRoles.S3))
            OpenS3(gateway.SpoolFolder, members, start);
        if (Parts.Gateway is not null || Parts.S3 is not null)
            Parts = Parts with { GatewaySettings = _options.GatewaySettings };
        if (Has(ServerRoles.Dashboard))
            Parts = Parts with { Dashboard = PlanDashboard() };
    }

    /// <summary>
    /// Gives the nodes the bookmarks that earlier restores have rewound, and marks their slivers as in use for later restores.
    /// </summary>
    private async Task PrepareForRestoresAsync(List<HostedNode> nodes, TimeProvider time)
    {
        RewoundBookmarks rewound = new(_options);
        foreach (HostedNode hosted in nodes)
            hosted.Node.CorrectBookmark = rewound.Correct;
        if (_options.Data is { } data)
            PendingGrace.EndAfter(data, [.. nodes.Select(static hosted => hosted.Node)]);
        if (_options.Slivers != StorageKind.Azure)
            return;
        SliverAccounts accounts = new(_options);
        _inUseMarks.AddRange(await Task.WhenAll(nodes.Select(hosted => accounts.MarksOf(hosted.Node.Name).AddAsync(time))));
    }

    private void OpenLedgerFolder(DataFolder data, Genesis genesis)
    {
        (_state, _stateObstacle) = StateFolder.TryOpen(data);
        _events = new LocalEventLog(data.Events, NetworkId.Of(genesis).Bytes, _options.EventLogSize);
        // Receipts need a limit of their own, because empty blocks and failed transactions have no events.
        _receipts = new LocalEventLog(data.Receipts, NetworkId.Of(genesis).Bytes, _options.EventLogSize) { TrimmedWith = _events };
    }

    /// <summary>Adds the parts with which the process follows the ledger, and keeps its state between starts.</summary>
    private void AddLedgerParts() => Parts = Parts with
    {
        Snapshots = LedgerData is null ? null : new LocalLedgerSnapshots(LedgerData.Snapshots),
        Events = _events,
        Receipts = _receipts,
        State = _state,
        StateObstacle = _stateObstacle,
        JournalScrubBookmark = LedgerData is null
            ? Parts.JournalScrubBookmark
            : new LocalLedgerBookmark(LedgerData.Checkpoints) { FileName = "scrubbed" },
        Following = _follower?.Settings,
        SignedBookmark = new StorageFactory(_options).CreateSignedBookmark(),
        ConfirmedBookmark = new StorageFactory(_options).CreateConfirmedBookmark(),
        // Nodes sign these snapshots, and a process with a journal of its own needs them to prune it.
        EpochSnapshots = LedgerData is { } data && (Parts.Nodes.Count > 0 || !IsJournalShared)
            ? new(new LocalLedgerSnapshots(data.EpochSnapshots), new LocalLedgerSnapshots(data.SnapshotCertificates))
            : null,
        Consensus = PlanConsensus(),
        WakeUpPause = TimeSpan.FromMilliseconds(250),
    };

    private void OpenS3(string spoolFolder, MemberKeys members, StartPlan start)
    {
        Ed25519Account? sponsor = _options.Dev ? members.Development() : null;
        (S3Parts? s3, S3Obstacle? obstacle) = S3Parts.Open(_options, _keys, spoolFolder, sponsor);
        s3?.Setup.LastRestore = start.LastRestore;
        s3?.Setup.CopiedVersion = start.CopiedNames;
        if (_options.SharesNames)
        {
            ILedgerBookmark mark = new StorageFactory(_options).CreateMarkBookmark();
            s3?.Setup.Cluster = new S3Cluster(_options.HostName, mark, _options.RecoveryConnection!);
        }

        S3Obstacle = obstacle?.Reason;
        // The default roles include S3, so it is not an error if S3 was never set up. A lost key is always an error.
        bool isFault = obstacle is { IsKeyLost: true } || _options.Roles != ServerRoles.All;
        Parts = Parts with { S3 = s3, S3Fault = isFault ? S3Obstacle : null };
    }

    /// <summary>The folder for the ledger's state, events and snapshots, or null if they are kept in memory.</summary>
    private DataFolder? LedgerData => _options.Journal == StorageKind.Memory ? null : _options.Data;

    private bool IsJournalShared => _options.IsCluster && (_options.Journal != StorageKind.Local || _options.LedgerFolder is not null);

    /// <summary>Initializes a replicated journal from a snapshot, if the journal is new and no other process shares it.</summary>
    private async Task JoinAsync(Genesis genesis, TimeProvider time, CancellationToken cancellationToken)
    {
        if (!_options.JoinsFromSnapshot || IsJournalShared || LedgerData is null || await _journal.GetHeadAsync(cancellationToken) > 1)
            return;
        // A follower from an earlier release has snapshots but no journal. It replays the ledger instead, which preserves its events.
        LocalLedgerSnapshots snapshots = new(LedgerData.Snapshots);
        if ((await snapshots.ListAsync(cancellationToken)).Any(static position => position != EpochSnapshots.JoinedPosition))
            return;
        LedgerFounding founding = new(genesis, new BlsAggregateVerifier());
        SnapshotJoin join = new(founding, _journal, snapshots, _checkpoints, time)
        {
            FollowsAnyClock = _options.FollowsAnyClock || _options.ClockCatchUp,
            Warn = Console.Error.WriteLine,
            Peers = new PeerAddresses(_options.Peers),
        };
        IEnumerable<LedgerSource> contacts =
            _follower?.Reach(genesis, _transport) ?? await join.FindFoundersAsync(_transport, cancellationToken);
        await join.RunAsync(contacts, _transport, cancellationToken);
    }

    /// <summary>Lets a follower continue from a signed snapshot, if the blocks that it needs next have been pruned everywhere.</summary>
    private async Task SkipAheadIfLeftBehindAsync(
        FollowerStart follower, DataFolder data, Genesis genesis, TimeProvider time, CancellationToken cancellationToken)
    {
        if (_options.RefusesSnapshots || _options.Journal == StorageKind.Azure)
            return;
        LedgerFounding founding = new(genesis, new BlsAggregateVerifier());
        SnapshotJoin join = new(founding, _journal, new LocalLedgerSnapshots(data.Snapshots), _checkpoints, time)
        {
            SkipsAhead = true,
            FollowsAnyClock = _options.FollowsAnyClock || _options.ClockCatchUp,
            Warn = Console.Error.WriteLine,
        };
        LedgerSource[] contacts = [.. follower.Reach(genesis, _transport)];
        Task<bool> IsLeftBehindAsync() => join.IsLeftBehindAsync(contacts, _transport, cancellationToken);
        Task<bool> mustSkip = IsJournalShared
            ? FollowerStart.LockIfLeftBehindAsync(_journal, IsLeftBehindAsync, time, cancellationToken)
            : IsLeftBehindAsync();
        BlockHeader? first = await mustSkip ? await join.RunAsync(contacts, _transport, cancellationToken) : null;
        await _journal.ReleaseWriterAsync();
        if (first is null)
            return;
        await new SnapshotFolders(data.Root).RollBackAsync(_journal, cancellationToken);
        await Console.Error.WriteLineAsync(
            $"Nobody keeps the blocks that this process needs next, so it continues from the signed snapshot of block {first.Height}.",
            cancellationToken);
    }

    private ConsensusDependencies PlanConsensus() => new()
    {
        Device = new(() => _options.Data is { } data ? new LocalDevice(data.Consensus) : new MemoryDevice()),
        KeysFolder = _options.KeysFolder ?? _options.DataFolder,
        Connector = _votes,
        Peers = new PeerAddresses(_options.Peers),
        IsDevelopment = _options.Dev || _options.FollowsAnyClock,
    };

    private bool Has(ServerRoles role) => _options.Roles.HasFlag(role);

    /// <summary>Writes the genesis to the journal if this process has just created it.</summary>
    private async Task<LedgerFounding> FoundAsync(Genesis genesis, CancellationToken cancellationToken)
    {
        LedgerFounding founding = new(genesis, new RememberingAggregateVerifier(new BlsAggregateVerifier()) { Vouchers = _vouchers });
        if (_options.Data is { Founding.IsSet: true } data)
        {
            await founding.FoundAsync(_journal, cancellationToken);
            data.Founding.Clear();
        }

        return founding;
    }

    private DashboardParts PlanDashboard()
    {
        int? gatewayPort = Has(ServerRoles.Gateway) && !_options.HasPrivateGateway ? _options.GatewayPort : null;
        return new DashboardParts(new Listeners(_options).Dashboard, _options.DashboardPort is not null, gatewayPort)
        {
            PublicUrl = _options.DashboardUrl,
            Options = _options.DashboardOptions with { S3 = new(_options.S3Url, S3Obstacle), GuardsMetrics = _options.HasPrivateGateway },
        };
    }
}

/// <summary>Ends a run of the server, which then starts again within the same process.</summary>
internal sealed class RecoveryRestartException() : Exception("The server is restarting for the recovery of the cluster's database.");

/// <summary>The funded account of a development network, as printed at startup.</summary>
/// <param name="Address">The account.</param>
/// <param name="KeyFile">The path of its key; null when keys are not kept.</param>
internal sealed record DevelopmentAccountNote(Walrus.Core.Identifiers.Address Address, string? KeyFile);
