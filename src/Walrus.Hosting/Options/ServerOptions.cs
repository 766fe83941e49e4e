using System.Net;
using Microsoft.Extensions.Configuration;
using Walrus.Dashboard;
using Walrus.Gateway;
using Walrus.Gateway.Keeper;
using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Serving;
using Walrus.Hosting.Tls;
using Walrus.Ledger.Founding;
using Walrus.Node;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Pruning;
using Walrus.S3;

namespace Walrus.Hosting.Options;

/// <summary>The roles that a server process can run.</summary>
[Flags]
internal enum ServerRoles
{
    /// <summary>Hosts storage nodes.</summary>
    Node = 1,

    /// <summary>Serves the publisher, the aggregator and the ledger API.</summary>
    Gateway = 2,

    /// <summary>Serves the dashboard.</summary>
    Dashboard = 4,

    /// <summary>Serves the S3 API, and renews the blobs of its buckets.</summary>
    S3 = 8,

    /// <summary>Runs all roles in one process.</summary>
    All = Node | Gateway | Dashboard | S3,
}

/// <summary>The kind of storage that holds the journal or the slivers.</summary>
internal enum StorageKind
{
    /// <summary>On this machine's disk, under the data folder.</summary>
    Local,

    /// <summary>In memory. The data is lost when the process exits.</summary>
    Memory,

    /// <summary>In a PostgreSQL database. Only the journal supports this.</summary>
    Postgres,

    /// <summary>In Azure Blob Storage.</summary>
    Azure,
}

/// <summary>The validated server options. Network-wide settings (shards, epoch) are fixed by the first start on a data folder.</summary>
internal sealed record ServerOptions
{
    /// <summary>The default port of the dashboard.</summary>
    public const int DefaultDashboardPort = 31416;

    /// <summary>The default port of S3.</summary>
    public const int DefaultS3Port = 31417;

    /// <summary>The name of the connection string for a dedicated S3 database. Without it, S3 uses <see cref="PostgresName"/>.</summary>
    public const string S3Name = "s3db";

    /// <summary>The default number of storage nodes in a new network.</summary>
    public const int DefaultNodes = 10;

    /// <summary>The default number of shards in a new network.</summary>
    public const int DefaultShards = 301;

    /// <summary>The default for <see cref="EventLogSize"/>.</summary>
    public const long DefaultEventLogSize = 1L << 30;

    /// <summary>The default epoch duration of a new network.</summary>
    public static readonly TimeSpan DefaultEpoch = TimeSpan.FromDays(1);

    /// <summary>The name of the database's connection string.</summary>
    public const string PostgresName = "walrusdb";

    /// <summary>The name of the blob storage's connection string.</summary>
    public const string AzureName = "blobs";

    /// <summary>With the 15 seconds that the rest of a shutdown may take, this fits a supervisor that allows 20 seconds.</summary>
    internal static readonly TimeSpan DefaultDrain = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MaxRetention = TimeSpan.FromHours(24), MaxDrain = TimeSpan.FromHours(1);

    /// <summary>The roles that this process runs.</summary>
    public required ServerRoles Roles { get; init; }

    /// <summary>The folder for persistent data, or null to keep everything in memory.</summary>
    public required string? DataFolder { get; init; }

    /// <summary>The paths in the data folder, or null if there is none.</summary>
    internal DataFolder? Data => DataFolder is { } root ? new(root) : null;

    /// <summary>The number of storage nodes if this process founds a network, or null for <see cref="DefaultNodes"/>.</summary>
    public required int? Nodes { get; init; }

    /// <summary>The number of shards. If it is null, a new network uses <see cref="DefaultShards"/>.</summary>
    public required int? Shards { get; init; }

    /// <summary>The epoch duration. If it is null, a new network uses <see cref="DefaultEpoch"/>.</summary>
    public required TimeSpan? Epoch { get; init; }

    /// <summary>The port of the gateway.</summary>
    public required int GatewayPort { get; init; }

    /// <summary>The port of the dashboard. If it is null, the default port is used, or a free one if that is taken.</summary>
    public int? DashboardPort { get; init; }

    /// <summary>The dashboard's public URL, or null to use the address on which it listens.</summary>
    public Uri? DashboardUrl { get; init; }

    /// <summary>The port of storage node 0.</summary>
    public required int NodeBasePort { get; init; }

    /// <summary>The port of this process's only storage node, or null for <see cref="NodeBasePort"/> plus the node's index.</summary>
    public int? NodePort { get; init; }

