using System.Net.Sockets;
using System.Text;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;
using Walrus.Node.Http;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests that malicious requests are rejected cleanly, without leaking memory or storing slivers.</summary>
[Collection(NodeCollection.Name)]
public sealed class HostileRequestTests(NodeFixture fixture)
{
    private string Blob => $"/v1/blobs/{fixture.Old.Id}";

    [Theory]
    [InlineData("/v1/blobs/..%2F..%2Fetc%2Fpasswd/metadata", 400)]
    [InlineData("/v1/blobs/%00/status", 400)]
    [InlineData("/v1/blobs/%F0%9F%90%98/status", 400)]
    [InlineData("{0}%2Fmetadata", 404)]
    [InlineData("{0}/slivers/0/primary/..%2Fstatus", 404)]
    [InlineData("{0}/slivers/%30%30/primary%00", 400)]
    [InlineData("{0}/status?id=%00&%00=1", 200)]
    public async Task Path_traversal_and_unusual_escapes_are_handled_safely(string path, int code)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        Assert.Equal(code, (await api.GetAsync(path.Replace("{0}", Blob, StringComparison.Ordinal))).Code);
    }

    [Theory]
    [InlineData("recoverySymbols", "id=1-2", 1_000, 400)]
    [InlineData("recoverySymbols", "id=1-2", 10_000, 414)]
    [InlineData("decodingSymbols?targetType=primary&", "targetSlivers=9", 400, 400)]
    [InlineData("decodingSymbols?targetType=primary&", "targetSlivers=9", 10_000, 414)]
    public async Task Overlong_query_lists_are_rejected(string route, string item, int count, int code)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        string list = string.Join('&', Enumerable.Repeat(item, count));
        Assert.Equal(code, (await api.GetAsync($"{Blob}/{route}{(route.Contains('?', StringComparison.Ordinal) ? "" : "?")}{list}")).Code);
    }

    [Fact]
    public async Task An_aborted_upload_stores_nothing_and_releases_its_memory()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        string path = NodeApi.Sliver(blob.Id, pair, Axis.Primary);
        byte[] sliver = blob.SliverBytes(pair, Axis.Primary);
        // The budget fits only one body, so the next request must wait until the aborted one releases its memory.
        await using ServedNode node = await ServedNode.StartAsync(
            fixture.NodeOf(fixture.Member),
            new StorageNodeApiOptions { BodyMemory = sliver.Length, BodyMemoryWait = TimeSpan.FromMinutes(1) });
        for (int i = 0; i < 3; i++)
            await BreakOffAsync(
                node.Address, $"PUT {path} HTTP/1.1\r\nHost: node\r\nContent-Length: {sliver.Length}\r\n\r\n",
                sliver[..(sliver.Length / 2)]);
        Assert.Equal("\"nonexistent\"", (await node.Api.GetAsync($"{path}/status")).Data);
        Assert.Equal(201, (await node.Api.PutAsync(path, sliver)).Code);
        Assert.Empty(node.Log);
    }

    [Theory]
    [InlineData("PUT {0}/metadata HTTP/1.1\r\nHost: node\r\nContent-Length: -1\r\n\r\n")]
    [InlineData("PUT {0}/metadata HTTP/1.1\r\nHost: node\r\nContent-Length: 5\r\nContent-Length: 6\r\n\r\nhello")]
    [InlineData("PUT {0}/metadata HTTP/1.1\r\nHost: node\r\nTransfer-Encoding: chunked\r\n\r\nmany\r\n")]
    [InlineData("GET {0}/metadata HTTP/1.1\r\nHost: node\r\nBad Header: 1\r\n\r\n")]
    [InlineData("GET {0}/metadata HTTP/1.1\r\n\r\n")]
    public async Task Malformed_HTTP_requests_return_400(string request)
    {
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        using TcpClient client = new();
        await client.ConnectAsync(node.Address.Host, node.Address.Port, TestContext.Current.CancellationToken);
        using StreamReader answer = new(client.GetStream(), Encoding.ASCII);
        await client.GetStream().WriteAsync(
            Encoding.ASCII.GetBytes(request.Replace("{0}", Blob, StringComparison.Ordinal)), TestContext.Current.CancellationToken);
        Assert.Equal("HTTP/1.1 400 Bad Request", await answer.ReadLineAsync(TestContext.Current.CancellationToken));
        Assert.Empty(node.Log);
    }

    private static async Task BreakOffAsync(Uri node, string head, byte[] body)
    {
        using TcpClient client = new();
        await client.ConnectAsync(node.Host, node.Port, TestContext.Current.CancellationToken);
        await client.GetStream().WriteAsync((byte[])[.. Encoding.ASCII.GetBytes(head), .. body], TestContext.Current.CancellationToken);
    }
}
