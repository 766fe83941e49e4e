using System.Net;
using System.Net.Sockets;

namespace Walrus.Cli.Network;

/// <summary>
/// The proxy that <c>http_proxy</c>, <c>HTTPS_PROXY</c> or <c>ALL_PROXY</c> names. It is left out for gateways on this machine, which it
/// could not reach, and for what <c>NO_PROXY</c> lists, as <c>curl</c> reads it.
/// </summary>
internal sealed class GatewayProxy(IWebProxy configured, string? exceptions) : IWebProxy
{
    private readonly string[] _exceptions = (exceptions ?? "").Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>That of this process.</summary>
    public static GatewayProxy OfProcess() =>
        new(HttpClient.DefaultProxy, Environment.GetEnvironmentVariable("no_proxy") ?? Environment.GetEnvironmentVariable("NO_PROXY"));

    /// <inheritdoc/>
    public ICredentials? Credentials
    {
        get => configured.Credentials;
        set => configured.Credentials = value;
    }

    /// <inheritdoc/>
    public Uri? GetProxy(Uri destination) => IsBypassed(destination) ? null : configured.GetProxy(destination);

    /// <inheritdoc/>
    public bool IsBypassed(Uri host) => host.IsLoopback || _exceptions.Any(name => Covers(name, host.Host)) || configured.IsBypassed(host);

    private static bool Covers(string name, string host) =>
        name == "*" || $".{host}".EndsWith($".{name.TrimStart('.')}", StringComparison.OrdinalIgnoreCase);
}

/// <summary>Names the proxy where a request fails that went through one: the fault may be its own.</summary>
internal sealed class ProxyBlame(HttpMessageHandler inner, IWebProxy proxies) : DelegatingHandler(inner)
{
    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Without its user and password.
        if (proxies.GetProxy(request.RequestUri!)?.Authority is not { } proxy)
            return await base.SendAsync(request, cancellationToken);
        string way = $"through the proxy {proxy}, which NO_PROXY can leave out";
        try
        {
            HttpResponseMessage answer = await base.SendAsync(request, cancellationToken);
            // Gateways explain themselves in JSON or plain text.
            if (answer.IsSuccessStatusCode || answer.Content.Headers.ContentType?.MediaType != "text/html")
                return answer;
            using (answer)
                throw new HttpRequestException(
                    HttpRequestError.ProxyTunnelError, $"{(int)answer.StatusCode} {answer.ReasonPhrase}", statusCode: answer.StatusCode);
        }
        catch (HttpRequestException failure)
        {
            throw new HttpRequestException(failure.HttpRequestError, $"{failure.Message.TrimEnd('.')}, {way}", failure, failure.StatusCode);
        }
        catch (SocketException reset)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, $"{reset.Message.TrimEnd('.')}, {way}", reset);
        }
    }
}
