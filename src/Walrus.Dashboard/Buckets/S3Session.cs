using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using Walrus.Client.Http;
using Walrus.Client.S3;

namespace Walrus.Dashboard.Buckets;

/// <summary>Stores values for a limited time, under random tokens that a browser uses to refer to them.</summary>
internal sealed class TokenTable<T>(TimeSpan lifetime) where T : class
{
    private readonly ConcurrentDictionary<string, (T Value, DateTimeOffset End)> _entries = new();

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public string Add(T value)
    {
        foreach (KeyValuePair<string, (T, DateTimeOffset End)> expired in _entries.Where(static entry => entry.Value.End < Now))
            Remove(expired.Key);
        string token = RandomNumberGenerator.GetHexString(64);
        _entries[token] = (value, Now + lifetime);
        return token;
    }

    public T? Find(string? token) =>
        token is not null && _entries.TryGetValue(token, out var entry) && entry.End >= Now ? entry.Value : null;

    public T? Remove(string token) => _entries.TryRemove(token, out var entry) && entry.End >= Now ? entry.Value : null;
}

/// <summary>Holds the S3 credentials of all signed-in viewers. They are stored only in this process's memory.</summary>
internal sealed class S3SignIns(DashboardOptions options) : IDisposable
{
    private readonly HttpMessageHandler _network = options.S3.CreateHandler();

    public TokenTable<S3Client> Clients { get; } = new(TimeSpan.FromHours(12));

    public S3Client CreateClient(string accessKey, string secretKey) =>
        new(_network, options.S3.Endpoint!, accessKey, secretKey, TimeProvider.System);

    /// <summary>
    /// Returns a client with the root key, or null if this process does not serve S3. Only the server's owner may use the client.
    /// </summary>
    public S3Client? CreateRootClient() =>
        options.S3.FindRootKey?.Invoke() is var (accessKey, secretKey) ? CreateClient(accessKey, secretKey) : null;

    /// <summary>
    /// Begins a session and returns its token, or returns null if this is not the root key of this process's S3. The secret must be as
    /// long as the dashboard's own token, because it opens the same pages.
    /// </summary>
    public string? SignInAsRoot(string accessKey, string secretKey)
    {
        const int MinSecretLength = 16;
        if (secretKey.Length < MinSecretLength)
            return null;

        bool isRoot = options.S3.FindRootKey?.Invoke() is var (rootAccess, rootSecret)
            && CryptographicOperations.FixedTimeEquals(Hash(accessKey, secretKey), Hash(rootAccess, rootSecret));
        return isRoot && options.S3.Endpoint is not null ? Clients.Add(CreateClient(accessKey, secretKey)) : null;

        static byte[] Hash(string access, string secret) => SHA256.HashData(Encoding.UTF8.GetBytes($"{access.Length} {access}{secret}"));
    }

    /// <summary>Returns whether S3 serves a URL without a signature.</summary>
    /// <exception cref="S3ClientException">S3 does not respond.</exception>
    public async Task<bool> IsPublicAsync(Uri url, CancellationToken cancellationToken)
    {
        using HttpClient http = new(_network, disposeHandler: false) { Timeout = S3Client.RequestTimeout };
        using HttpRequestMessage request = new(HttpMethod.Head, url);
        try
        {
            using HttpResponseMessage answer = await http.SendAsync(request, cancellationToken);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception ex) when (ConnectionFailure.IsBrokenOrTimedOut(ex, cancellationToken))
        {
            throw new S3ClientException(code: null, $"S3 did not say whether the file is public: {ex.Message}", ex);
        }
    }

    public void Dispose() => _network.Dispose();
}

/// <summary>
/// The S3 session of one tab. All tabs of a browser share its token through local storage. A cookie would be unsafe, because browsers share
/// cookies between the ports of a host, and S3 and the gateway serve user content on those ports.
/// </summary>
internal sealed class S3Session(DashboardOptions options, S3SignIns signIns, NavigationManager navigation, IJSRuntime script)
{
    // The name of the local storage entry for the session token. sign-in.js and dashboard.js also use this name.
    private const string Entry = "walrus-s3-session";

