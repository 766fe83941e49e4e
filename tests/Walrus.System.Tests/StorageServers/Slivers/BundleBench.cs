using System.Collections.Concurrent;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Core.Identifiers;
using Walrus.Storage.Azure.Slivers.Bundles;
using Walrus.Support.Servers;

namespace Walrus.System.Tests.StorageServers.Slivers;

/// <summary>A test fixture with one node's Azure container and an index folder for each host that the node runs on.</summary>
internal sealed class BundleBench(BlobContainerClient container, string connection) : IAsyncDisposable
{
    public const string Prefix = "node-1/", Home = "home";

    private readonly TemporaryFolder _hosts = new();
    private readonly List<AzureBundleStore> _stores = [];

    /// <summary>A client for direct access to the container, which bypasses <see cref="Traffic"/>.</summary>
    public BlobContainerClient Container => container;

    public AzureTraffic Traffic { get; } = new();

    public StubLedger Ledger { get; } = new();

    public static async Task<BundleBench> CreateAsync(AzuriteServer server) =>
        new(await server.GetContainerAsync(), await server.GetConnectionStringAsync());

    public string IndexOf(string host) => Path.Combine(_hosts.Path, host, "index");

    public async Task<AzureBundleStore> OpenAsync(string host = Home, BlobContainerClient? other = null)
    {
        BlobClientOptions options = new() { Retry = { MaxRetries = 3, Delay = TimeSpan.Zero } };
        Traffic.Attach(options);
        BlobContainerClient client = new(connection, (other ?? container).Name, options);
        _stores.Add(await AzureBundleStore.OpenAsync(client, Prefix, Path.Combine(_hosts.Path, host), CancellationToken.None));
        return _stores[^1];
    }

    /// <summary>Makes each distinct request fail twice before it succeeds, first by throttling and then with a lost response.</summary>
    public void MakeUnreliable()
    {
        ConcurrentDictionary<AzureRequest, int> attempts = new();
        Traffic.Fault = request => (attempts.AddOrUpdate(request, 0, static (_, count) => count + 1) % 3) switch
        {
            0 => AzureFault.Throttled,
            1 => AzureFault.LostResponse,
            _ => AzureFault.None,
        };
    }

    /// <summary>
    /// Copies the index to another host, in the state that killing the process would leave it. The copy is retried if a compaction changes
    /// the files.
    /// </summary>
    public void CopyIndexTo(string host)
    {
        while (!TryCopyIndex(Directory.CreateDirectory(IndexOf(host)).FullName))
            Directory.Delete(IndexOf(host), recursive: true);
    }

    /// <summary>Lists all blobs in the container except the store's identity blob.</summary>
    public async Task<List<BlobItem>> ListAsync() =>
        await container.GetBlobsAsync().Where(static blob => blob.Name != Prefix + "store").ToListAsync();

    /// <summary>Runs maintenance to completion, and asserts that the size of the data in Azure matches the store's statistics.</summary>
    public async Task CleanAsync(AzureBundleStore store)
    {
        await store.MaintainAsync(Ledger, CancellationToken.None);
        await Until("the store is clean", async () => !await store.MaintainAsync(Ledger, CancellationToken.None));
        Assert.Equal(store.GetStatistics().StoredBytes, (await ListAsync()).Sum(static blob => blob.Properties.ContentLength));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (AzureBundleStore store in _stores)
            await store.DisposeAsync();
        Traffic.Dispose();
        _hosts.Dispose();
    }

    private bool TryCopyIndex(string target)
    {
        try
        {
            (string Name, long Length)[] files = ListFiles();
            foreach ((string name, _) in files)
                File.Copy(Path.Combine(IndexOf(Home), name), Path.Combine(target, name));
            return files.SequenceEqual(ListFiles());
        }
        catch (FileNotFoundException)
        {
            return false;
        }

        (string, long)[] ListFiles() => [.. from file in new DirectoryInfo(IndexOf(Home)).GetFiles() select (file.Name, file.Length)];
    }
}

/// <summary>A stub ledger on which only the blobs that the test adds are live.</summary>
internal sealed class StubLedger : IOwedEntries
{
    public HashSet<BlobId> LiveBlobs { get; } = [];

    public HashSet<ShardIndex> ReleasedShards { get; } = [];

    public bool IsBehind { get; set; }

    public Task<bool> TryCatchUpAsync(CancellationToken cancellationToken) => Task.FromResult(!IsBehind);

    public bool IsLive(BlobId blob) => LiveBlobs.Contains(blob);

    public bool IsOwed(ShardIndex shard) => !ReleasedShards.Contains(shard);
}
