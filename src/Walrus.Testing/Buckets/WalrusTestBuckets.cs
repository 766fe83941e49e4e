using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Gateway;
using Walrus.Hosting.Parts;
using Walrus.Hosting.S3;
using Walrus.Ledger.Founding;
using Walrus.S3;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.S3.Notifications;

namespace Walrus.Testing;

/// <summary>The S3 interface of a test network. An SDK that accepts an HTTP handler can reach it without a port.</summary>
/// <remarks>The package Walrus.Testing.S3 adds <c>CreateClient()</c>, which returns a client of the AWS SDK.</remarks>
public sealed partial class WalrusTestBuckets
{
    private readonly WalrusNetwork _network;
    private readonly S3Interceptor _interceptor;
    private readonly Lazy<Task<WebApplication>> _memory;
    private readonly ConcurrentQueue<S3Host> _listeners = new();
    private readonly ConcurrentQueue<WalrusBucketWatcher> _watchers = new();

    // A silo reads this collection when it starts, so that webhooks survive its restart.
    private readonly ConcurrentQueue<Webhook> _webhooks;
    private int _addedWebhooks;

    internal WalrusTestBuckets(WalrusNetwork network, WalrusNetworkOptions options, string folder)
    {
        (_network, _memory) = (network, new(() => Task.Run(StartInMemoryAsync)));
        _webhooks = new(options.S3Settings.Webhooks);
        Parts = new S3Parts(new S3Setup
        {
            Settings = options.S3Settings with { Webhooks = _webhooks },
            Gateway = new GatewaySettings { EncodeMemory = options.EncodeMemory },
            Key = new MasterKey(network.Keys.Buckets()),
            Folder = Path.Combine(folder, "s3"),
            PostgresConnection = options.S3Connection,
            SpoolFolder = Path.Combine(folder, "spool"),
            Sponsor = network.Keys.Account(NetworkFounder.DevelopmentAccount),
        });
        Links = options.LinksFollowClock ? new LinkAges(network) : null;
        _interceptor = new S3Interceptor(network, Parts.Setup, Links);
    }

    /// <summary>The id of the root key.</summary>
    public string AccessKey => Parts.Setup.RootKey.AccessKey;

    /// <summary>The secret of the root key.</summary>
    public string SecretKey => Parts.Setup.RootKey.SecretKey;

    /// <summary>
    /// The service URL to use with <see cref="CreateHandler"/>. For a real port, see <see cref="WalrusNetwork.ListenAsync()"/>.
    /// </summary>
    public string Url { get; } = "http://localhost";

    /// <summary>The last 100,000 requests of all clients, in the order of their arrival. Each retry is a request.</summary>
    public IReadOnlyList<S3TestRequest> Requests => _interceptor.ListRequests();

    internal S3Parts Parts { get; }

    /// <summary>Null unless presigned links expire by the network's clock.</summary>
    internal LinkAges? Links { get; }

    /// <summary>The newest listener on a port, or null if there is none.</summary>
    internal S3Host? Listener => _listeners.LastOrDefault();

    /// <summary>Creates a handler that passes requests to S3 in memory. Any number of clients may share and dispose it.</summary>
    public HttpMessageHandler CreateHandler() => new MemoryConnection(_memory, isOwn: false);

    /// <summary>Makes the next matching requests of any client fail. If several faults match a request, the oldest applies.</summary>
    /// <param name="fault">The way in which they fail.</param>
    /// <param name="operation">A name from the S3 API, such as <c>PutObject</c>, or null for all operations.</param>
    /// <param name="bucket">The bucket, or null for all buckets.</param>
    /// <param name="key">The object's whole key, or null for all keys.</param>
    /// <param name="count">The number of requests. SDKs retry, so pass <see cref="int.MaxValue"/> to make a call fail.</param>
    /// <returns>An object that ends the fault early when it is disposed. Disposing it is optional.</returns>
    /// <exception cref="ArgumentException">There is no such operation.</exception>
    /// <example><code>network.S3.Inject(S3Fault.Error("SlowDown"), "PutObject", count: 2);</code></example>
    public IDisposable Inject(S3Fault fault, string? operation = null, string? bucket = null, string? key = null, int count = 1)
    {
        ArgumentNullException.ThrowIfNull(fault);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        if (operation is not null && !S3OperationNames.All.Contains(operation))
        {
            throw new ArgumentException(
                $"S3 has no operation '{operation}'. The common ones are {string.Join(", ", S3OperationNames.Common)}.", nameof(operation));
        }

        _network.Record($"S3 {fault} for {operation ?? "any operation"}");
        return _interceptor.Inject(fault, operation, bucket, key, count);
    }

