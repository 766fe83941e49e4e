using System.Net;
using Npgsql;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Walrus.Storage.Postgres.Clusters;

/// <summary>A cluster's state in the database.</summary>
/// <param name="Founding">The cluster's genesis and imported keys, or null until it is founded.</param>
/// <param name="Nodes">The nodes that hosts with this secret have announced, whether or not the ledger knows them.</param>
internal sealed record ClusterState(SealedFounding? Founding, IReadOnlyList<AnnouncedNode> Nodes)
{
    /// <summary>
    /// The nodes that would be in the genesis if the cluster were created now. Loopback nodes are excluded if there are remote nodes, which
    /// could not reach them.
    /// </summary>
    public IReadOnlyList<AnnouncedNode> Founders =>
        [.. Nodes.Where(node => node.IsWaiting && !(IPAddress.IsLoopback(node.Address) && Remote is not null))];

    /// <summary>A node that is not on loopback, if there is one.</summary>
    public AnnouncedNode? Remote =>
        Nodes.FirstOrDefault(node => (node.IsWaiting || Founding is not null) && !IPAddress.IsLoopback(node.Address));
}

/// <summary>The settings that are fixed in a cluster's genesis.</summary>
/// <param name="Nodes">The number of nodes that must be waiting to join before the cluster is created.</param>
/// <param name="Shards">The number of shards in the network.</param>
/// <param name="Epoch">The duration of an epoch.</param>
/// <param name="Development">Whether there is a funded development account.</param>
internal sealed record ClusterPlan(int Nodes, int Shards, TimeSpan Epoch, bool Development = false);

/// <summary>Thrown when a cluster cannot be created or joined.</summary>
internal sealed class ClusterException(string problem, string remedy, Exception? cause = null) : IOException($"{problem} {remedy}", cause)
{
    public string Problem => problem;

    public string Remedy => remedy;
}

/// <summary>
/// Coordinates the hosts of a cluster that share a secret. Storage nodes announce themselves in the database, and the founder writes a
/// genesis that contains the waiting nodes. The genesis is sealed with the secret, so a host with a different secret cannot join. On
/// failure, every method throws <see cref="ClusterException"/> and changes nothing.
/// </summary>
internal sealed class ClusterRegistry : IAsyncDisposable
{
    /// <summary>How often a host polls while it waits for the cluster to be created.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private const string NetworkName = "walrus";
    private const string SameSecret = $"Set the same {ClusterSecret.Variable} on every host, and check that this is the right database.";

    private readonly PostgresPool _pool;
    private readonly ClusterSecret _secret;
    private readonly string _fingerprint;

    public ClusterRegistry(string connectionString, ClusterSecret secret)
    {
        (_secret, _fingerprint) = (secret, Convert.ToHexStringLower(secret.Derive("fingerprint", length: 8)));
        try
        {
            _pool = PostgresPool.Acquire(connectionString, prepares: false);
            Host = new NpgsqlConnectionStringBuilder(connectionString).Host!;
        }
        catch (Exception ex) when (ex is ArgumentException or FormatException or KeyNotFoundException)
        {
            // Omit the inner exception, because its message may contain the password.
            throw new ClusterException(
                "The database's connection string is invalid.", "Expected Host=…;Username=…;Password=…;Database=….");
        }
    }

    /// <summary>The exception for a ledger that was founded with key files that have not been imported into the cluster.</summary>
    public static ClusterException NotImported => new(
        "The ledger belongs to a network that was founded with key files.", "Import them first: walrus cluster import --keys DIR");

    /// <summary>The database's hosts, as the connection string names them.</summary>
    public string Host { get; }

    public Task<ClusterState> ReadAsync(CancellationToken cancellationToken) =>
        TransactAsync(static (_, state) => Task.FromResult(state), cancellationToken);

    /// <summary>Announces a node, or renews its announcement. A node without a name is assigned the next free name.</summary>
    public Task<AnnouncedNode> AnnounceAsync(AnnouncedNode node, CancellationToken cancellationToken) => TransactAsync(
        async (tables, state) =>
        {
            node = node with { Name = node.Name.Length > 0 ? node.Name : ChooseName(node.Url, state), Fingerprint = _fingerprint };
            if (state.Founding is null && state.Nodes.FirstOrDefault(IsRival) is { } rival)
            {
                // The conflicting entry may be from this host before a restart, so a later attempt can succeed.
                throw new ClusterException(
                    $"{node.Name} at {node.Url} conflicts with {rival.Name} at {rival.Url}, which is waiting too.",
                    "Give each node its own name, address and data folder.", new TimeoutException());
            }

            await tables.WriteNodeAsync(node);
            return node;

            bool IsRival(AnnouncedNode other) => other.IsWaiting && (other.Name == node.Name) != (other.Url == node.Url);
        },
        cancellationToken);

    /// <summary>Writes the genesis if there is none and enough nodes are waiting. All waiting nodes become founders.</summary>
    public Task<ClusterState> TryFoundAsync(ClusterPlan plan, CancellationToken cancellationToken) => TransactAsync(
        async (tables, state) =>
        {
            if (state.Founding is not null)
                return state;
            if (await tables.ReadLedgerGenesisAsync() is not null)
                throw NotImported;
            if (state.Founders.Count < plan.Nodes)
                return state;
            SealedFounding founding = new(_secret, MakeGenesis(plan, state.Founders), ImportedKeys: null);
            await tables.WriteFoundingAsync(founding.Seal());
            return state with { Founding = founding };
        },
        cancellationToken);

