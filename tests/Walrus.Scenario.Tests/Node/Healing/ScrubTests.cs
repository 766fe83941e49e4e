using System.Text.Json;
using Walrus.Gateway.Administration;
using Walrus.Gateway.Development;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Healing;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>Tests that the scrub finds and repairs corrupted data even if no client reads it.</summary>
public sealed class ScrubTests
{
    private const int Node = 3;

    [Fact]
    public async Task The_scrub_recovers_corrupted_slivers_that_are_never_read()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new()
        {
            Seed = 51,
            Scrub = new ScrubPlan(BytesPerSecond: 64 << 20) { Pause = TimeSpan.FromMilliseconds(100) },
        });
        await AssertHealsAsync(network, askForScrub: static () => Task.CompletedTask);
    }

    [Fact]
    public async Task An_operator_can_request_a_scrub_when_automatic_scrubbing_is_off()
    {
        Assert.True(AdminToken.TryCreate("a-token-of-this-test", out AdminToken? token));
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Seed = 52, Scrub = null, AdminToken = token });
        network.Gateway.DefaultRequestHeaders.Authorization = new("Bearer", "a-token-of-this-test");
        Assert.Equal(JsonValueKind.Null, (await ReadScrubAsync(network)).GetProperty("ended").ValueKind);
        await AssertHealsAsync(network, async () =>
        {
            using HttpResponseMessage answer =
                await network.Gateway.PostAsync(new Uri($"/admin/v1/nodes/{Node}/scrub", UriKind.Relative), content: null);
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        });
        await Until(
            "the walk has ended",
            async () => (await ReadScrubAsync(network)).GetProperty("ended").ValueKind == JsonValueKind.String);
        JsonElement ended = await ReadScrubAsync(network);
        Assert.False(ended.GetProperty("running").GetBoolean());
        Assert.InRange(ended.GetProperty("damaged").GetInt64(), 1, ended.GetProperty("entries").GetInt64());
    }

    private static async Task<JsonElement> ReadScrubAsync(WalrusNetwork network)
    {
        string nodes = await network.Gateway.GetStringAsync(new Uri("/admin/v1/nodes", UriKind.Relative));
        return JsonElement.Parse(nodes).GetProperty("nodes")[Node].GetProperty("scrub");
    }

    private static async Task AssertHealsAsync(WalrusNetwork network, Func<Task> askForScrub)
    {
        StoredBlob blob = await network.Client.StoreAsync(Content.Of(51, 100_000), epochs: 3);
        await NodeMonitor.EventuallyHoldsAsync(network, Node, blob.BlobId);
        ISliverStore store = network.Nodes[Node].Store;
        IReadOnlyList<SliverKey> held = store.ListSlivers(blob.BlobId);
        Assert.NotEmpty(held);
        await network.Nodes[Node].InjectAsync(new NodeFault(NodeFaultKind.BitRot, Rate: 1, Seed: 3));
        await askForScrub();
        await Until(
            "all that was damaged is healed",
            () => store.GetStatistics().DamagedRecords >= held.Count && held.SequenceEqual(store.ListSlivers(blob.BlobId)),
            () => NodeMonitor.Describe(network.Nodes[Node], blob.BlobId));
        foreach (SliverKey key in held)
        {
            using var bytes = await store.ReadSliverAsync(key, TestContext.Current.CancellationToken);
            Assert.NotNull(bytes);
        }
    }
}