    /// <summary>The address on which the listeners bind. S3 and the dashboard may have addresses of their own.</summary>
    public required IPAddress Bind { get; init; }

    /// <summary>The value of <c>--s3-bind</c>.</summary>
    internal IPAddress? S3Bind { get; init; }

    /// <summary>The value of <c>--dashboard-bind</c>.</summary>
    internal IPAddress? DashboardBind { get; init; }

    /// <summary>The maximum number of buckets that get their own metrics.</summary>
    internal int S3BucketMetrics { get; init; }

    internal IPAddress S3Address => S3Bind ?? Bind;

    internal IPAddress DashboardAddress => DashboardBind ?? Bind;

    /// <summary>
    /// Whether the gateway is private: it listens only on loopback, and S3 or the dashboard has its own bind address. A private gateway
    /// uses no TLS, and the dashboard does not link to it. With a private gateway, the dashboard serves metrics only after sign-in.
    /// </summary>
    internal bool HasPrivateGateway =>
        Roles.HasFlag(ServerRoles.Gateway) && IPAddress.IsLoopback(Bind) && (S3Bind ?? DashboardBind) is not null;

    /// <summary>The data folder and the settings of <c>walrus serve</c>, or null if the server was started in another way.</summary>
    internal ServedServer? Served { get; init; }

    /// <summary>The certificate of the gateway, S3 and the dashboard; null for cleartext.</summary>
    internal PemFiles? Tls { get; init; }

    /// <summary>
    /// The name of this process's only storage node. It is null if <see cref="NodeIndex"/> selects the node, or if the process hosts all
    /// nodes.
    /// </summary>
    public required string? NodeName { get; init; }

    /// <summary>
    /// The genesis index of this process's only storage node. It is null if <see cref="NodeName"/> selects the node, or if the process
    /// hosts all nodes.
    /// </summary>
    public required int? NodeIndex { get; init; }

    /// <summary>Whether this process hosts a single storage node instead of all nodes of the genesis.</summary>
    public bool HostsOneNode => NodeName is not null || NodeIndex is not null;

    /// <summary>The name of the account from which the gateway pays.</summary>
    public required string Account { get; init; }

    /// <summary>Whether this process is part of a cluster, whose processes find each other through Orleans and share the journal.</summary>
    public required bool IsCluster { get; init; }

    /// <summary>A gateway of the cluster that orders the ledger, or null if this cluster orders it.</summary>
    public required Uri? Ledger { get; init; }

    /// <summary>All URLs of <c>--ledger</c>; <see cref="Ledger"/> is the first.</summary>
    internal IReadOnlyList<Uri> LedgerUrls => Ledger is null ? [] : [Ledger, .. MoreLedgerUrls];

    internal IReadOnlyList<Uri> MoreLedgerUrls { get; init; } = [];

    /// <summary>The URLs of <c>--peers</c>, by node name.</summary>
    internal IReadOnlyDictionary<string, Uri>? Peers { get; init; }

    /// <summary>Whether to accept another operator's clock. This requires an explicit <c>--dev true</c>, not just the default.</summary>
    internal bool FollowsAnyClock { get; init; }

    /// <summary>Whether a new follower begins at a signed snapshot instead of the genesis.</summary>
    internal bool JoinsFromSnapshot { get; init; }

    /// <summary>Whether a follower waits for blocks that nobody offers any more, instead of skipping to a signed snapshot.</summary>
    internal bool RefusesSnapshots { get; init; }

    /// <summary>The size in bytes above which the journal is pruned.</summary>
    internal long JournalSize { get; init; } = JournalLimit.Default;

    /// <summary>The approximate maximum size in bytes of the ledger's event log, and of its log of receipts.</summary>
    internal long EventLogSize { get; init; } = DefaultEventLogSize;

    /// <summary>Whether a follower accepts the ledger's current time at this startup.</summary>
    internal bool ClockCatchUp { get; init; }

    /// <summary>The node's public URL, or null to derive it from the bind address and port.</summary>
    public required Uri? PublicUrl { get; init; }

    /// <summary>Whether the nodes use TLS, or null if neither an option nor a cluster secret determines it.</summary>
    internal bool? NodeTls { get => field ?? (ClusterSecret is null ? null : true); init; }

    /// <summary>The secret from which all keys of the cluster derive; null when keys are files.</summary>
    internal ClusterSecret? ClusterSecret { get; init; }