    /// <summary>
    /// Stores the files below a folder in a bucket, with content types from their extensions. It creates the bucket if it is missing, and
    /// never replaces an object. Names that begin with a dot are left out, except for <c>.well-known</c>.
    /// </summary>
    /// <exception cref="IOException">The folder or a file cannot be read, or S3 refuses a file.</exception>
    public async Task AddFilesAsync(string bucket, string folder, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(bucket);
        ArgumentException.ThrowIfNullOrEmpty(folder);
        if (await Service<CatalogDatabase>().QueryAsync(db => db.FindBucketAsync(bucket)) is null)
            await CreateBucketAsync(bucket, cancellationToken: cancellationToken);
        using HttpClient http = new(CreateOwnHandler()) { Timeout = Timeout.InfiniteTimeSpan };
        S3Signer root = new(new Uri(Url), AccessKey, SecretKey, TimeProvider.System);
        await new FolderUpload(http, root, bucket).RunAsync(folder, cancellationToken);
    }

    /// <summary>Creates a bucket owned by the root key if it does not exist, and applies these settings to it.</summary>
    /// <param name="name">The bucket's name.</param>
    /// <param name="publicReads">Whether anyone may read the bucket's objects. This does not allow listing them.</param>
    /// <param name="versioning">Whether overwritten and deleted objects are kept as versions.</param>
    /// <param name="corsOrigins">The origins that may call the bucket from a browser, such as <c>https://app.example</c>.</param>
    /// <exception cref="ArgumentException">The name or an origin is invalid.</exception>
    public Task CreateBucketAsync(
        string name, bool publicReads = false, bool versioning = false, IEnumerable<string>? corsOrigins = null,
        CancellationToken cancellationToken = default) =>
        DeclareAsync(name, publicReads, versioning, corsOrigins, encoding: null, cancellationToken);

    /// <summary>Creates a bucket that stores compact blobs. An existing bucket is converted as the network's clock advances.</summary>
    /// <inheritdoc cref="CreateBucketAsync"/>
    public Task CreateCompactBucketAsync(
        string name, bool publicReads = false, bool versioning = false, IEnumerable<string>? corsOrigins = null,
        CancellationToken cancellationToken = default) =>
        DeclareAsync(name, publicReads, versioning, corsOrigins, BucketEncoding.Compact, cancellationToken);

    /// <summary>Creates a bucket that stores balanced blobs. An existing bucket is converted as the network's clock advances.</summary>
    /// <inheritdoc cref="CreateBucketAsync"/>
    public Task CreateBalancedBucketAsync(
        string name, bool publicReads = false, bool versioning = false, IEnumerable<string>? corsOrigins = null,
        CancellationToken cancellationToken = default) =>
        DeclareAsync(name, publicReads, versioning, corsOrigins, BucketEncoding.Balanced, cancellationToken);

    /// <summary>
    /// Makes a bucket keep overwritten and deleted objects for a period, as <c>walrus s3 bucket set --undo</c> does. Until then, only the
    /// root key can destroy them.
    /// </summary>
    /// <param name="period">
    /// From one second to ten years, or zero to turn undo off. It passes by the network's clock with
    /// <see cref="WalrusNetworkOptions.LikeProduction"/>, and else by the machine's.
    /// </param>
    /// <exception cref="ArgumentException">The bucket does not exist, or the period is out of range.</exception>
    public async Task SetUndoAsync(string bucket, TimeSpan period, CancellationToken cancellationToken = default)
    {
        if (period != TimeSpan.Zero && !UndoPeriod.IsValid(period))
            throw new ArgumentOutOfRangeException(nameof(period), period, "Expected a period from one second to ten years, or zero.");

        await GetBucketAsync(bucket);
        using HttpMessageHandler handler = CreateOwnHandler();
        S3Client root = new(handler, new Uri(Url), AccessKey, SecretKey, TimeProvider.System);
        await root.SetUndoAsync(bucket, period, cancellationToken);
    }

    /// <summary>Creates an access key that belongs to the same user as the root key, as <c>walrus s3 key create</c> does.</summary>
    /// <param name="buckets">The buckets whose objects the key may use, or null for all buckets.</param>
    /// <param name="readOnly">Whether the key may only list and read.</param>
    /// <param name="policy">The JSON text of a policy that limits the key further.</param>
    /// <param name="name">A label for the key.</param>
    /// <param name="credentials">The key's id and secret, or null to generate them.</param>
    /// <param name="expires">
    /// When the key expires, by the network's clock with <see cref="WalrusNetworkOptions.LikeProduction"/>, and else by the machine's.
    /// </param>
    /// <exception cref="ArgumentException">A property is invalid, or another key has the same id.</exception>
    public async Task<WalrusTestKey> CreateKeyAsync(
        IEnumerable<string>? buckets = null, bool readOnly = false, string? policy = null, string? name = null,
        WalrusTestKey? credentials = null, DateTimeOffset? expires = null, CancellationToken cancellationToken = default)
    {
        using HttpMessageHandler handler = CreateOwnHandler();
        S3Client root = new(handler, new Uri(Url), AccessKey, SecretKey, TimeProvider.System);
        S3KeyOrder order = new(
            name, credentials?.AccessKey, credentials?.SecretKey, User: null, buckets?.ToArray(), readOnly, policy, expires);
        try
        {
            S3KeyBody key = await root.CreateKeyAsync(order, cancellationToken);
            return new WalrusTestKey(key.AccessKey, key.SecretKey!);
        }
        catch (S3ClientException ex)
            when (ex.Code is "InvalidArgument" or "InvalidBucketName" or "MalformedPolicy" or "EntityAlreadyExists")
        {
            throw new ArgumentException(ex.Message, ex);
        }
    }

