using Microsoft.AspNetCore.Hosting;
using Walrus.Hosting.Transport;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

/// <summary>A transport that can block all requests to one node, or reject the requests that match a predicate.</summary>
internal sealed class FreezingTransport : INodeTransport
{
    private readonly MemoryTransport _inner = new();

    public Func<HttpRequestMessage, Task<bool>> Refuses { get; set; } = static _ => Task.FromResult(false);

    public Uri? Frozen { get; set; }

    public TaskCompletionSource Thaw { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public HttpMessageHandler HandlerFor(Uri nodeUrl) => new Handler(this) { InnerHandler = _inner.HandlerFor(nodeUrl) };

    public void Configure(IWebHostBuilder web, HostedNode node) => _inner.Configure(web, node);

    public void Opened(HostedNode node, IServiceProvider application) => _inner.Opened(node, application);

    public void Closing(HostedNode node) => _inner.Closing(node);

    private sealed class Handler(FreezingTransport transport) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (await transport.Refuses(request))
                return WatchedConnector.Unwritable();
            if (transport.Frozen?.Authority == request.RequestUri!.Authority)
                await transport.Thaw.Task.WaitAsync(cancellationToken);
            return await base.SendAsync(request, cancellationToken);
        }
    }
}