    /// <summary>The address at which other processes reach this one when a cluster secret is used, or null until it is detected.</summary>
    internal IPAddress? ClusterAddress { get; init; }

    /// <summary>
    /// Whether <see cref="Bind"/> was set explicitly. If not, a process that uses a cluster secret listens on its cluster address.
    /// </summary>
    internal bool IsBindGiven { get; init; }

    /// <summary>
    /// The database in which hosts register when a cluster secret is used. On Azure, this is S3's database, because the cluster has no
    /// other.
    /// </summary>
    internal string? RegistryConnection => PostgresConnection ?? S3Connection;

    /// <summary>The database through which a cluster is recovered, or null if the process does not need one to start.</summary>
    internal string? RecoveryConnection => ClusterSecret is not null || KeepsSharedJournal ? RegistryConnection : null;

    /// <summary>Whether the ledger is in a PostgreSQL database that a cluster's processes share and order.</summary>
    internal bool KeepsSharedJournal => IsCluster && Journal == StorageKind.Postgres && Ledger is null;

    /// <summary>Whether this process serves S3 from the database of a cluster that can be recovered.</summary>
    internal bool SharesNames => RecoveryConnection is not null && Roles.HasFlag(ServerRoles.S3);

    /// <summary>The name of the process's only storage node, or else the machine's name and a port that is unique to the process.</summary>
    internal string HostName
    {
        get
        {
            int port = Roles.HasFlag(ServerRoles.Gateway) ? GatewayPort
                : Roles.HasFlag(ServerRoles.Node) ? NodeBasePort
                : Roles.HasFlag(ServerRoles.S3) ? S3Port ?? DefaultS3Port
                : DashboardPort ?? DefaultDashboardPort;
            string? node = NodeName ?? (NodeIndex is { } index ? NetworkFounder.NodeName(index) : null);
            return Roles.HasFlag(ServerRoles.Node) && node is not null ? node : $"{Environment.MachineName}:{port}";
        }
    }

    /// <summary>The capacity of each node in encoded bytes, or null to use most of the free space.</summary>
    internal long? Capacity { get; init; }

    /// <summary>The number of storage nodes that this process expects to host.</summary>
    internal int HostedNodes => !Roles.HasFlag(ServerRoles.Node) ? 0
        : HostsOneNode || ClusterSecret is not null ? 1
        : Math.Max(Nodes ?? DefaultNodes, Served?.Settings.Disks.Length ?? 0);

    /// <summary>The folder of the key files, or null if keys are not persisted.</summary>
    public required string? KeysFolder { get; init; }

    /// <summary>The genesis file, or null if the genesis is created from the options.</summary>
    public required string? GenesisFile { get; init; }

    /// <summary>Where the journal is stored.</summary>
    public required StorageKind Journal { get; init; }

    /// <summary>The folder of a local journal, or null to keep it in the data folder.</summary>
    public string? LedgerFolder { get; init; }

    /// <summary>Whether to continue with a ledger that lacks blocks that the storage nodes have already processed.</summary>
    public bool LedgerWasRestored { get; init; }

    /// <summary>Whether a restored ledger may use the stores of another data folder.</summary>
    internal bool TakesOver { get; init; }

    /// <summary>Where slivers are stored.</summary>
    public required StorageKind Slivers { get; init; }

    /// <summary>The full paths of the folders for local slivers, or null to use the data folder.</summary>
    internal IReadOnlyList<string>? Disks { get; init; }

    /// <summary>Whether to accept the current disks at startup, even if that leaves some blobs unreadable.</summary>
    internal bool DisksWereReplaced { get; init; }

    /// <summary>
    /// Whether to split the server's keys into secret shares and store one share on each disk. If null, it does, unless an earlier
    /// run turned that off.
    /// </summary>
    internal bool? KeysOnDisks { get; init; }

    internal bool KeepsKeysOnDisks => KeysOnDisks ?? Data?.NoKeysOnDisks.IsSet != true;

    /// <summary>How long requests in progress may take to finish when the server stops.</summary>
    internal TimeSpan Drain { get; init; } = DefaultDrain;

    /// <summary>Whether background work, polls and grain calls are traced too.</summary>
    internal bool TracesAll { get; init; }

    /// <summary>The secret URL that gets messages about incidents, or null to send none.</summary>
    internal Uri? NotifyUrl { get; init; }

