using System.Collections.Concurrent;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Bundles;
using Walrus.Support.Servers;

namespace Walrus.Storage.Servers.Tests.Slivers;

/// <summary>One node's container, and the index folders of the hosts on which it runs.</summary>
internal sealed class BundleBench(BlobContainerClient container, string connection) : IAsyncDisposable
{
    public const string Prefix = "node-1/", Home = "home";

    private readonly DataFolder _hosts = new();
    private readonly List<AzureBundleStore> _stores = [];

    /// <summary>The test's own way to the container, past <see cref="Traffic"/>.</summary>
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

    /// <summary>Each kind of request is first throttled, and then loses its response.</summary>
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

    /// <summary>Gives another host the files that a kill would leave now. It repeats the copy if a compaction interferes.</summary>
    public void CopyIndexTo(string host)
    {
        while (!TryCopyIndex(Directory.CreateDirectory(IndexOf(host)).FullName))
            Directory.Delete(IndexOf(host), recursive: true);
    }

    /// <summary>Everything except the identity.</summary>
    public async Task<List<BlobItem>> ListAsync() =>
        await container.GetBlobsAsync().Where(static blob => blob.Name != Prefix + "store").ToListAsync();

    /// <summary>Finishes the store's background work, and requires that Azure then has exactly the bytes that the store counts.</summary>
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

/// <summary>A ledger on which no blob is live until the test says so.</summary>
internal sealed class StubLedger : IOwedEntries
{
    public HashSet<BlobId> LiveBlobs { get; } = [];

    public HashSet<ShardIndex> ReleasedShards { get; } = [];

    public bool IsBehind { get; set; }

    public Task<bool> TryCatchUpAsync(CancellationToken cancellationToken) => Task.FromResult(!IsBehind);

    public bool IsLive(BlobId blob) => LiveBlobs.Contains(blob);

    public bool IsOwed(ShardIndex shard) => !ReleasedShards.Contains(shard);
}
