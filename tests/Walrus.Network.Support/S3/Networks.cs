using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Network.Support.S3;

public enum Database { Sqlite, Postgres }

/// <summary>Provides a shared network for each database, and new networks for tests that move the clock or inject faults.</summary>
public sealed class Networks : IAsyncDisposable
{
    private readonly Dictionary<Database, Lazy<Task<WalrusNetwork>>> _shared;
    private int _names;

    public Networks() =>
        _shared = Enum.GetValues<Database>().ToDictionary(
            static database => database, database => new Lazy<Task<WalrusNetwork>>(() => StartAsync(database)));

    public static TheoryData<Database> Both =>
    [
        new TheoryDataRow<Database>(Database.Sqlite),
        new TheoryDataRow<Database>(Database.Postgres).WithTrait(Needs.Trait, nameof(Tool.Postgres)),
    ];

    public PostgresServer Postgres { get; } = new();

    /// <summary>Starts a new network. With its 10 shards, a quilt holds six files and a blob holds 1.8 MB.</summary>
    public async Task<WalrusNetwork> StartAsync(Database database, TimeSpan? epoch = null, long nodeCapacity = 1L << 30, int shards = 10) =>
        await WalrusNetwork.StartAsync(new()
        {
            Nodes = 4,
            Shards = shards,
            Epoch = epoch ?? TimeSpan.FromDays(30),
            NodeCapacity = nodeCapacity,
            S3Connection = database == Database.Postgres ? await Postgres.CreateDatabaseAsync(NewName()) : null,
        });

    internal async Task<TestBucket> CreateBucketAsync(Database database = Database.Sqlite, bool isPublic = false) =>
        await TestBucket.CreateAsync(await _shared[database].Value, NewName(), isPublic);

    public string NewName() => $"test{Interlocked.Increment(ref _names)}";

    public async ValueTask DisposeAsync()
    {
        foreach (Lazy<Task<WalrusNetwork>> network in _shared.Values.Where(static network => network.IsValueCreated))
            await (await network.Value).DisposeAsync();
        await Postgres.DisposeAsync();
    }
}