    /// <summary>Provides access to <see cref="Disks"/>. Tests replace it to simulate disk failures.</summary>
    internal IDiskHardware Hardware { get; init; } = LocalHardware.Instance;

    /// <summary>The value of <c>ConnectionStrings:walrusdb</c>, or null if it is not set.</summary>
    public string? PostgresConnection { get; init; }

    internal PostgresStandbyMode PostgresStandby { get; init; }

    /// <summary>The value of <c>ConnectionStrings:blobs</c>, which is a connection string or a URL, or null if it is not set.</summary>
    public string? AzureConnection { get; init; }

    internal AzureSettings AzureSettings { get; init; } = new();

    /// <summary>The number of unpaid, unencoded bytes that the gateway may serve before it settles its readers' vouchers.</summary>
    public required long ReadBatch { get; init; }

    /// <summary>The file that contains the admin API's token, or null to disable that API.</summary>
    public string? AdminTokenFile { get; init; }

    /// <summary>The seed from which keys are generated, or null for random keys.</summary>
    public required ulong? Seed { get; init; }

    /// <summary>Whether the development controls are enabled.</summary>
    public required bool Dev { get; init; }

    /// <summary>Whether this start may turn a production data folder into one for development.</summary>
    internal bool ConvertsToDev { get; init; }

    /// <summary>Settings of the gateway.</summary>
    public GatewaySettings GatewaySettings { get; init; } = new();

    /// <summary>Settings of the storage nodes.</summary>
    public NodeSettings NodeSettings { get; init; } = new();

    /// <summary>Settings of the dashboard's pages.</summary>
    public DashboardOptions DashboardOptions { get; init; } = new(GatewayPort: null);

    /// <summary>Settings of S3.</summary>
    public S3Settings S3Settings { get; init; } = new();

    /// <summary>The port of S3. If it is null, the default port is used, or a free one if that is taken.</summary>
    public int? S3Port { get; init; }

    /// <summary>The public URL of S3, or null to use the address on which it listens.</summary>
    public Uri? S3Url { get; init; }

    /// <summary>The connection string of S3's catalog, from <c>ConnectionStrings:s3db</c>, or null if it is not set.</summary>
    public string? S3Connection { get; init; }

    /// <summary>Settings of the keeper; null if there is none.</summary>
    internal KeeperSettings? Keeper { get; init; }

    /// <summary>The WAL that this process may spend on high fees in a day.</summary>
    internal int FeeBudget { get; init; } = SpendingDependencies.DefaultFeeWalPerDay;

    /// <summary>
    /// The maximum amount of WAL that is transferred from the treasury to S3's account per year, or null for the default.
    /// </summary>
    internal int? S3Refill { get; init; }

    /// <summary>The total memory from which budgets are sized, or null to use the process's limit.</summary>
    internal long? Memory { get; init; }

    /// <summary>Reads and checks the options.</summary>
    /// <exception cref="OptionException">An option is unknown, or its value is invalid.</exception>
    public static ServerOptions From(IConfiguration configuration)
    {
        UnknownOptions.Refuse(configuration);
        ServerOptions options = new OptionParser(configuration).Parse();
        options.Check();
        return options;
    }

    /// <summary>Whether storage nodes and a gateway are in one process.</summary>
    internal static bool HostsNetwork(ServerRoles roles) => roles.HasFlag(ServerRoles.Node | ServerRoles.Gateway);