    /// <summary>Starts to watch a bucket. The watcher receives every change that is made after this call has completed.</summary>
    /// <param name="prefix">The start of the keys to watch.</param>
    /// <param name="suffix">The end of the keys to watch.</param>
    /// <exception cref="ArgumentException">The bucket does not exist.</exception>
    public async Task<WalrusBucketWatcher> WatchAsync(
        string bucket, string prefix = "", string suffix = "", CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(suffix);
        EventFilter filter = EventFilter.All with { Prefix = prefix, Suffix = suffix };
        Subscription subscription = new(Service<AccessKeys>().Root, await GetBucketAsync(bucket), filter);
        WalrusBucketWatcher watcher = new(await Service<EventFeed>().ListenAsync(subscription, cancellationToken));
        _watchers.Enqueue(watcher);
        return watcher;
    }

    /// <summary>Makes a bucket post all its events to a URL, as a server does for a webhook of <c>--s3-webhooks</c>.</summary>
    /// <param name="token">The bearer token, or null to send none.</param>
    /// <exception cref="ArgumentException">The bucket does not exist, or the URL is not an absolute HTTP URL.</exception>
    public async Task AddWebhookAsync(string bucket, Uri url, string? token = null, CancellationToken cancellationToken = default)
    {
        if (url is not { IsAbsoluteUri: true, Scheme: "http" or "https" })
            throw new ArgumentException($"Invalid URL '{url}': expected one such as http://127.0.0.1:5000/events.", nameof(url));

        Bucket found = await GetBucketAsync(bucket);
        string name = $"webhook-{Interlocked.Increment(ref _addedWebhooks)}";
        NotificationRule rule = new(name, NotificationRule.ArnOf(name), name, EventFilter.All);
        Webhook webhook = new(name, url, token);
        Service<WebhookClient>().Add(webhook);
        _webhooks.Enqueue(webhook);
        await Service<CatalogDatabase>().WriteAsync(AddRuleAsync, cancellationToken);

        async Task AddRuleAsync(SqlSession db)
        {
            Bucket now = await db.RequireBucketAsync(found);
            await db.SaveSettingsAsync(now, now.Settings with { Notifications = [.. now.Settings.Notifications ?? [], rule] });
        }
    }

    private MemoryConnection CreateOwnHandler() => new(_memory, isOwn: true);

    private T Service<T>() where T : notnull => _network.Services(0).GetRequiredService<T>();

    private async Task<Bucket> GetBucketAsync(string bucket)
    {
        ArgumentNullException.ThrowIfNull(bucket);
        return await Service<CatalogDatabase>().QueryAsync(db => db.FindBucketAsync(bucket))
            ?? throw new ArgumentException($"The bucket '{bucket}' does not exist.", nameof(bucket));
    }

    private async Task DeclareAsync(
        string name, bool publicReads, bool versioning, IEnumerable<string>? corsOrigins, BucketEncoding? encoding,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!Bucket.IsValidName(name))
        {
            throw new ArgumentException(
                $"Invalid bucket name '{name}'. Use 3 to 63 lower-case letters, digits, hyphens and dots.", nameof(name));
        }

        string[] origins = [.. (corsOrigins ?? []).Select(text => DeclaredBucket.TryParseOrigin(text)
            ?? throw new ArgumentException($"Invalid origin '{text}': expected one such as https://app.example.", nameof(corsOrigins)))];
        DeclaredBuckets buckets = ActivatorUtilities.CreateInstance<DeclaredBuckets>(_network.Services(0));
        await buckets.ApplyAsync(new DeclaredBucket(name, publicReads, versioning, origins) { Encoding = encoding }, cancellationToken);
    }

    internal async Task<Uri> ListenAsync()
    {
        S3Host host = new(_network.Services(0), Parts with { Endpoint = new IPEndPoint(IPAddress.Loopback, 0) })
        {
            Interceptor = _interceptor.HandleAsync,
        };
        _listeners.Enqueue(host);
        await host.StartAsync(CancellationToken.None);
        return host.Url!;
    }

    internal async Task CloseAsync()
    {
        _interceptor.Close();
        while (_watchers.TryDequeue(out WalrusBucketWatcher? watcher))
            await watcher.DisposeAsync();
        while (_listeners.TryDequeue(out S3Host? listener))
            await listener.DisposeAsync();
        if (_memory.IsValueCreated)
            await (await _memory.Value).DisposeAsync();
    }

    private async Task<WebApplication> StartInMemoryAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        WebApplication application = builder.Build();
        application.Run(http =>
        {
            RequestDelegate s3 = S3Host.CreateHandler(_network.Services(0));
            return http.Items.ContainsKey(MemoryConnection.OwnRequest) ? s3(http) : _interceptor.HandleAsync(http, s3);
        });
        await application.StartAsync();
        return application;
    }
}
