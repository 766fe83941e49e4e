namespace Aspire.Hosting;

/// <summary>An HTTP client for the application's own resources. It bypasses proxies, which could not reach them.</summary>
internal static class LocalHttp
{
    public static HttpClient Client { get; } = new(new SocketsHttpHandler { UseProxy = false });
}
