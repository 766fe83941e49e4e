using System.Text;
using Walrus.Client.Http;

namespace Walrus.Dashboard.Buckets;

/// <summary>The addresses of S3, for the dashboard and for browsers.</summary>
/// <param name="PublicUrl">The value of <c>--s3-url</c>.</param>
/// <param name="Obstacle">The reason why this process has no S3 although its roles include it.</param>
internal sealed record S3Location(Uri? PublicUrl = null, string? Obstacle = null)
{
    /// <summary>Finds this process's S3 endpoint, which starts after the dashboard. Null if the process does not serve S3.</summary>
    public Func<Uri?>? FindLocal { get; init; }

    /// <summary>Configures a handler to accept the certificate of this process's S3 endpoint. Null if TLS is off.</summary>
    public Action<SocketsHttpHandler>? TrustLocal { get; init; }

    /// <summary>Returns this process's S3 root key. The overview page uses the key to list the buckets for the server's owner.</summary>
    public Func<(string AccessKey, string SecretKey)>? FindRootKey { get; init; }

    /// <summary>Whether this process's S3 makes new buckets balanced by default.</summary>
    public bool PrefersBalanced { get; init; }

    /// <summary>Whether this process serves S3, or knows a server that does.</summary>
    public bool IsServed => FindLocal is not null || PublicUrl is not null;

    public Uri? Endpoint => FindLocal is null ? PublicUrl : FindLocal();

    /// <summary>The reason why no S3 endpoint is available.</summary>
    public string Absence => FindLocal is not null ? "S3 is starting. This page resumes automatically."
        : Obstacle is not null ? $"S3 is off: {Obstacle.TrimEnd('.')}."
        : "This process does not serve S3. Add s3 to its --roles, or name the server that does with --s3-url.";

    /// <summary>A handler for the dashboard's own calls to the endpoint.</summary>
    public HttpMessageHandler CreateHandler() => HttpHandlers.Create(sockets =>
    {
        sockets.AllowAutoRedirect = sockets.UseCookies = false;
        // Headers can contain non-ASCII metadata and user names.
        sockets.RequestHeaderEncodingSelector = sockets.ResponseHeaderEncodingSelector = static (_, _) => Encoding.UTF8;
        if (FindLocal is null)
            return;
        sockets.UseProxy = false;
        TrustLocal?.Invoke(sockets);
    });

    /// <summary>The address for a browser that reached the dashboard at <paramref name="dashboard"/>.</summary>
    public Uri? ForBrowser(string dashboard) => PublicUrl
        ?? (Endpoint is { } local && Uri.TryCreate(dashboard, UriKind.Absolute, out Uri? page)
            ? new UriBuilder(local) { Host = page.Host }.Uri
            : null);

    /// <summary>
    /// Returns S3's origin for a content security policy. While S3 is starting, its port is unknown, so any port is allowed.
    /// </summary>
    public string? PolicySource(string dashboard) => ForBrowser(dashboard)?.GetLeftPart(UriPartial.Authority)
        ?? (FindLocal is not null && Uri.TryCreate(dashboard, UriKind.Absolute, out Uri? page) ? $"{page.Scheme}://{page.Host}:*" : null);
}
