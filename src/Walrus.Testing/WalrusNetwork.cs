using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Gateway.Payments;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Silos;
using Walrus.Hosting.Transport;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers;

namespace Walrus.Testing;

/// <summary>
/// An in-process network for tests, with storage nodes, a ledger and a gateway. It needs no ports or containers. Its data is kept in
/// memory, and survives the restart of a node.
/// </summary>
/// <example><code>
/// await using WalrusNetwork network = await WalrusNetwork.StartAsync();
/// WalrusBlob blob = await network.Walrus.StoreAsync("hello"u8.ToArray(), new() { Epochs = 5 });
/// await network.Nodes[0].StopAsync();
/// await network.Clock.AdvanceEpochsAsync(3);
/// await network.AssertAvailableAsync(blob.BlobId);
/// </code></example>
public sealed partial class WalrusNetwork : IAsyncDisposable
{
    // The cache of verified signatures is static, because all silos, and all networks with the same seed, check the same certificates.
    private static readonly RememberingAggregateVerifier Signatures = new(new BlsAggregateVerifier());

    private readonly WalrusNetworkOptions _options;
    private readonly KeyRing _keys;
    private readonly INodeTransport _transport;
    private readonly MemoryLedgerJournal _journal = new();
    private readonly ConcurrentDictionary<int, MemoryCheckpointStore> _checkpoints = new();
    private readonly MemoryVoucherStore _vouchers = new();
    private readonly Genesis _genesis;
    private readonly ISliverStore[] _stores;
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-test-").FullName;
    private readonly ConcurrentDictionary<int, InProcessSiloHandle> _silos = [];
    private readonly ConcurrentDictionary<int, InProcessTestCluster> _clusters = [];
    private readonly ConcurrentQueue<string> _faults = new();
    private readonly ConcurrentQueue<IAsyncDisposable> _listeners = new();
    private readonly ConcurrentQueue<WalrusAccount> _holders = new();
    private readonly TestLog _log;
    private readonly Random _random;
    private readonly HttpClient _http;
    private InProcessTestCluster _cluster = null!;
    private int _accounts;

    private WalrusNetwork(WalrusNetworkOptions options)
    {
        // The default start time may be the present, and all silos need the same one.
        _options = options with { StartTime = options.StartTime };
        _log = new TestLog(options.Log);
        _transport = options.Transport ?? new MemoryTransport();
        _keys = new KeyRing(folder: null, options.Seed);
        _stores = [.. Enumerable.Range(0, options.Nodes + options.Newcomers).Select(_ => options.CreateStore())];
        _genesis = options.ChangeGenesis(NetworkFounder.Found(
            new NetworkPlan
            {
                Name = "walrus-test",
                Shards = options.Shards,
                Epoch = options.Epoch,
                NodeUrls = [.. Enumerable.Range(0, options.Nodes).Select(UrlOf)],
                Capacity = options.NodeCapacity,
                OneProcess = true,
                Gateways = options.Operators,
                OrdersByCommittee = options is { Operators: > 1, StartsWithOneOrderer: false },
                Development = true,
                OpenNetwork = options.OpenNetwork || options.KeepsShards || options.LikeProduction,
                KeepsShards = options.KeepsShards || options.LikeProduction,
                WithoutNewRules = options.WithoutNewRules,
            },
            _keys));
        Holder = new WalrusTestHolder(this, _keys.Account(NetworkFounder.DevelopmentAccount));
        Nodes = [.. Enumerable.Range(0, _stores.Length).Select(index => new WalrusTestNode(this, index))];
        Operators = [.. Enumerable.Range(0, options.Operators > 1 ? options.Operators : 0)
            .Select(index => new WalrusTestOperator(this, index, index == 0 ? _journal : new MemoryLedgerJournal(), _transport))];
        S3 = new WalrusTestBuckets(this, options, _folder);
        _random = new Random(options.Seed.GetHashCode());
        _http = new HttpClient(new MissingBlobs(this)) { BaseAddress = new Uri("http://localhost"), Timeout = Timeout.InfiniteTimeSpan };
        Walrus = CreateClient(new() { RetryDelay = TimeSpan.Zero });
    }

