using System.Diagnostics;
using System.Runtime.CompilerServices;
using Walrus.Client.Collections;
using Walrus.Client.Files;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Core;
using Walrus.Ledger.Errors;
using Walrus.Sdk;

namespace Walrus;

/// <summary>Stores and reads blobs. The client is thread-safe, so an application can share one instance.</summary>
/// <example><code>
/// using WalrusClient walrus = new(new Uri("http://127.0.0.1:31415"));
/// WalrusBlob photo = await walrus.StoreFileAsync("photo.jpg", new() { ExpiresOn = DateTimeOffset.Now.AddDays(30) });
/// await walrus.ReadToFileAsync(photo.BlobId, "copy.jpg");
/// </code></example>
public sealed partial class WalrusClient : IDisposable
{
    /// <summary>The name of the client's <see cref="ActivitySource"/>, for tracing.</summary>
    public const string ActivitySourceName = "Walrus.Sdk";

    private static readonly ActivitySource Activities = new(ActivitySourceName);

    private readonly WalrusClientOptions _options;
    private readonly GatewayConnection _gateway;
    private readonly VerifiedNetwork? _verified;
    private readonly WalrusAccountClient? _account;
    private readonly bool _ownsHttp;

    /// <summary>Creates a client for the gateway at this address.</summary>
    public WalrusClient(Uri gateway, WalrusClientOptions? options = null)
        : this(CreateHttp(RequireGateway(gateway)), options) => _ownsHttp = true;

    /// <summary>
    /// Creates a client for the gateway at the base address of <paramref name="http"/>, whose timeout also limits uploads.
    /// The caller disposes the HTTP client.
    /// </summary>
    public WalrusClient(HttpClient http, WalrusClientOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(http);
        ArgumentNullException.ThrowIfNull(http.BaseAddress);
        _options = options = options is null ? new() : options with { };
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.MaxAttempts);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.RetryDelay, TimeSpan.Zero);
        if (options.Timeout != Timeout.InfiniteTimeSpan)
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.Timeout, TimeSpan.Zero);
        _gateway = new GatewayConnection(http, options);
        try
        {
            _verified = options.TrustedGenesis is { } file ? new VerifiedNetwork(_gateway, LedgerFiles.ReadGenesis(file)) : null;
        }
        catch (WrongFileException exception)
        {
            throw new ArgumentException($"TrustedGenesis {exception.Message}", nameof(options), exception);
        }
        catch (Exception ex) when (ex is ProtocolException or LedgerException)
        {
            throw new ArgumentException($"TrustedGenesis is not a valid genesis: {ex.Message}", nameof(options), ex);
        }

        _account = options.Account is { } account ? new WalrusAccountClient(_gateway, _verified, account) : null;
        ClientDependencies parts = new(this, _gateway, _verified, _account);
        Collections = new WalrusCollectionClient(parts);
        Sites = new WalrusSiteClient(parts);
    }

    /// <summary>
    /// The client for collections, which are folders published under one id. It publishes, reads, extends, funds and deletes them.
    /// </summary>
    public WalrusCollectionClient Collections { get; }

    /// <summary>The client for sites, which are stable addresses for collections.</summary>
    public WalrusSiteClient Sites { get; }

    /// <summary>Manages the blobs, stakes and votes of <see cref="WalrusClientOptions.Account"/>.</summary>
    /// <exception cref="InvalidOperationException">The options have no account.</exception>
    public WalrusAccountClient Account =>
        _account ?? throw new InvalidOperationException("This client has no account: set WalrusClientOptions.Account.");

    /// <summary>The height of the latest verified block, or zero without a trusted genesis. Older proofs are rejected.</summary>
    public ulong VerifiedHeight => _verified?.Height ?? 0;

    /// <summary>Streams the ledger's events from a position until cancelled. They are not verified.</summary>
    /// <exception cref="WalrusException">The gateway no longer has that position.</exception>
    public async IAsyncEnumerable<WalrusEvent> WatchAsync(
        ulong from = 0, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        IAsyncEnumerable<LedgerEventAnswer> events =
            new LedgerEventFeed(_gateway.Ledger, TimeProvider.System).FollowAsync(from, null, cancellationToken);
        await foreach (LedgerEventAnswer item in GatewayConnection.TranslateAsync(events).ConfigureAwait(false))
            yield return new WalrusEvent(item.Position, item.Kind, item.Fields);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _verified?.Dispose();
        if (_ownsHttp)
            _gateway.Http.Dispose();
    }

    internal static SocketsHttpHandler CreateSockets()
    {
        SocketsHttpHandler sockets = HttpHandlers.CreateSockets();
        sockets.ConnectTimeout = TimeSpan.FromSeconds(10);
        return sockets;
    }

    internal static Uri RequireGateway(Uri gateway)
    {
        ArgumentNullException.ThrowIfNull(gateway);
        return gateway is { IsAbsoluteUri: true, Scheme: "http" or "https", AbsolutePath: "/" }
            ? gateway
            : throw new ArgumentException("The address of a gateway starts with http:// or https:// and has no path.", nameof(gateway));
    }

    private static HttpClient CreateHttp(Uri gateway) =>
        new(new ProxyBlame { InnerHandler = CreateSockets() }) { BaseAddress = gateway, Timeout = Timeout.InfiniteTimeSpan };
}

/// <summary>The dependencies that the collection and site clients share with their <see cref="WalrusClient"/>.</summary>
internal sealed record ClientDependencies(
    WalrusClient Client, GatewayConnection Gateway, VerifiedNetwork? Verified, WalrusAccountClient? Account)
{
    /// <summary>The key with which the client publishes and opens private collections.</summary>
    public CollectionKey? CollectionKey => Gateway.Options.Encryption?.ForCollections;
}
