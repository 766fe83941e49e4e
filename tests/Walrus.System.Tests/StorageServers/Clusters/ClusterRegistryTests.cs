using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Npgsql;
using Walrus.Core.Bcs;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.StorageServers.Clusters;

[Needs(Tool.Postgres)]
public sealed class ClusterRegistryTests(PostgresServer server) : IAsyncLifetime
{
    private static readonly ClusterPlan Four = new(Nodes: 4, Shards: 1000, TimeSpan.FromHours(1));

    private readonly ClusterSecret _secret = NewSecret();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("walrus-keys-");
    private string _database = "";
    private ClusterRegistry _registry = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _database = await server.CreateDatabaseAsync($"cluster_{RandomNumberGenerator.GetHexString(8, lowercase: true)}");
        _registry = new ClusterRegistry(_database, _secret);
    }

    public async ValueTask DisposeAsync()
    {
        await _registry.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Hosts_that_start_together_get_different_names_and_one_genesis()
    {
        ClusterState[] states = await Task.WhenAll(Enumerable.Range(1, 4).Select(async host =>
        {
            await using ClusterRegistry own = new(_database, _secret);
            await own.AnnounceAsync(Host(host), Cancellation);
            return await own.TryFoundAsync(Four, Cancellation);
        }));

        SealedFounding founding = (await _registry.ReadAsync(Cancellation)).Founding!;
        Genesis genesis = founding.Genesis;
        Assert.Equal(
            [NetworkId.Of(genesis)],
            states.Where(state => state.Founding is not null).Select(state => NetworkId.Of(state.Founding!.Genesis)).Distinct());
        Assert.Equal(["node-0", "node-1", "node-2", "node-3"], genesis.Nodes.Select(node => node.Name));
        Assert.All(genesis.Nodes, node =>
        {
            Assert.Equal($"https://192.0.2.{node.Votes.NodeCapacity >> 30}:9185", node.Url);
            Assert.Equal(founding.Keys.Protocol(node.Name).PublicKey, node.BlsKey);
            Assert.Equal(founding.Keys.Network(node.Name).PublicKey.ToArray(), node.NetworkKey.ToArray());
        });

        using Ed25519Account s3 = Ed25519Account.FromSeed(founding.Keys.Buckets());
        ulong stakeOfShard = genesis.Nodes[0].Stake * 4 / genesis.Shards;
        Assert.InRange(genesis.Accounts.Single(account => account.Address == s3.Address).Balance, 1_000_000_000_000UL, stakeOfShard / 20);
    }

    [Fact]
    public async Task A_pooled_session_that_once_missed_the_tables_finds_them_after_waiting_for_their_creator()
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(_database);
        await using NpgsqlConnection creator = await source.OpenConnectionAsync(Cancellation);
        await using NpgsqlConnection pooled = await source.OpenConnectionAsync(Cancellation);
        await using (await pooled.BeginTransactionAsync(Cancellation))
            await new ClusterTables(pooled, Cancellation).LockAsync();
        await using NpgsqlCommand missing = PostgresSchema.Command(pooled, "SELECT to_regclass('walrus_cluster.format') IS NULL");
        Assert.Equal(true, await missing.ExecuteScalarAsync(Cancellation));

        await using NpgsqlTransaction creating = await creator.BeginTransactionAsync(Cancellation);
        await new ClusterTables(creator, Cancellation).LockAsync();
        await using NpgsqlTransaction waiting = await pooled.BeginTransactionAsync(Cancellation);
        ClusterTables tables = new(pooled, Cancellation);
        Task locked = tables.LockAsync();
        await Until("the pooled session waits for the lock", async () =>
            await QueryAsync($"SELECT EXISTS (SELECT FROM pg_locks WHERE pid = {pooled.ProcessID} AND NOT granted)") is true);
        await creating.CommitAsync(Cancellation);

        await locked;
        Assert.Empty(await tables.ReadNodesAsync());
    }

    [Fact]
    public async Task Stopped_hosts_and_loopback_hosts_are_excluded_from_the_genesis()
    {
        await _registry.AnnounceAsync(Host(1), Cancellation);
        await StopAllHostsAsync();
        await _registry.AnnounceAsync(Host(2), Cancellation);
        await _registry.AnnounceAsync(new("", new Uri("https://127.0.0.1:9185"), IPAddress.Loopback, 1), Cancellation);
        Assert.Null((await _registry.TryFoundAsync(Four with { Nodes = 2 }, Cancellation)).Founding);
        Assert.Equal(
            "node-1", Assert.Single((await _registry.TryFoundAsync(Four with { Nodes = 1 }, Cancellation)).Founding!.Genesis.Nodes).Name);
    }

    [Fact]
    public async Task A_wrong_secret_is_rejected_and_does_not_lock_out_the_correct_secret()
    {
        await using ClusterRegistry wrong = new(_database, NewSecret());
        await wrong.AnnounceAsync(Host(1), Cancellation);
        await RefusedAsync(
            "Wrong secret: node-0 at https://192.0.2.1:9185/ is waiting", () => _registry.AnnounceAsync(Host(2), Cancellation));

        await StopAllHostsAsync();
        await _registry.AnnounceAsync(Host(2), Cancellation);
        await _registry.TryFoundAsync(Four with { Nodes = 1 }, Cancellation);
        await RefusedAsync("Wrong secret: the cluster", () => wrong.AnnounceAsync(Host(1), Cancellation));
        Assert.Equal(Host(2).Url, Assert.Single((await _registry.ReadAsync(Cancellation)).Nodes).Url);
    }

    [Fact]
    public async Task A_host_that_joins_later_gets_the_next_name_unless_it_reuses_a_node_address()
    {
        await _registry.AnnounceAsync(Host(1), Cancellation);
        await RefusedAsync("conflicts with node-0", () => _registry.AnnounceAsync(Host(2) with { Name = "node-0" }, Cancellation));
        Genesis genesis = (await _registry.TryFoundAsync(Four with { Nodes = 1 }, Cancellation)).Founding!.Genesis;

        Assert.Equal("node-1", (await _registry.AnnounceAsync(Host(2), Cancellation)).Name);
        await RefusedAsync(
            "--node-name node-0. To be a new node, start with --node-name node-2", () => _registry.AnnounceAsync(Host(1), Cancellation));
        Assert.Equal(
            NetworkId.Of(genesis), NetworkId.Of((await _registry.TryFoundAsync(Four with { Nodes = 2 }, Cancellation)).Founding!.Genesis));
        await RefusedAsync("derive from its secret", () => _registry.ImportAsync(FoundWithFiles("old").Folder, null, Cancellation));
    }

    [Fact]
    public async Task Keys_imported_from_an_existing_network_are_stored_encrypted()
    {
        (string keys, Genesis genesis) = FoundWithFiles("old");
        await RefusedAsync("the database has no ledger", () => _registry.ImportAsync(keys, null, Cancellation));
        await using (PostgresLedgerJournal journal = new(_database))
        {
            await journal.AcquireWriterAsync(Cancellation);
            await journal.AppendAsync(0, [BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Founding(genesis))], Cancellation);
        }

        await RefusedAsync("walrus cluster import", () => _registry.TryFoundAsync(Four, Cancellation));
        await RefusedAsync("is a key of another network", () => _registry.ImportAsync(FoundWithFiles("other").Folder, null, Cancellation));

        // The second host has only its own key.
        string second = _folder.CreateSubdirectory("second").FullName;
        File.Move(Path.Combine(keys, "node-0.protocol.key"), Path.Combine(second, "node-0.protocol.key"));
        SealedFounding partial = await _registry.ImportAsync(keys, null, Cancellation);
        Assert.Throws<InvalidDataException>(() => partial.Keys.ExistingProtocol("node-0", key => key == genesis.Nodes[0].BlsKey));
        await _registry.ImportAsync(second, null, Cancellation);

        KeyRing imported = (await _registry.ReadAsync(Cancellation)).Founding!.Keys;
        Assert.Equal(genesis.Nodes[0].BlsKey, imported.Protocol("node-0").PublicKey);
        Assert.Equal(new KeyRing(keys, seed: null).Buckets(), imported.Buckets());
        Assert.Equal("node-1", (await _registry.AnnounceAsync(Host(2), Cancellation)).Name);
        byte[] stored = (byte[])(await QueryAsync("SELECT sealed FROM walrus_cluster.founding"))!;
        Assert.Equal(-1, stored.AsSpan().IndexOf(Encoding.ASCII.GetBytes(File.ReadAllText(Path.Combine(keys, "buckets.key")).Trim())));
    }

    [Fact]
    public async Task Connection_errors_name_the_database_host_but_not_the_password()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        string connection = $"Host=127.0.0.1;Port={((IPEndPoint)silent.LocalEndpoint).Port};Username=u;Password=hidden;Timeout=1";
        await using ClusterRegistry registry = new(connection, _secret);
        await RefusedAsync("database at 127.0.0.1 cannot be used", () => registry.ReadAsync(Cancellation));
        silent.Stop();
        await RefusedAsync("database at 127.0.0.1 cannot be used", () => registry.ReadAsync(Cancellation));
        Assert.DoesNotContain(
            "hidden", Assert.Throws<ClusterException>(() => new ClusterRegistry("hidden=1", _secret)).Message, StringComparison.Ordinal);
    }

    private static ClusterSecret NewSecret() => ClusterSecret.TryParse(Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)))!;

    private static AnnouncedNode Host(int number) =>
        new("", new Uri($"https://192.0.2.{number}:9185"), IPAddress.Parse($"192.0.2.{number}"), (long)number << 30);

    private static async Task RefusedAsync(string reason, Func<Task> work) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<ClusterException>(work)).Message, StringComparison.Ordinal);

    private (string Folder, Genesis Genesis) FoundWithFiles(string name)
    {
        string folder = _folder.CreateSubdirectory(name).FullName;
        NetworkPlan plan = new() { Shards = 10, Epoch = Four.Epoch, NodeUrls = [Host(1).Url], Capacity = 1, Development = false };
        return (folder, NetworkFounder.Found(plan, new KeyRing(folder, seed: null)));
    }

    private Task<object?> StopAllHostsAsync() => QueryAsync("UPDATE walrus_cluster.node SET announced = announced - interval '1 minute'");

    private async Task<object?> QueryAsync(string sql)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(_database);
        await using NpgsqlConnection connection = await source.OpenConnectionAsync(Cancellation);
        await using NpgsqlCommand command = PostgresSchema.Command(connection, sql);
        return await command.ExecuteScalarAsync(Cancellation);
    }
}