    private void Check()
    {
        if (ClusterSecret is not null)
            CheckSecret();
        if (DataFolder is null && (Journal == StorageKind.Local || Slivers == StorageKind.Local))
            throw new OptionException("--data memory: --journal and --slivers cannot be local without a data folder.");
        if (Disks is not null && Slivers != StorageKind.Local)
            throw new OptionException("--disks: only local slivers are kept on disks; see --slivers and --data.");
        if (KeysOnDisks == true && (Disks is null || IsCluster || Ledger is not null || Journal == StorageKind.Memory))
            throw new OptionException("--keys-on-disks: only a single server with --disks and a ledger of its own keeps its keys there.");
        if (Journal == StorageKind.Postgres && PostgresConnection is null)
            throw Unconnected("--journal postgres", PostgresName);
        bool sharesAccount = Slivers == StorageKind.Azure && AzureSettings.NodeAccounts.Count == 0;
        if ((Journal == StorageKind.Azure || sharesAccount) && AzureConnection is null)
            throw Unconnected(Journal == StorageKind.Azure ? "--journal azure" : "--slivers azure", AzureName);
        CheckCluster();
        (int nodes, int shards) = (ClusterSecret is null ? Nodes ?? DefaultNodes : 1, Shards ?? DefaultShards);
        if ((Nodes ?? nodes) > shards)
            throw new OptionException($"--nodes {Nodes ?? nodes}: there are only {shards} shards.");
        if (NodeBasePort + nodes - 1 > 65535)
            throw new OptionException($"--node-base-port {NodeBasePort}: {nodes} nodes need ports up to {NodeBasePort + nodes - 1}.");
        if (NodePort is not null && !HostsOneNode && ClusterSecret is null)
            throw new OptionException("--node-port: this process hosts all storage nodes; --node-name or --node-index names one.");
        if (HostsNetwork(Roles) && GatewayPort >= NodeBasePort && GatewayPort < NodeBasePort + nodes)
            throw new OptionException($"--gateway-port {GatewayPort}: that port belongs to storage node {GatewayPort - NodeBasePort}.");
        if (S3Url is { PathAndQuery: not "/" })
            throw new OptionException($"--s3-url {S3Url}: signatures cover the path, so S3 needs a host or a port of its own.");
        if (NodeSettings.Pending.Retention > MaxRetention)
            throw new OptionException($"--pending-retention: {MaxRetention.TotalHours:0}h at most, because these uploads stay in memory.");
        if (Drain > MaxDrain)
            throw new OptionException($"--drain: {ValueFormats.ShowDuration(MaxDrain)} at most.");
        if (Dev && !IPAddress.IsLoopback(Bind))
            throw new OptionException($"--dev: development controls need a loopback address, not --bind {Bind}. Add --dev false.");
        if (Dev && !(IPAddress.IsLoopback(S3Address) && IPAddress.IsLoopback(DashboardAddress)))
            throw new OptionException("--dev: development controls need loopback for --s3-bind and --dashboard-bind too. Add --dev false.");
        if (!Dev && S3Settings.Day != TimeSpan.FromDays(1))
            throw new OptionException("--s3-day: a shorter day deletes objects early, so it needs --dev true.");
    }

    private void CheckSecret()
    {
        if (Ledger is not null)
            throw new OptionException("--ledger: a node of another cluster has its own key files, and no cluster secret.");
        if (Seed is not null)
            throw new OptionException("--seed: the keys of this cluster derive from its secret.");
        if (RegistryConnection is null)
            throw Unconnected("--cluster-secret", PostgresName);
        if (Dev && !IsBindGiven)
            throw new OptionException("--dev: with a cluster secret, development controls need --bind 127.0.0.1.");
        if (NodeName is { } name && (name.Length > 64 || name[0] == '.' || !name.All(IsNameCharacter)))
            throw new OptionException($"--node-name {name}: expected at most 64 letters, digits, hyphens, underscores and inner dots.");
        if (NodeName is NetworkFounder.GatewayAccount or NetworkFounder.TreasuryAccount or NetworkFounder.DevelopmentAccount)
            throw new OptionException($"--node-name {NodeName}: the cluster has an account of this name. Choose another.");

        static bool IsNameCharacter(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.';
    }

    private void CheckCluster()
    {
        if (LedgerFolder is not null && Journal != StorageKind.Local)
            throw new OptionException("--ledger-folder: only a local journal has a folder; see --journal.");
        if (IsCluster && Ledger is null && (Journal == StorageKind.Memory || (Journal == StorageKind.Local && LedgerFolder is null)))
            throw new OptionException("--journal: the processes of a cluster share the ledger's journal: postgres, "
                + "azure, or on one machine local with the same --ledger-folder.");
        if (Ledger is null && ClockCatchUp)
            throw new OptionException("--clock-catch-up: this is for a process with --ledger. Use POST /admin/v1/clock/catch-up.");
        if (Ledger is not null && GenesisFile is null)
            throw new OptionException("--ledger: a ledger that another cluster orders is verified from its genesis file: --genesis.");
        if (HostsOneNode && Roles.HasFlag(ServerRoles.Node) && GenesisFile is null && IsCluster && ClusterSecret is null)
            throw new OptionException("--genesis: a process of a cluster starts from the genesis file that `walrus genesis` writes.");
    }

    private static OptionException Unconnected(string option, string name) =>
        new($"{option} needs a connection string: ConnectionStrings:{name}, or ConnectionStrings__{name} in the environment.");
}
