using System.Security.Cryptography;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Server.ProtectedBrowserStorage;
using Walrus.Client.S3;

namespace Walrus.Dashboard.Buckets;

/// <summary>
/// The S3 key of one browser tab. It survives a reload in the tab's session storage, sealed by this process. A cookie would not do: browsers
/// share cookies between the ports of a host, and S3 and the gateway serve their users' pages there.
/// </summary>
internal sealed class S3Session(DashboardOptions options, NavigationManager navigation, ProtectedSessionStorage storage) : IDisposable
{
    private const string Entry = "s3-key";

    private readonly SocketsHttpHandler _network = options.S3.CreateHandler();
    private (S3Client Client, S3StatusBody Status)? _user;

    public bool IsSignedIn => _user is not null;

    public S3Client Client => _user?.Client ?? throw new S3ClientException(code: null, "You have signed out.");

    public S3StatusBody Status => _user!.Value.Status;

    /// <summary>The reason why this viewer cannot sign in, if there is one.</summary>
    public string? Obstacle => options.S3.Endpoint is null ? options.S3.Absence
        : IsOwnOrigin(options.Gateway) || IsOwnOrigin(options.S3.PublicUrl)
            ? "Stored files are served from this dashboard's host and port, so a stored web page could read your key. Give the dashboard a host or port of its own with --dashboard-url."
        : null;

    public async Task SignInAsync(string accessKey, string secretKey, CancellationToken cancellationToken)
    {
        S3Client client = new(_network, options.S3.Endpoint!, accessKey, secretKey, TimeProvider.System);
        S3StatusBody status = await client.GetStatusAsync(cancellationToken);
        await storage.SetAsync(Entry, new[] { accessKey, secretKey });
        _user = (client, status);
    }

    /// <summary>Signs in with the key that this tab used before a reload.</summary>
    public async Task ResumeAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!IsSignedIn && Obstacle is null && (await storage.GetAsync<string[]>(Entry)).Value is [string accessKey, string secretKey])
                await SignInAsync(accessKey, secretKey, cancellationToken);
        }
        catch (CryptographicException)
        {
            // The server has restarted since it sealed the key.
            await SignOutAsync();
        }
    }

    public async Task SignOutAsync()
    {
        _user = null;
        await storage.DeleteAsync(Entry);
    }

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        S3Client client = Client;
        S3StatusBody status = await client.GetStatusAsync(cancellationToken);
        if (_user?.Client == client)
            _user = (client, status);
    }

    public string Presign(HttpMethod method, string bucket, string key, TimeSpan lifetime, Dictionary<string, string>? query = null) =>
        Client.Presign(options.S3.ForBrowser(navigation.BaseUri)!, method, bucket, key, lifetime, query);

    public void Dispose() => _network.Dispose();

    private bool IsOwnOrigin(Uri? url) => url?.GetLeftPart(UriPartial.Authority) == new Uri(navigation.BaseUri).GetLeftPart(UriPartial.Authority);
}
