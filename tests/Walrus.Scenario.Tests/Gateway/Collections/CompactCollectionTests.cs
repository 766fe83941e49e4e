using System.Net;
using System.Net.Http.Headers;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Gateway;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Collections;

public sealed class CompactCollectionTests
{
    private static readonly PublishOptions Compact = new() { Encoding = EncodingType.Compact };

    [Fact]
    public Task A_kept_site_is_updated_twice_and_served_with_three_nodes_gone() => KeepSiteAsync(epochs: 2);

    [Fact, Suite(Suite.Publishing)]
    public Task A_kept_site_is_served_after_120_epochs_with_three_nodes_gone() => KeepSiteAsync(epochs: 120);

    [Fact]
    public async Task Publishing_names_a_stopped_node_and_resumes_without_paying_twice()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 7 });
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(new() { Account = account, MaxAttempts = 1 });
        CollectionFile[] files = [CollectionFile.FromBytes("a", GatewayFixture.Bytes(1, 5000))];
        await network.Nodes[2].StopAsync();

        WalrusException stopped = await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.PublishAsync(files, Compact));

        Assert.Contains($"needs every storage node. Absent: {network.Nodes[2].Name} (", stopped.Message, StringComparison.Ordinal);
        Assert.Empty(await walrus.Collections.ListAsync().ToArrayAsync());
        await network.Nodes[2].StartAsync();
        PublishedCollection published = await walrus.Collections.PublishAsync(files, Compact);
        BlobId pack = (await walrus.Collections.OpenAsync(published.Id)).Blobs.First();
        Assert.Equal((true, 1), network.Ledger.Read(machine => (machine.HasColumns(pack), machine.FindBlob(pack)!.Objects.Count)));
    }

    [Fact]
    public async Task A_network_without_compact_blobs_refuses_before_anything_is_stored()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 7, WithoutNewRules = true });

        WalrusException refused = await Assert.ThrowsAsync<WalrusException>(
            () => network.Walrus.Collections.PublishAsync([CollectionFile.FromBytes("a", [1])], Compact));

        Assert.Contains("adopted compact blobs. Nothing was stored.", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_update_stops_if_a_busy_gateway_hides_the_previous_encoding()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 7 });
        PublishedCollection first = await network.Walrus.Collections.PublishAsync([CollectionFile.FromBytes("a", [1])], Compact);
        using BusyFor busy = new($"{first.Id}", network.CreateGatewayHandler());
        using HttpClient http = new(busy) { BaseAddress = network.Gateway.BaseAddress };
        using WalrusClient walrus = new(http, new() { MaxAttempts = 1 });
        CollectionFile[] update = [CollectionFile.FromBytes("a", [2])];
        PublishOptions options = new() { Previous = first.Id, Public = true };

        WalrusException stopped = await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.PublishAsync(update, options));

        Assert.Contains("encoding is unknown", stopped.Message, StringComparison.Ordinal);
        PublishedCollection second = await walrus.Collections.PublishAsync(update, options with { Encoding = EncodingType.Compact });
        Assert.Equal(EncodingType.Compact, second.Encoding);
    }

    private static async Task KeepSiteAsync(uint epochs)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10 });
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient(new() { Account = account });
        byte[] video = GatewayFixture.Bytes(2, 2_500_000);
        PublishedCollection version = await PublishAsync(1, Compact with { KeepFor = TimeSpan.FromHours(130) });
        WalrusSite site = await walrus.Sites.CreateAsync(version.Id);
        foreach (byte page in (byte[])[2, 3])
        {
            version = await PublishAsync(page, new() { Previous = version.Id, KeepUntil = version.Status.Kept!.EndEpoch });
            Assert.Equal((EncodingType.Compact, true), (version.Encoding, version.UploadedBytes < video.Length / 2));
            await walrus.Sites.MoveAsync(site.Id, version.Id);
        }

        foreach (int node in (int[])[1, 4, 8])
            await network.Nodes[node].StopAsync();
        await network.Clock.AdvanceEpochsAsync(epochs);

        Assert.Equal([3], await GetAsync("index.html", range: null));
        Assert.Equal(video, await GetAsync("a.mp4", range: null));
        // Each range crosses one boundary: between rows of the encoding, between cached pieces, and between packs, respectively.
        foreach ((int first, int last) in new[] { (7000, 7300), (35_000, 80_000), (1_834_000, 1_836_000) })
            Assert.Equal(video[first..(last + 1)], await GetAsync("a.mp4", new RangeHeaderValue(first, last)));
        await network.AssertConservedAsync();

        Task<PublishedCollection> PublishAsync(byte page, PublishOptions options) => walrus.Collections.PublishAsync(
            [CollectionFile.FromBytes("a.mp4", video), CollectionFile.FromBytes("index.html", [page])], options);

        async Task<byte[]> GetAsync(string path, RangeHeaderValue? range)
        {
            using HttpRequestMessage request = new(HttpMethod.Get, $"/v1/sites/{site.Id}/{path}") { Headers = { Range = range } };
            using HttpResponseMessage response = await network.Gateway.SendAsync(request);
            return await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
        }
    }

    private sealed class BusyFor(string blob, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath.Contains(blob, StringComparison.Ordinal)
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.TooManyRequests))
                : base.SendAsync(request, cancellationToken);
    }
}
