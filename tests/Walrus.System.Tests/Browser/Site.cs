using System.Text.Json;
using Walrus.Client.Ledger;

namespace Walrus.System.Tests.Browser;

/// <summary>Lists every page of the dashboard, on a network that has data for each of them.</summary>
internal static class Site
{
    /// <summary>Populates the network, and returns the pages with a short name for each.</summary>
    public static async Task<(string Name, string Path)[]> FillAsync(Network network)
    {
        StoredBlob blob = await StoreAsync(network);
        using WalrusClient walrus = new(network.Gateway);
        CollectionFile[] files = [CollectionFile.FromBytes("index.html", [1]), CollectionFile.FromBytes("levels/1.glb", [2])];
        PublishedCollection collection = await walrus.Collections.PublishAsync(files, new() { Name = "game" });
        LedgerInfo info = await new LedgerClient(network.Gateway).GetInfoAsync();
        uint epoch = info.Epoch.Value;
        string node = info.Members.First(static member => member.Name == "node-7").Node.ToString();
        (string transaction, string account) = await FindTransactionAsync(network, info.HeadHeight);
        return
        [
            ("overview", "/"), ("epochs", "/epochs"), ("epoch", $"/epochs/{epoch - 1}"), ("nodes", "/nodes"), ("node", $"/nodes/{node}"),
            ("status", "/status"), ("blobs", "/blobs"), ("blob", $"/blobs/{blob.BlobId}"), ("no-blob", "/blobs/nothing"),
            ("collections", "/collections"), ("collection", $"/collections/{collection.Id}"),
            ("challenges", "/challenges"), ("challenge", $"/challenges/{epoch - 1}"),
            ("ledger", "/ledger"), ("block", $"/ledger/blocks/{info.HeadHeight - 3}"), ("no-block", "/ledger/blocks/99999999"),
            ("transaction", $"/ledger/transactions/{transaction}"), ("account", $"/ledger/accounts/{account}"),
            ("search", "/search?q=nothing"), ("incidents", "/incidents"), ("consensus", "/consensus"),
            ("economy", "/economy"), ("wallet", "/wallet"), ("development", "/development"), ("nowhere", "/some/where"),
        ];
    }

    /// <summary>Stores some blobs and completes two epochs. The second has a storage challenge in which one node cheats.</summary>
    private static async Task<StoredBlob> StoreAsync(Network network)
    {
        WalrusTestClient client = new(network.Gateway);
        Random random = new(7);
        StoredBlob? last = null;
        for (int i = 0; i < 12; i++)
        {
            byte[] bytes = new byte[random.Next(1_000, 400_000)];
            random.NextBytes(bytes);
            last = await client.StoreAsync(bytes, epochs: (uint)random.Next(5, 20));
        }

        await network.AdvanceEpochAsync();
        await network.InjectAsync(4, "answer-wrongly");
        await network.AdvanceEpochAsync();
        await network.InjectAsync(4, "none");
        await network.AdvanceAsync(TimeSpan.FromMinutes(22));
        return last!;
    }

    /// <summary>Returns the digest and the sender of the newest transaction.</summary>
    private static async Task<(string Digest, string Sender)> FindTransactionAsync(Network network, ulong height)
    {
        for (; ; height--)
        {
            using JsonDocument block =
                JsonDocument.Parse(await network.Gateway.GetStringAsync(new Uri($"/v1/ledger/blocks/{height}", UriKind.Relative)));
            if (block.RootElement.GetProperty("transactions").EnumerateArray()
                .FirstOrDefault() is { ValueKind: JsonValueKind.Object } first)
                return (first.GetProperty("digest").GetString()!, first.GetProperty("sender").GetString()!);
        }
    }
}
