using Walrus.Core.Messages;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Payments;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Networks;
using Walrus.Node.Healing;
using Walrus.S3;
using Walrus.Storage.Slivers;

namespace Walrus.Testing;

/// <summary>Options for a <see cref="WalrusNetwork"/>.</summary>
public sealed record WalrusNetworkOptions
{
    private static readonly DateTimeOffset FixedStart = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly DateTimeOffset? _startTime;
    private readonly TimeSpan? _epoch;

    private static DateTimeOffset Present => DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds());

    /// <summary>
    /// Whether the network behaves like a new production server: it starts at the present time, and has daily epochs and production's
    /// ledger rules. Its clock then also drives S3's dates, lifecycle rules, locks and keys. Signatures and presigned links follow the
    /// machine's clock. <see cref="StartTime"/> and <see cref="Epoch"/> still apply if they are set.
    /// </summary>
    public bool LikeProduction { get; init; }

    /// <summary>
    /// Whether a presigned link or form also expires when the network's clock has advanced by its lifetime since it was made. Each advance
    /// then takes up to a second longer.
    /// </summary>
    public bool LinksFollowClock { get; init; }

    /// <summary>
    /// Receives the network's log entries until it is disposed, for example <c>output.WriteLine</c>. Calls never overlap.
    /// </summary>
    public Action<string>? Log { get; init; }

    /// <summary>The number of storage nodes.</summary>
    public int Nodes { get; init; } = 10;

    /// <summary>
    /// The number of additional storage nodes that run but are not on the ledger yet. They can register and receive stake. In
    /// <see cref="WalrusNetwork.Nodes"/>, they come after the nodes of the genesis.
    /// </summary>
    public int Newcomers { get; init; }

    /// <summary>The number of pieces that a blob is split into. 10 shards hold blobs of 1.8 MB, and 100 hold 149 MB.</summary>
    public int Shards { get; init; } = 10;

    /// <summary>The number of Orleans silos. Node i runs on silo i modulo this number, and the gateway runs on the first silo.</summary>
    public int Silos { get; init; } = 1;

    /// <summary>
    /// The number of independent operators, each with its own silo, journal and gateway. Node i belongs to operator i modulo this number.
    /// With more than one operator, the committee orders the ledger and the clock also advances in real time.
    /// </summary>
    public int Operators { get; init; } = 1;

    /// <summary>
    /// Whether the first operator orders the ledger alone, while the others replicate it, until the nodes vote for ordering by the
    /// committee.
    /// </summary>
    internal bool StartsWithOneOrderer { get; init; }

    /// <summary>
    /// Whether the network starts with the feature <c>OpenNetwork</c>, as a new network in production does. Otherwise it has the rules of
    /// the public Walrus networks.
    /// </summary>
    public bool OpenNetwork { get; init; }

    /// <summary>
    /// Whether an absent node keeps its shards until they can be moved safely, as in production. This enables the ledger features
    /// <c>KeptShards</c> and <c>OpenNetwork</c>.
    /// </summary>
    internal bool KeepsShards { get; init; }

    /// <summary>
    /// Whether to omit the rules of release 1.2, to simulate a network that an earlier release created. Only tests set this.
    /// </summary>
    internal bool WithoutNewRules { get; init; }

    /// <summary>
    /// Whether the nodes record their release on the ledger, as a real server's nodes do. If false, tests do not see those transactions.
    /// </summary>
    internal bool StatesReleases { get; init; }

    /// <summary>Seeds every key and every <see cref="TestFault"/>, so that a run can be repeated.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>
    /// The network's time at its start; by default 1 January 2026, or the present with <see cref="LikeProduction"/>. Several
    /// <see cref="Operators"/> always use the machine's clock.
    /// </summary>
    public DateTimeOffset StartTime
    {
        get => _startTime ?? (LikeProduction ? Present : FixedStart);
        init => _startTime = value;
    }

    /// <summary>
    /// The duration of an epoch; by default an hour, or a day with <see cref="LikeProduction"/>. Time advances only when the test advances
    /// it.
    /// </summary>
    public TimeSpan Epoch
    {
        get => _epoch ?? (LikeProduction ? TimeSpan.FromDays(1) : TimeSpan.FromHours(1));
        init => _epoch = value;
    }

    /// <summary>
    /// The options for scanning the nodes' disks for corruption. By default, nodes detect corruption only when they read the data.
    /// </summary>
    internal ScrubPlan? Scrub { get; init; }

    /// <summary>Controls when the gateway settles the payments that readers owe it.</summary>
    internal SettlementOptions Settlement { get; init; } = new();

    /// <summary>The memory limit for the encoded slivers of concurrent uploads, in bytes.</summary>
    public long EncodeMemory { get; init; } = 256 << 20;

    /// <summary>The token of the gateway's admin API, which is off by default.</summary>
    internal AdminToken? AdminToken { get; init; }

    /// <summary>The options of the S3 interface.</summary>
    public WalrusS3Options S3 { get; init; } = new();

    /// <summary>All of the server's settings for S3, including those that <see cref="S3"/> does not offer.</summary>
    internal S3Settings S3Settings
    {
        get => S3.Settings;
        init => S3 = new() { Settings = value };
    }

    /// <summary>The total capacity of the founding nodes, in encoded bytes. Each node offers an equal share.</summary>
    internal long NodeCapacity { get; init; } = 1L << 40;

    /// <summary>Changes the genesis before the network starts, for example to give the founders small stakes.</summary>
    internal Func<Genesis, Genesis> ChangeGenesis { get; init; } = static genesis => genesis;

    /// <summary>Creates the disk of each node.</summary>
    internal Func<ISliverStore> CreateStore { get; init; } = static () => new MemorySliverStore();

    /// <summary>Checks certificates in place of the real verifier, for tests with very many blobs.</summary>
    internal IAggregateVerifier? Signatures { get; init; }

    /// <summary>A PostgreSQL database for the S3 catalog, instead of SQLite.</summary>
    internal string? S3Connection { get; init; }

    /// <summary>
    /// The transport that the nodes listen on and are reached through, or null to use an in-memory transport without ports.
    /// </summary>
    internal INodeTransport? Transport { get; init; }
}