    private string? _token;

    public bool IsSignedIn => signIns.Clients.Find(_token) is not null;

    public S3Client Client => signIns.Clients.Find(_token) ?? throw new S3ClientException(code: null, "You have signed out.");

    /// <summary>The latest status that S3 returned for the key.</summary>
    public S3StatusBody Status { get; private set; } = null!;

    /// <summary>The reason why this viewer cannot sign in, if there is one.</summary>
    public string? Obstacle => options.S3.Endpoint is null ? options.S3.Absence
        : IsOwnOrigin(options.Gateway) || IsOwnOrigin(options.S3.PublicUrl)
            ? "Stored files are served from this dashboard's host and port, so a stored web page could read your key. "
                + "Give the dashboard a host or port of its own with --dashboard-url."
        : null;

    /// <summary>The dashboard's origin, as the browser sends it.</summary>
    public string Origin => new Uri(navigation.BaseUri).GetLeftPart(UriPartial.Authority);

    public async Task SignInAsync(string accessKey, string secretKey, CancellationToken cancellationToken)
    {
        S3Client client = signIns.CreateClient(accessKey, secretKey);
        Status = await client.GetStatusAsync(cancellationToken);
        _token = signIns.Clients.Add(client);
        await UseStorageAsync("setItem", Entry, _token);
    }

    /// <summary>Restores the session from another tab, or from this tab before a reload.</summary>
    public async Task ResumeAsync(CancellationToken cancellationToken)
    {
        string? token = IsSignedIn || Obstacle is not null ? null : await UseStorageAsync("getItem", Entry);
        if (signIns.Clients.Find(token) is { } client)
            (Status, _token) = (await client.GetStatusAsync(cancellationToken), token);
    }

    /// <summary>Signs out in all tabs.</summary>
    public async Task SignOutAsync()
    {
        signIns.Clients.Remove(_token ?? "");
        await UseStorageAsync("removeItem", Entry);
    }

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        string? token = _token;
        S3StatusBody status = await Client.GetStatusAsync(cancellationToken);
        if (token == _token)
            Status = status;
    }

    /// <summary>
    /// Returns a presigned link for this browser, or an empty string if the component renders just after the session has ended.
    /// </summary>
    public string Presign(HttpMethod method, string bucket, string key, TimeSpan lifetime, Dictionary<string, string> query) =>
        signIns.Clients.Find(_token)?.Presign(options.S3.ForBrowser(navigation.BaseUri)!, method, bucket, key, lifetime, query) ?? "";

    /// <summary>Returns a permanent, unsigned link for this browser, or null if S3 rejects anonymous requests for the object.</summary>
    public async Task<string?> FindPublicUrlAsync(string bucket, string key, string? version, CancellationToken cancellationToken)
    {
        bool isPublic = await signIns.IsPublicAsync(new Uri(UrlAt(options.S3.Endpoint!)), cancellationToken);
        return isPublic ? UrlAt(options.S3.ForBrowser(navigation.BaseUri)!) : null;

        string UrlAt(Uri origin) => Client.Presign(origin, HttpMethod.Get, bucket, key, TimeSpan.Zero).Split('?')[0]
            + (version is null ? "" : $"?versionId={Uri.EscapeDataString(version)}");
    }

    private async Task<string?> UseStorageAsync(string function, params object?[] arguments)
    {
        try
        {
            return await script.InvokeAsync<string?>($"localStorage.{function}", arguments);
        }
        catch (JSException)
        {
            // The browser blocks local storage, so the session lasts only as long as this page.
            return null;
        }
    }

    private bool IsOwnOrigin(Uri? url) => url?.GetLeftPart(UriPartial.Authority) == Origin;
}
