using System.Net;
using Walrus.Network.Support.Gateway;
using Walrus.Support.Servers;

namespace Walrus.Network.Tests.Gateway.Development;

/// <summary>Tests the development controls behind nginx, which makes requests from remote clients appear to be local.</summary>
[Collection(GatewayCollection.Name)]
[Needs(Tool.Nginx)]
public sealed class ProxyTests(GatewayFixture fixture)
{
    [Theory]
    [InlineData("")]
    [InlineData("proxy_set_header X-Real-IP $remote_addr;")]
    [InlineData("proxy_http_version 1.1;")]
    [InlineData("proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;")]
    public async Task Proxied_clients_can_store_but_cannot_reach_the_development_controls(string more)
    {
        await using NginxServer nginx = await NginxServer.StartAsync(fixture.Http.BaseAddress!, more);
        using HttpClient stranger = new() { BaseAddress = nginx.Url };
        using HttpResponseMessage stored = await stranger.PutAsync(
            new Uri("/v1/blobs", UriKind.Relative), new ByteArrayContent(GatewayFixture.Bytes(seed: more.Length, length: 100)));
        Assert.Equal(HttpStatusCode.OK, stored.StatusCode);

        // A proxy whose requests look like those of a local tool can be detected only by the user that it runs as.
        bool isKnown = NginxServer.IsAnotherUser || !more.Contains("1.1", StringComparison.Ordinal);
        using HttpResponseMessage nodes = await stranger.GetAsync(new Uri("/dev/v1/nodes", UriKind.Relative));
        Assert.Equal(isKnown ? HttpStatusCode.Forbidden : HttpStatusCode.OK, nodes.StatusCode);
        using HttpResponseMessage own = await fixture.Http.GetAsync(new Uri("/dev/v1/nodes", UriKind.Relative));
        Assert.Equal(HttpStatusCode.OK, own.StatusCode);
    }
}
