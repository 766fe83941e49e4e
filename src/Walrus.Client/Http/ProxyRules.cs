using System.Net;
using System.Net.Sockets;

namespace Walrus.Client.Http;

/// <summary>
/// Selects the proxy from <c>http_proxy</c>, <c>HTTPS_PROXY</c> or <c>ALL_PROXY</c>. The proxy is bypassed for loopback addresses, which it
/// could not reach, and for the hosts in <c>NO_PROXY</c>, which is interpreted as in <c>curl</c>. The runtime alone would send
/// the requests for <c>*</c> and for the subdomains of <c>example.com</c> through the proxy.
/// </summary>
internal sealed class ProxyRules(IWebProxy configured, string? exceptions) : IWebProxy
{
    private readonly string[] _exceptions = (exceptions ?? "").Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);

    public static ProxyRules OfProcess() =>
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
    public bool IsBypassed(Uri host) =>
        host.IsLoopback || _exceptions.Append("localhost").Any(name => Covers(name, host.IdnHost)) || configured.IsBypassed(host);

    private static bool Covers(string name, string host) => IPNetwork.TryParse(name, out IPNetwork network)
        ? IPAddress.TryParse(host, out IPAddress? address) && network.Contains(address)
        : name == "*" || $".{host}".EndsWith($".{name.TrimStart('.')}", StringComparison.OrdinalIgnoreCase);
}

/// <summary>Thrown when a request through a proxy fails. The server behind the proxy may still be healthy.</summary>
internal sealed class ProxiedRequestException(HttpRequestError error, string message, Exception cause, HttpStatusCode? status)
    : HttpRequestException(error, message, cause, status);

/// <summary>Adds the proxy's address to the errors of proxied requests, because the proxy may be at fault.</summary>
internal sealed class ProxyBlame : DelegatingHandler
{
    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Authority omits the proxy's user name and password.
        if (FindProxy(InnerHandler, request.RequestUri!)?.Authority is not { } proxy)
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        try
        {
            // A response inside an HTTPS tunnel never comes from the proxy.
            HttpResponseMessage answer = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            return request.RequestUri!.Scheme == Uri.UriSchemeHttp ? RefusePage(answer) : answer;
        }
        catch (HttpRequestException exception)
        {
            throw new ProxiedRequestException(exception.HttpRequestError, Describe(exception, proxy), exception, exception.StatusCode);
        }
        catch (SocketException exception)
        {
            throw new ProxiedRequestException(HttpRequestError.ConnectionError, Describe(exception, proxy), exception, status: null);
        }
    }

    private static Uri? FindProxy(HttpMessageHandler? handler, Uri url) => handler switch
    {
        DelegatingHandler outer => FindProxy(outer.InnerHandler, url),
        SocketsHttpHandler { UseProxy: true, Proxy: ProxyRules rules } => rules.GetProxy(url),
        _ => null,
    };

    /// <summary>Treats an HTML error response as a proxy failure, because our servers do not send HTML errors to API clients.</summary>
    private static HttpResponseMessage RefusePage(HttpResponseMessage answer)
    {
        if (answer.StatusCode < HttpStatusCode.BadRequest || answer.Content.Headers.ContentType?.MediaType != "text/html")
            return answer;
        using (answer)
        {
            string status = $"{(int)answer.StatusCode} {answer.ReasonPhrase}";
            throw new HttpRequestException(HttpRequestError.ProxyTunnelError, status, statusCode: answer.StatusCode);
        }
    }

    private static string Describe(Exception failure, string proxy) =>
        $"{failure.Message.TrimEnd('.')}, through the proxy {proxy}, which NO_PROXY can bypass";
}
