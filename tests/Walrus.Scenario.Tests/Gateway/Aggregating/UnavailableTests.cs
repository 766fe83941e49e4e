using System.Net;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Aggregating;

/// <summary>Tests the responses to reads while nodes are down (HTTP API 4).</summary>
public sealed class UnavailableTests : IAsyncLifetime
{
    private static readonly byte[] Contents = GatewayFixture.Bytes(80, 4_000);
    private WalrusNetwork _network = null!;

    public async ValueTask InitializeAsync() => _network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 8 });

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Reads_succeed_with_a_third_of_the_nodes_down_but_fail_with_most_nodes_down()
    {
        StoredBlob blob = await _network.Client.StoreAsync(Contents, epochs: 5);
        StoredQuilt quilt = await StoredQuilt.StoreAsync(_network.Gateway, [("a", Contents)], query: "?epochs=5");
        await StopAsync(0, 3);
        Assert.Equal(Contents, await ReadAsync($"/v1/blobs/by-quilt-id/{quilt.Id}/a"));
        Assert.Equal(Contents, await ReadAsync($"/v1alpha/blobs/{blob.BlobId}/stream"));
        await StopAsync(3, 8);
        (string Path, HttpStatusCode Code, string Reason)[] expected =
        [
            ($"/v1/blobs/{blob.BlobId}", HttpStatusCode.ServiceUnavailable, "BLOB_UNAVAILABLE"),
            ($"/v1/blobs/{blob.BlobId}/byte-range?start=0&length=4000", HttpStatusCode.ServiceUnavailable, "BLOB_UNAVAILABLE"),
            ($"/v1alpha/blobs/concat?ids={blob.BlobId}", HttpStatusCode.ServiceUnavailable, "BLOB_UNAVAILABLE"),
            ($"/v1/blobs/by-quilt-patch-id/{quilt.Patches["a"]}", HttpStatusCode.ServiceUnavailable, "BLOB_UNAVAILABLE"),
            ($"/v1alpha/blobs/{blob.BlobId}/stream", HttpStatusCode.InternalServerError, "SLIVER_RETRIEVAL_FAILED"),
        ];
        foreach ((string path, HttpStatusCode code, string reason) in expected)
        {
            using HttpResponseMessage answer = await GetAsync(path);
            await GatewayCalls.AssertErrorAsync(answer, code, reason);
        }

        using HttpResponseMessage stored = await _network.Gateway.PutAsync(
            new Uri("/v1/blobs", UriKind.Relative), new ByteArrayContent([1]), TestContext.Current.CancellationToken);
        await GatewayCalls.AssertErrorAsync(stored, HttpStatusCode.GatewayTimeout, "INSUFFICIENT_CONFIRMATIONS");
    }

    [Fact]
    public async Task A_decoded_pack_is_cached_in_full()
    {
        byte[][] files = [.. Enumerable.Range(0, 8).Select(static seed => GatewayFixture.Bytes(seed, 100_000))];
        PublishedCollection collection = await _network.Walrus.Collections.PublishAsync(
            files.Select(static (file, index) => CollectionFile.FromBytes($"{index}", file)));
        int[] gone = [0, 1, 3, 4, 6, 8];
        foreach (int node in gone)
            await _network.Nodes[node].StopAsync();

        // These files are in the first three slivers, and no three adjacent nodes are still running.
        for (int index = 0; index < 6; index++)
            Assert.Equal(files[index], await ReadAsync($"/v1/collections/{collection.Id}/{index}"));
        await _network.Nodes[2].StopAsync();
        Assert.Equal(files[7], await ReadAsync($"/v1/collections/{collection.Id}/7"));
    }

    [Fact]
    public async Task A_partly_cached_file_that_is_unavailable_fails_before_its_first_byte()
    {
        PublishedCollection collection = await _network.Walrus.Collections.PublishAsync(
            [CollectionFile.FromBytes("a", GatewayFixture.Bytes(1, 10)), CollectionFile.FromBytes("b", GatewayFixture.Bytes(2, 900_000))]);
        Assert.Equal(10, (await ReadAsync($"/v1/collections/{collection.Id}/a")).Length);
        await StopAsync(0, 8);

        using HttpResponseMessage answer = await GetAsync($"/v1/collections/{collection.Id}/b");
        await GatewayCalls.AssertErrorAsync(answer, HttpStatusCode.ServiceUnavailable, "BLOB_UNAVAILABLE");
    }

    [Fact]
    public async Task A_blob_that_is_too_large_to_decode_is_rejected_with_the_reason()
    {
        StoredBlob blob = await _network.Client.StoreAsync(GatewayFixture.Bytes(3, 1_000_000), epochs: 5);
        await using SocketGateway gateway = await SocketGateway.StartAsync(_network, look: RefuseSlivers, readMemory: 1_500_000);

        using HttpResponseMessage answer =
            await gateway.Http.GetAsync(new Uri($"/v1/blobs/{blob.BlobId}", UriKind.Relative), TestContext.Current.CancellationToken);

        Assert.Equal(HttpStatusCode.TooManyRequests, answer.StatusCode);
        Assert.Matches(
            @"needs \d+ bytes of memory, but the aggregator's limit is 1500000; .* nodes are down",
            await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));

        static HttpResponseMessage? RefuseSlivers(HttpRequestMessage request) =>
            request.RequestUri!.AbsolutePath.Contains("/slivers", StringComparison.Ordinal) ? new(HttpStatusCode.ServiceUnavailable) : null;
    }

    private async Task StopAsync(int first, int end)
    {
        for (int node = first; node < end; node++)
            await _network.Nodes[node].StopAsync();
    }

    private async Task<byte[]> ReadAsync(string path)
    {
        using HttpResponseMessage answer = await GetAsync(path);
        return await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken);
    }

    private Task<HttpResponseMessage> GetAsync(string path) =>
        _network.Gateway.GetAsync(new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
}
