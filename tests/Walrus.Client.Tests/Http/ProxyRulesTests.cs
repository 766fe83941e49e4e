using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Walrus.Client.Http;

namespace Walrus.Client.Tests.Http;

public sealed class ProxyRulesTests
{
    private static readonly WebProxy Configured = new("http://user:secret@proxy.test:3128");

    [Theory]
    [InlineData("http://127.0.0.1:31415/", null, false)]
    [InlineData("http://localhost:31415/", null, false)]
    [InlineData("http://[::1]:31415/", null, false)]
    [InlineData("http://photos.s3.localhost:31417/", null, false)]
    [InlineData("http://10.1.2.3/", "10.0.0.0/8", false)]
    [InlineData("http://11.1.2.3/", "10.0.0.0/8", true)]
    [InlineData("https://walrus.example/", null, true)]
    [InlineData("https://walrus.example/", "other.test, walrus.example", false)]
    [InlineData("https://a.walrus.example/", "walrus.example", false)]
    [InlineData("https://a.walrus.example/", ".walrus.example", false)]
    [InlineData("https://mywalrus.example/", "walrus.example", true)]
    [InlineData("https://walrus.example/", "*", false)]
    public void Proxy_is_used_except_for_loopback_and_NO_PROXY_hosts(string url, string? exceptions, bool isUsed) =>
        Assert.Equal(isUsed, new ProxyRules(Configured, exceptions).GetProxy(new Uri(url)) is not null);

    [Fact]
    public async Task A_failure_names_the_proxy_without_its_password()
    {
        Assert.Equal(
            "Connection refused, through the proxy proxy.test:3128, which NO_PROXY can bypass",
            await FailAsync("https://walrus.example/", () => throw new HttpRequestException("Connection refused")));
        Assert.Equal(
            "Connection refused", await FailAsync("http://localhost/", () => throw new HttpRequestException("Connection refused")));
        Assert.Contains(
            "through the proxy", await FailAsync("https://walrus.example/", () => throw new SocketException((int)SocketError.NotConnected)),
            StringComparison.Ordinal);
        // This is the error page of a proxy that cannot reach the gateway.
        Assert.StartsWith("502 Bad Gateway, through the proxy ", await FailAsync("http://walrus.example/", static () =>
            new HttpResponseMessage(HttpStatusCode.BadGateway)
            {
                Content = new StringContent("<h1>", MediaTypeHeaderValue.Parse("text/html")),
            }),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://127.0.0.1:{0}/", true)]
    [InlineData("http://walrus.test/", false)]
    public async Task Refused_proxy_connection_is_not_attributed_to_the_server(string url, bool isRefused)
    {
        int closed = FreePorts.Take();
        ProxyRules down = new(new WebProxy($"http://127.0.0.1:{closed}"), exceptions: null);
        using HttpClient http = new(HttpHandlers.Create(sockets => sockets.Proxy = down));
        Uri server = new(url.Replace("{0}", $"{closed}", StringComparison.Ordinal));

        Assert.Equal(isRefused, ConnectionFailure.IsRefused(await Record.ExceptionAsync(() => http.GetAsync(server))));
    }

    private static async Task<string> FailAsync(string url, Func<HttpResponseMessage> answer)
    {
        using HttpClient http = new(new ProxyBlame { InnerHandler = new Answering(answer) });
        return (await Assert.ThrowsAnyAsync<HttpRequestException>(() => http.GetAsync(new Uri(url)))).Message;
    }

    private sealed class Answering(Func<HttpResponseMessage> answer)
        : DelegatingHandler(new SocketsHttpHandler { Proxy = new ProxyRules(Configured, null) })
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(answer());
    }
}
