namespace Aspire.Hosting;

/// <summary>Calls the application's own resources, which no proxy can reach.</summary>
internal static class LocalHttp
{
    public static HttpClient Client { get; } = new(new SocketsHttpHandler { UseProxy = false });
}
