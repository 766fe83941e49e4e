using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.StorageNodes;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Testing;

namespace Walrus.Network.Support.Cli.Support;

/// <summary>A complete network for testing commands that need one. It is started by the first test that uses it.</summary>
public sealed class LiveNetwork : IAsyncDisposable
{
    public const int Shards = 7;

    private const ulong Seed = 7;

    private readonly Lazy<Task<WalrusNetwork>> _network;
    private readonly TemporaryFolder _folder = new();
    private int _wallets;

    public LiveNetwork() : this(new WalrusNetworkOptions { Nodes = 4, Shards = Shards }) { }

    /// <summary>Creates a separate network for one test, which may modify it.</summary>
    internal LiveNetwork(WalrusNetworkOptions options) => _network = new(() => WalrusNetwork.StartAsync(options with { Seed = Seed }));

    public Task<WalrusNetwork> GetAsync() => _network.Value;

    /// <summary>Creates an account with the given amount of WAL, and returns its key file.</summary>
    public async Task<string> CreateWalletAsync(ulong wal = 100)
    {
        WalrusNetwork network = await GetAsync();
        byte[] key = new byte[1 + Ed25519Account.SeedLength];
        key.AsSpan(1).Fill(7);
        key[1] = (byte)Interlocked.Increment(ref _wallets);
        using Ed25519Account account = Ed25519Account.FromSeed(key.AsSpan(1));
        if (wal > 0)
            await network.Holder.PayAsync(account.Address, wal * 1_000_000_000);
        return _folder.Write($"{key[1]}.account.key", Encoding.ASCII.GetBytes(Convert.ToBase64String(key)));
    }

    /// <summary>Writes the key file of a storage node's account, and returns its path.</summary>
    public string FindNodeWallet(string name)
    {
        KeyRing keys = new(_folder.Path, Seed);
        keys.Account(name).Dispose();
        return keys.AccountFile(name)!;
    }

    /// <summary>Writes the key files of the treasury and the first seven nodes, and returns their folder.</summary>
    public string WriteKeys()
    {
        KeyRing keys = new(_folder.Path, Seed);
        keys.Account("treasury").Dispose();
        foreach (string node in Enumerable.Range(0, 7).Select(NetworkFounder.NodeName))
        {
            keys.Account(node).Dispose();
            keys.Protocol(node);
        }

        return _folder.Path;
    }

    /// <summary>Runs a command line against the network.</summary>
    public Task<CliRun> RunAsync(params string[] arguments) => RunAsync(answer: null, arguments);

    /// <summary>Runs a command line and gives the same answer to every prompt.</summary>
    internal async Task<CliRun> RunAsync(string? answer, string[] arguments)
    {
        using HttpMessageHandler way = await CreateHandlerAsync();
        // A command blocks its thread until it finishes.
        return await Task.Run(() => CliRun.Of(way, answer, arguments));
    }

    /// <summary>Creates a handler that routes storage node host names to the nodes, and all other requests to the gateway.</summary>
    internal async Task<HttpMessageHandler> CreateHandlerAsync()
    {
        WalrusNetwork network = await GetAsync();
        return new Ways(network.CreateGatewayHandler(), network.Services(0).GetRequiredService<IStorageNodeConnector>());
    }

    public async ValueTask DisposeAsync()
    {
        if (_network.IsValueCreated)
            await (await _network.Value).DisposeAsync();
        _folder.Dispose();
    }

    private sealed class Ways(HttpMessageHandler gateway, IStorageNodeConnector nodes) : HttpMessageHandler
    {
        private readonly HttpMessageInvoker _gateway = new(gateway);

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!request.RequestUri!.Host.StartsWith("node-", StringComparison.Ordinal))
                return await _gateway.SendAsync(request, cancellationToken);
            using HttpMessageInvoker node = new(nodes.HandlerFor(request.RequestUri), disposeHandler: false);
            return await node.SendAsync(request, cancellationToken);
        }

        protected override void Dispose(bool disposing)
        {
            _gateway.Dispose();
            base.Dispose(disposing);
        }
    }
}