    /// <summary>Imports a network's key files and seals them with the secret. Later imports add the keys of other hosts.</summary>
    /// <param name="folder">The folder with the key files.</param>
    /// <param name="genesis">The network's genesis, or null to read it from the ledger in this database.</param>
    public Task<SealedFounding> ImportAsync(string folder, Genesis? genesis, CancellationToken cancellationToken) => TransactAsync(
        async (tables, state) =>
        {
            Genesis known = state.Founding?.Genesis ?? await tables.ReadLedgerGenesisAsync() ?? genesis ?? throw new ClusterException(
                $"{folder} holds the keys of a network, but the database has no ledger.",
                "Move that network's ledger into the database first. To found a new cluster, use a data folder without keys.");
            if (genesis is not null && NetworkId.Of(genesis) != NetworkId.Of(known))
                throw new ClusterException("The database belongs to another network than this genesis.", "Check the connection string.");
            try
            {
                SealedFounding founding =
                    (state.Founding ?? new SealedFounding(_secret, known, new Dictionary<string, string>())).Import(folder);
                await tables.WriteFoundingAsync(founding.Seal());
                return founding;
            }
            catch (InvalidDataException exception)
            {
                throw new ClusterException(exception.Message, "No key was imported.");
            }
        },
        cancellationToken);

    /// <summary>Restores the founding record from a backup. An existing record is kept, because it may have more keys.</summary>
    public Task<SealedFounding> RestoreAsync(SealedFounding founding, CancellationToken cancellationToken) => TransactAsync(
        async (tables, state) =>
        {
            if (state.Founding is null)
                await tables.WriteFoundingAsync(founding.Seal());
            return state.Founding ?? founding;
        },
        cancellationToken);

    public ValueTask DisposeAsync()
    {
        _pool.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string ChooseName(Uri url, ClusterState state)
    {
        string[] taken = [.. state.Nodes.Select(static node => node.Name), .. state.Founding?.KnownNames ?? []];
        string free = Enumerable.Range(0, taken.Length + 1).Select(NetworkFounder.NodeName).Except(taken).First();
        if (state.Nodes.FirstOrDefault(node => node.Url == url) is not { } before)
            return free;
        return state.Founding is null ? before.Name : throw new ClusterException(
            $"The data folder is empty, but {before.Name} ran at this address before. Is its disk mounted?",
            $"To rebuild it here, start with --node-name {before.Name}. To be a new node, start with --node-name {free}.");
    }

    private Genesis MakeGenesis(ClusterPlan plan, IReadOnlyList<AnnouncedNode> founders)
    {
        if (founders.Count > plan.Shards)
            throw new ClusterException($"{founders.Count} nodes are too many for {plan.Shards} shards.", "Choose more shards.");
        NetworkPlan network = new()
        {
            Name = NetworkName,
            Shards = plan.Shards,
            Epoch = plan.Epoch,
            NodeUrls = [.. founders.Select(static node => node.Url)],
            Founders = [.. founders.Select(static node => (node.Name, node.Capacity))],
            Capacity = founders.Sum(static node => node.Capacity),
            Tls = founders.All(static node => node.Url.Scheme == Uri.UriSchemeHttps),
            FundsS3 = true,
            Development = plan.Development,
        };
        return NetworkFounder.Found(network, new KeyRing(_secret, imported: null));
    }

    private async Task<T> TransactAsync<T>(Func<ClusterTables, ClusterState, Task<T>> work, CancellationToken cancellationToken)
    {
        try
        {
            await using NpgsqlConnection session = await _pool.Source.OpenConnectionAsync(cancellationToken);
            using CommitWarnings warnings = new(session);
            await using NpgsqlTransaction transaction = await session.BeginTransactionAsync(cancellationToken);
            ClusterTables tables = new(session, cancellationToken);
            await tables.LockAsync();
            T result = await work(tables, await ReadStateAsync(tables));
            await transaction.CommitAsync(cancellationToken);
            warnings.RequireNone();
            return result;
        }
        catch (Exception ex) when (ex is NpgsqlException or TimeoutException or System.Net.Sockets.SocketException)
        {
            throw new ClusterException(
                $"The cluster's database at {Host} cannot be used: {_pool.Explain(ex)}",
                "Check that it is running, and the connection string.", ex);
        }
    }

    /// <summary>
    /// Reads the cluster's state and checks the secret. Before the cluster is founded, the secret must match that of the waiting hosts. A
    /// host with a mistyped secret therefore blocks the others only while it is running.
    /// </summary>
    private async Task<ClusterState> ReadStateAsync(ClusterTables tables)
    {
        byte[]? box = await tables.ReadFoundingAsync();
        SealedFounding? founding = box is null ? null : SealedFounding.TryOpen(_secret, box)
            ?? throw new ClusterException($"Wrong secret: the cluster in the database at {Host} was founded with another one.", SameSecret);
        List<AnnouncedNode> nodes = await tables.ReadNodesAsync();
        if (founding is null && nodes.Find(node => node.IsWaiting && node.Fingerprint != _fingerprint) is { } other)
            throw new ClusterException($"Wrong secret: {other.Name} at {other.Url} is waiting with another one.", SameSecret);
        return new ClusterState(founding, nodes.FindAll(node => node.Fingerprint == _fingerprint));
    }
}