    /// <summary>The application client, connected to this network. It retries without a delay.</summary>
    public WalrusClient Walrus { get; }

    /// <summary>The development account, which holds WAL for staking and payments.</summary>
    public WalrusTestHolder Holder { get; }

    /// <summary>The S3 interface.</summary>
    public WalrusTestBuckets S3 { get; }

    /// <summary>The Orleans test cluster that hosts the silos.</summary>
    public InProcessTestCluster Cluster => _cluster.WithClient(_silos.Values);

    /// <summary>The gateway's HTTP interfaces.</summary>
    public HttpClient Gateway { get; private set; } = null!;

    /// <summary>The storage nodes, by index.</summary>
    public IReadOnlyList<WalrusTestNode> Nodes { get; }

    /// <summary>
    /// The independent operators. The list is empty unless the options specify several. The first operator's gateway serves
    /// <see cref="Walrus"/>.
    /// </summary>
    public IReadOnlyList<WalrusTestOperator> Operators { get; }

    /// <summary>Advances the network's time.</summary>
    public WalrusTestClock Clock => new(Services(0).GetRequiredService<ClockDriver>());

    /// <summary>The ledger as the first silo sees it.</summary>
    internal LedgerReplica Ledger => Services(0).GetRequiredService<LedgerReplica>();

    /// <summary>The journal that all silos follow.</summary>
    internal ILedgerJournal Journal => _journal;

    /// <summary>The constants with which the network was created.</summary>
    public WalrusTestGenesis Genesis => new(_genesis);

    internal Genesis LedgerGenesis => _genesis;

    /// <summary>Starts a network and waits until a quorum of its nodes has opened the first epoch.</summary>
    public static Task<WalrusNetwork> StartAsync(WalrusNetworkOptions? options = null) => StartAsync(options, CancellationToken.None);

