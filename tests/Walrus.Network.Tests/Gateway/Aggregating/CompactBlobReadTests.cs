using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Reading;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Development;
using Walrus.Network.Support.Gateway;
using Walrus.Runtime.Nodes;
using Walrus.Testing;

namespace Walrus.Network.Tests.Gateway.Aggregating;

/// <summary>Reads compact blobs from real nodes, through the gateway's routes and with the verifying client.</summary>
[Collection(GatewayCollection.Name)]
public sealed class CompactBlobReadTests(GatewayFixture fixture)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_blob_route_reads_a_compact_blob()
    {
        byte[] bytes = GatewayFixture.Bytes(3501, 100_000);
        (BlobId blob, string blobObject) = await GatewayCalls.StoreCompactAsync(fixture.Network, bytes);
        BlobId full = (await fixture.Network.Client.StoreAsync(bytes, epochs: 5)).BlobId;

        Assert.Equal(bytes, await GetAsync($"/v1/blobs/{blob}"));
        Assert.Equal(bytes, await GetAsync($"/v1/blobs/{blob}?strict_consistency_check=true"));
        Assert.Equal(bytes, await GetAsync($"/v1/blobs/by-object-id/{blobObject}"));
        Assert.Equal(bytes, await GetAsync($"/v1alpha/blobs/{blob}/stream"));
        Assert.Equal(bytes[30_000..50_000], await GetAsync($"/v1/blobs/{blob}/byte-range?start=30000&length=20000"));
        Assert.Equal(bytes.Concat(bytes), await GetAsync($"/v1alpha/blobs/concat?ids={blob},{full}"));

        Task<byte[]> GetAsync(string path) => fixture.Http.GetByteArrayAsync(new Uri(path, UriKind.Relative), Test);
    }

    [Fact]
    public async Task The_metadata_of_either_encoding_hashes_to_the_blob_id()
    {
        byte[] bytes = GatewayFixture.Bytes(3504, 20_000);
        (BlobId compact, _) = await GatewayCalls.StoreCompactAsync(fixture.Network, bytes);
        BlobId full = (await fixture.Network.Client.StoreAsync(bytes, epochs: 5)).BlobId;

        foreach (BlobId blob in (BlobId[])[compact, full])
        {
            byte[] body = await fixture.Http.GetByteArrayAsync(new Uri($"/v1/blobs/{blob}/metadata", UriKind.Relative), Test);
            Assert.Equal(blob, BcsFormat.FromBytes<BlobMetadataWithId>(body).Metadata.ComputeBlobId());
        }
    }

    [Theory]
    [InlineData("/v1/quilts/{id}/patches")]
    [InlineData("/v1/collections/{id}/file")]
    public async Task Quilts_and_collections_reject_a_compact_blob_by_name(string route)
    {
        (BlobId blob, _) = await GatewayCalls.StoreCompactAsync(fixture.Network, GatewayFixture.Bytes(3502 + route.Length, 56));
        Uri path = new(route.Replace("{id}", $"{blob}", StringComparison.Ordinal), UriKind.Relative);

        using HttpResponseMessage response = await fixture.Http.GetAsync(path, Test);

        Assert.InRange((int)response.StatusCode, 400, 499);
        Assert.Contains("is compact", await response.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
    }

    [Fact, Scenario]
    public async Task Reads_survive_three_faulty_nodes_and_fail_clearly_with_four()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 40, Seed = 35 });
        using WalrusClient verifying = network.CreateClient(network.CreateVerifyingOptions());
        byte[] bytes = GatewayFixture.Bytes(3503, 300_000);
        (BlobId blob, _) = await GatewayCalls.StoreCompactAsync(network, bytes);
        Uri range = new($"/v1/blobs/{blob}/byte-range?start=100000&length=9", UriKind.Relative);
        await network.Nodes[1].StopAsync();
        await network.Nodes[4].InjectAsync(new NodeFault(NodeFaultKind.Lie));
        await network.Nodes[8].InjectAsync(new NodeFault(NodeFaultKind.Lie));

        Assert.Equal(bytes[100_000..100_009], await network.Gateway.GetByteArrayAsync(range, Test));
        Assert.Equal(bytes, await network.Walrus.ReadAllBytesAsync(blob, Test));
        Assert.Equal(bytes, await verifying.ReadAllBytesAsync(blob, Test));
        PeerObservations seen = network.Services(0).GetRequiredService<PeerObservations>();
        int[] blamed = [.. Enumerable.Range(0, 10).Where(node => seen.Count($"node-{node}", NodeObservationKind.Wrong) > 0)];
        Assert.True(blamed is [4] or [8] or [4, 8]);

        foreach (int node in (int[])[4, 8, 9])
            await network.Nodes[node].StopAsync();
        using HttpResponseMessage lost = await network.Gateway.GetAsync(range, Test);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, lost.StatusCode);
        Assert.Contains("node-1, node-4, node-8, node-9", await lost.Content.ReadAsStringAsync(Test), StringComparison.Ordinal);
    }
}
