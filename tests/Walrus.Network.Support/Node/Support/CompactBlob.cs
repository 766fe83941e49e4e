using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Slivers;

namespace Walrus.Network.Support.Node.Support;

/// <summary>A compact or balanced blob that a test has stored through a gateway.</summary>
internal sealed record CompactBlob(BlobId Id, byte[] Content)
{
    public Uri Path => new($"/v1/blobs/{Id}", UriKind.Relative);

    public static async Task<CompactBlob> StoreAsync(HttpClient gateway, int length, string encoding = "compact")
    {
        byte[] bytes = new byte[length];
        new Random(length).NextBytes(bytes);
        using ByteArrayContent content = new(bytes);
        Uri route = new($"/v1/blobs?epochs=10&encoding_type={encoding}", UriKind.Relative);
        using HttpResponseMessage response = await gateway.PutAsync(route, content);
        string body = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, body);
        using JsonDocument json = JsonDocument.Parse(body);
        string id = json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!;
        return new CompactBlob(BlobId.Parse(id), bytes);
    }

    /// <summary>Damages all data of the first node, and waits until a scrub has found the damage and the blob is healed.</summary>
    public async Task AssertScrubHealsAsync(IServiceProvider server)
    {
        LocalNode node = server.GetRequiredService<LocalNodes>().All[0];
        int columns = node.Store.ListSlivers(Id).Count;
        int damaged = await ((IBitRot)node.Store).RotAsync(rate: 1, seed: 1);
        Assert.InRange(columns, 1, damaged);
        server.GetRequiredService<NodeScrubs>().Of(node).Request();
        await Until("the scrub has found the damage", () => node.Store.GetStatistics().DamagedRecords >= damaged);
        await Until("the node has healed", () => node.Store.ListSlivers(Id).Count == columns);
    }

    /// <summary>Reads the middle third of the blob, and then all of it.</summary>
    public async Task AssertReadsAsync(HttpClient gateway)
    {
        (int first, int last) = (Content.Length / 3, 2 * Content.Length / 3);
        using HttpRequestMessage request = new(HttpMethod.Get, Path) { Headers = { Range = new(first, last) } };
        using HttpResponseMessage range = await gateway.SendAsync(request);
        Assert.Equal(Content[first..(last + 1)], await range.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync());
        Assert.Equal(Content, await gateway.GetByteArrayAsync(Path));
    }
}