    /// <inheritdoc cref="StartAsync(WalrusNetworkOptions?)"/>
    public static async Task<WalrusNetwork> StartAsync(WalrusNetworkOptions? options, CancellationToken cancellationToken)
    {
        options ??= new WalrusNetworkOptions();
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.Nodes);
        ArgumentOutOfRangeException.ThrowIfNegative(options.Newcomers);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Shards, RedStuffParameters.MinShards);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Shards, RedStuffParameters.MaxShards);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.Silos);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Silos, options.Nodes + options.Newcomers);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.Operators);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Operators, options.Nodes + options.Newcomers);
        if (options is { Operators: > 1, Silos: > 1 })
            throw new ArgumentException("Each of several operators has one silo, so Silos must be 1.", nameof(options));
        cancellationToken.ThrowIfCancellationRequested();
        WalrusNetwork network = new(options);
        try
        {
            await network.DeployAsync();
            await network.WaitUntilOpenAsync(cancellationToken);
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <summary>Creates another client for this network, for example with an account or encryption. The caller must dispose it.</summary>
    public WalrusClient CreateClient(WalrusClientOptions options) => new(_http, options);

    /// <summary>
    /// Creates options for a client that trusts only this network's genesis. They include the network's clock and a handler for its nodes.
    /// </summary>
    public WalrusClientOptions CreateVerifyingOptions() => new()
    {
        TrustedGenesis = BcsFormat.ToBytes(_genesis),
        Clock = Services(0).GetRequiredService<NetworkClock>(),
        NodeHandler = new RoutingHandler(url => _transport.HandlerFor(new Uri(url, "/"))),
        RetryDelay = TimeSpan.Zero,
    };

    /// <summary>Creates an account with a balance in FROST, which defaults to 100 WAL. The caller must dispose it.</summary>
    public async Task<WalrusAccount> CreateAccountAsync(ulong balance = 100_000_000_000)
    {
        WalrusAccount account = WalrusAccount.FromSeed(
            SHA256.HashData(Encoding.UTF8.GetBytes($"walrus-test/{_options.Seed}/{Interlocked.Increment(ref _accounts)}")));
        if (balance > 0)
            await Holder.PayAsync(account.Address, balance);
        return account;
    }

    /// <summary>Creates another holder with a balance in FROST, which defaults to 1,000 WAL. The network disposes its key.</summary>
    public async Task<WalrusTestHolder> CreateHolderAsync(ulong balance = 1_000_000_000_000)
    {
        WalrusAccount account = await CreateAccountAsync(balance);
        _holders.Enqueue(account);
        return new WalrusTestHolder(this, account.Key);
    }

    /// <summary>
    /// Opens the gateway and S3 on free loopback ports until the network is disposed, for clients in other languages and processes.
    /// </summary>
    public async Task<WalrusAddresses> ListenAsync()
    {
        GatewayHost host = new(Services(0), new SocketGatewayListener(new IPEndPoint(IPAddress.Loopback, 0)));
        _listeners.Enqueue(host);
        await host.StartAsync(CancellationToken.None);
        return new WalrusAddresses(new Uri(host.Application.Urls.Single())) { S3 = await S3.ListenAsync() };
    }

    /// <inheritdoc cref="ListenAsync()"/>
    /// <param name="withDashboard">Whether to open the dashboard too, at <see cref="WalrusAddresses.Dashboard"/>.</param>
    public async Task<WalrusAddresses> ListenAsync(bool withDashboard)
    {
        WalrusAddresses addresses = await ListenAsync();
        if (!withDashboard)
            return addresses;
        DashboardParts parts = new(new IPEndPoint(IPAddress.Loopback, 0), IsPortGiven: true, addresses.Gateway.Port);
        DashboardHost host = new(Services(0), parts) { S3 = S3.Listener };
        _listeners.Enqueue(host);
        await host.StartAsync(CancellationToken.None);
        return addresses with { Dashboard = host.Url };
    }

    /// <summary>Returns the results of the storage challenge of an epoch that has ended; by default, of the previous epoch.</summary>
    /// <exception cref="InvalidOperationException">The epoch has not ended, or had no challenge.</exception>
    public Task<WalrusChallenge> GetChallengeAsync(Epoch? epoch = null, CancellationToken cancellationToken = default) =>
        WalrusChallenge.ReadAsync(
            this, Services(0).GetRequiredService<LedgerHistory>(), epoch ?? new Epoch(Clock.Read().Epoch.Value - 1), cancellationToken);

    /// <summary>Injects one fault into each of the given number of nodes. The seed determines the nodes and their faults.</summary>
    public async Task<IReadOnlyList<(WalrusTestNode Node, TestFault Fault)>> InjectFaultsAsync(int nodes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(nodes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes, Nodes.Count);
        Random random = new(DrawSeed());
        WalrusTestNode[] chosen = [.. Nodes];
        random.Shuffle(chosen);
        (WalrusTestNode, TestFault)[] plan = [.. chosen.Zip(random.GetItems(Enum.GetValues<TestFault>(), nodes))];
        foreach ((WalrusTestNode node, TestFault fault) in plan)
            await node.InjectAsync(fault);
        return plan;
    }

    /// <summary>Asserts that the gateway returns a blob, and that the bytes encode to its id.</summary>
    /// <exception cref="WalrusAssertionException">The blob cannot be read, or its bytes do not match its id.</exception>
    public async Task AssertAvailableAsync(BlobId blob)
    {
        using MemoryStream bytes = new();
        try
        {
            await using Stream content = await Walrus.OpenReadAsync(blob);
            await content.CopyToAsync(bytes);
        }
        catch (WalrusException exception)
        {
            throw Failure($"Blob {blob} is not available. {exception.Message}", exception);
        }

        EncodingType encoding = Ledger.Read(machine => machine.FindBlob(blob)?.EncodingType)
            ?? throw Failure($"Blob {blob} is not available. It has ended while it was being read.");
        BlobEncoder encoder = new(new RedStuffParameters(_options.Shards)) { EncodingType = encoding };
        BlobId read = encoder.ComputeMetadata(new MemoryBlobSource(bytes.ToArray())).BlobId;
        if (read != blob)
            throw Failure($"Reading blob {blob} returned the bytes of blob {read}.");
    }

    /// <summary>Asserts that every WAL is accounted for, along with the ledger's other invariants.</summary>
    /// <exception cref="WalrusAssertionException">An invariant is violated.</exception>
    public Task AssertConservedAsync() => Ledger.Read(static machine => LedgerInvariants.Check(machine)) is { Count: > 0 } violations
        ? Task.FromException(Failure($"The ledger violates its invariants: {string.Join("; ", violations)}."))
        : Task.CompletedTask;

    /// <summary>Returns the services of the silo with this number.</summary>
    public IServiceProvider Services(int silo) => _silos[silo].ServiceProvider;

    /// <summary>Creates a handler that connects to the gateway, for programs that create their own HTTP client.</summary>
    public HttpMessageHandler CreateGatewayHandler() => CreateGatewayHandler(silo: 0);

    /// <summary>Kills a silo with all storage nodes on it, as a crash would.</summary>
    public async Task KillSiloAsync(int silo)
    {
        foreach (WalrusTestNode node in Nodes.Where(node => node.Index % Processes == silo))
            _transport.Closing(Hosted(node.Index));
        Record($"silo {silo} kill");
        await _clusters.GetValueOrDefault(silo, _cluster).KillSiloAsync(_silos[silo]);
    }

    /// <summary>Restarts a killed silo with the same nodes and disks.</summary>
    public async Task RestartSiloAsync(int silo)
    {
        Record($"silo {silo} restart");
        if (Operators.Count > 0)
            throw new InvalidOperationException("With several operators, use Operators[i].StopAsync and StartAsync.");
        _silos[silo] = await _cluster.StartSiloAsync(silo, _cluster.Options);
        if (silo == 0)
            ConnectGateway();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Walrus.Dispose();
        _http.Dispose();
        Gateway?.Dispose();
        while (_listeners.TryDequeue(out IAsyncDisposable? listener))
            await listener.DisposeAsync();
        await S3.CloseAsync();
        await Task.WhenAll(_clusters.Values.Select(static cluster => cluster.DisposeAsync().AsTask()));
        // A cluster does not keep track of restarted silos.
        foreach (InProcessSiloHandle silo in _silos.Values.Where(static silo => silo.IsActive))
            await silo.DisposeAsync();
        foreach (ISliverStore store in _stores)
            await store.DisposeAsync();
        await _journal.DisposeAsync();
        while (_holders.TryDequeue(out WalrusAccount? holder))
            holder.Dispose();
        // Clear only this network's connection pools, because other networks may be running.
        foreach (string folder in Enumerable.Range(0, _options.Operators).Select(FolderOf))
        {
            SqliteConnectionStringBuilder file = new() { DataSource = Path.Combine(folder, OrleansDefaults.FileName) };
            using SqliteConnection grainState = new(file.ConnectionString);
            SqliteConnection.ClearPool(grainState);
        }

        _log.Close();
        Directory.Delete(_folder, recursive: true);
    }

    internal ISliverStore StoreOf(int node) => _stores[node];

    /// <summary>Replaces a node's store, with effect from the next start of its silo.</summary>
    internal void ReplaceStore(int node, ISliverStore store) => _stores[node] = store;

    internal KeyRing Keys => _keys;

    internal AccountSubmitter SubmitterOf(Ed25519Account account) => Services(0).GetRequiredService<AccountSubmitters>().For(account);

    internal static Uri UrlOf(int node) => new($"http://node-{node}.test");

    internal IServiceProvider ServicesOfNode(int node) => Services(node % Processes);

    internal MemoryTransport? Memory => _transport as MemoryTransport;

    internal void Record(string fault)
    {
        _faults.Enqueue(fault);
        _log.Write($"Test: {fault}");
    }

    internal int DrawSeed()
    {
        lock (_random)
            return _random.Next();
    }

    private WalrusAssertionException Failure(string message, Exception? cause = null) => new(
        $"{message}{Environment.NewLine}Seed = {_options.Seed}, Nodes = {_options.Nodes}, "
            + $"Shards = {_options.Shards}; epoch {Clock.Read().Epoch}; "
        + $"faults: {string.Join(", ", _faults.DefaultIfEmpty("none"))}.",
        cause);
}

/// <summary>Thrown when an assertion about a network fails. The message includes the seed and the injected faults.</summary>
public sealed class WalrusAssertionException(string message, Exception? innerException = null) : Exception(message, innerException);
