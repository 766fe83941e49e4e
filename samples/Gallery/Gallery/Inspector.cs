using System.Net.Sockets;
using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Gallery;

/// <summary>A page of the gallery. <c>Nodes</c> indicates whether each storage node is responding.</summary>
internal sealed record GalleryPage(long Epoch, bool[] Nodes, Uri? Dashboard, Card[] Cards, string? Next);

internal sealed record Card(Photo Photo, Badge? Badge);

/// <summary>The time until which a photo's storage is paid for, and whether each storage node reports holding its sliver.</summary>
internal sealed record Badge(DateTimeOffset SafeUntil, bool[] Nodes);

/// <summary>Queries the ledger and the storage nodes for the badge values. This is not needed to store or read photos.</summary>
internal sealed class Inspector(HttpClient gateway, HttpClient nodes, Uri? dashboard)
{
    public async Task<GalleryPage> DescribeAsync(Photo[] photos, string? next)
    {
        Ledger ledger = (await gateway.GetFromJsonAsync<Ledger>("/v1/ledger/info"))!;
        Node[] members = [.. ledger.Committee.Members.OrderBy(node => node.Name, StringComparer.Ordinal)];
        bool[] answering = await Task.WhenAll(members.Select(async node => await QueryAsync(node, "/v1/health") is not null));

        // Photos that were uploaded together share a blob.
        Dictionary<string, bool[]> holders = [];
        foreach (string blob in photos.Select(photo => photo.BlobId).OfType<string>().Distinct())
            holders[blob] = await Task.WhenAll(
                members.Select(async (node, index) => answering[index] && await HoldsAsync(node, BlobId.Parse(blob), ledger.NShards)));

        return new GalleryPage(ledger.Epoch, answering, dashboard, [.. photos.Select(photo => new Card(photo, BadgeOf(photo)))], next);

        Badge? BadgeOf(Photo photo) => photo is { BlobId: { } blob, EndEpoch: { } end } && ledger.EpochStart is { } start
            ? new Badge(start.AddMilliseconds((end - ledger.Epoch) * ledger.EpochDurationMs), holders[blob])
            : null;
    }

    /// <summary>Checks whether a node stores the primary sliver for its first shard.</summary>
    private async Task<bool> HoldsAsync(Node node, BlobId blob, int shards)
    {
        SliverPairIndex pair = new RedStuffParameters(shards).PairOf(new ShardIndex(node.Shards[0]), blob);
        return (string?)await QueryAsync(node, $"/v1/blobs/{blob}/slivers/{pair.Value}/primary/status") == "stored";
    }

    /// <summary>Returns null for a node that is down or too slow.</summary>
    private async Task<JsonNode?> QueryAsync(Node node, string path)
    {
        try
        {
            return (await nodes.GetFromJsonAsync<JsonNode>(new Uri(node.Url, path)))?["success"]?["data"];
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }

    private sealed record Ledger(long Epoch, DateTimeOffset? EpochStart, long EpochDurationMs, int NShards, Committee Committee);

    private sealed record Committee(Node[] Members);

    private sealed record Node(string Name, Uri Url, int[] Shards);
}
