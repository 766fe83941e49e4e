using System.Diagnostics;
using Azure.Storage.Blobs;
using Npgsql;
using Walrus.Core.Bcs;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Storage.Azure.Journals;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Journals;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.Cluster.Clusters;

/// <summary>The storage for a journal that several processes can access.</summary>
public enum SharedJournal
{
    /// <summary>A PostgreSQL server.</summary>
    Postgres,

    /// <summary>Azure blob storage.</summary>
    Azure,
}

/// <summary>
/// A single-process network that starts with a long journal. It reads the journal through a link that counts bytes and can be throttled.
/// </summary>
internal sealed class OldNetwork : IAsyncDisposable
{
    private const int Nodes = 4;

    private readonly TemporaryFolder _folder = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly SharedJournal _kind;
    private readonly string _connection;
    private ServerProcessHandle? _server;

    private OldNetwork(SharedJournal kind, string connection, int port)
    {
        _kind = kind;
        Link = new TestLink(port);
        string before = kind == SharedJournal.Postgres ? "Port=" : ":";
        _connection = connection.Replace($"{before}{port}", $"{before}{Link.Port}", StringComparison.Ordinal);
    }

    /// <summary>The link between the server and its journal.</summary>
    public TestLink Link { get; }

    /// <summary>A client for the gateway. It is available only while the server is running.</summary>
    public HttpClient Gateway => _server!.Gateway;

    /// <summary>
    /// Creates a network whose journal has this many blocks. The container name is fixed, so Azurite must be a new instance.
    /// </summary>
    public static async Task<OldNetwork> CreateAsync(SharedJournal kind, long blocks, PostgresServer postgres, AzuriteServer azurite)
    {
        string connection = kind == SharedJournal.Postgres
            ? await postgres.CreateDatabaseAsync($"old_{Guid.NewGuid():N}")
            : await azurite.GetConnectionStringAsync();
        int port = kind == SharedJournal.Postgres
            ? new NpgsqlConnectionStringBuilder(connection).Port
            : new BlobServiceClient(connection).Uri.Port;
        OldNetwork network = new(kind, connection, port);
        await using ILedgerJournal journal = kind == SharedJournal.Postgres
            ? new PostgresLedgerJournal(connection)
            : new AzureLedgerJournal(new BlobContainerClient(connection, "walrus-ledger"));
        await new LongHistory(network.Found(), journal).WriteAsync(blocks, [network.Data]);
        return network;
    }

    /// <summary>Starts the process, and returns how long it took to become ready.</summary>
    public async Task<TimeSpan> StartAsync(params string[] options)
    {
        long began = Stopwatch.GetTimestamp();
        _server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(
                _ports, Data,
                [
                    "--keys", Keys, "--genesis", GenesisFile, "--journal",
                    _kind == SharedJournal.Postgres ? "postgres" : "azure", .. options,
                ]),
            new Dictionary<string, string>
            {
                [_kind == SharedJournal.Postgres ? "ConnectionStrings__walrusdb" : "ConnectionStrings__blobs"] = _connection,
            },
            _ports.Gateway);
        return Stopwatch.GetElapsedTime(began);
    }

    /// <summary>Kills the process immediately, as <c>kill -9</c> does.</summary>
    public Task KillAsync() => _server!.KillAsync();

    public async ValueTask DisposeAsync()
    {
        if (_server is { } server)
            await server.DisposeAsync();
        await Link.DisposeAsync();
        _folder.Dispose();
    }

    private string Data => Path.Combine(_folder.Path, "data");

    private string Keys => Path.Combine(_folder.Path, "keys");

    private string GenesisFile => Path.Combine(_folder.Path, "genesis.bin");

    private Genesis Found()
    {
        Genesis genesis = NetworkFounder.Found(
            new NetworkPlan
            {
                Name = "old",
                Shards = 100,
                Epoch = TimeSpan.FromHours(1),
                NodeUrls = [.. Enumerable.Range(0, Nodes).Select(index => new Uri($"http://127.0.0.1:{_ports.NodeBase + index}"))],
                Capacity = 1L << 40,
                Development = true,
            },
            new KeyRing(Keys, seed: null));
        File.WriteAllBytes(GenesisFile, BcsFormat.ToBytes(genesis));
        return genesis;
    }
}
