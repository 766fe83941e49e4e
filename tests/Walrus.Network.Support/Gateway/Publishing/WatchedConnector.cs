using System.Net;
using Walrus.Client.Http;
using Walrus.Client.StorageNodes;

namespace Walrus.Network.Support.Gateway.Publishing;

/// <summary>
/// A connector that intercepts every request to the storage nodes. If the callback returns a response, it replaces the node's.
/// </summary>
internal sealed class WatchedConnector(IStorageNodeConnector inner, Func<HttpRequestMessage, Task<HttpResponseMessage?>> look)
    : IStorageNodeConnector
{
    public HttpMessageHandler HandlerFor(Uri nodeUrl) => new Watch(inner.HandlerFor(nodeUrl), look);

    /// <summary>Pretends to pin the key. The nodes of a test network listen without TLS.</summary>
    public HttpMessageHandler HandlerFor(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) =>
        HandlerFor(networkKey.IsEmpty ? nodeUrl : new Uri($"http://{nodeUrl.Host}"));

    /// <summary>Returns the response of a node whose disk is full.</summary>
    public static HttpResponseMessage Unwritable() => new(HttpStatusCode.ServiceUnavailable)
    {
        Content =
            new ByteArrayContent(StorageNodeReasons.Unwritable.ToJsonUtf8()) { Headers = { { "Content-Type", WalrusJson.MediaType } } },
    };

    private sealed class Watch(HttpMessageHandler inner, Func<HttpRequestMessage, Task<HttpResponseMessage?>> look)
        : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            await look(request).WaitAsync(cancellationToken) ?? await base.SendAsync(request, cancellationToken);
    }
}
