using Walrus.Core.Buffers;
using Walrus.Gateway.Authentication;

namespace Walrus.Gateway;

/// <summary>
/// The operator's settings for a gateway. They are passed as one object from the command line to the code that uses them.
/// </summary>
internal sealed record GatewaySettings
{
    /// <summary>The maximum body size of <c>PUT /v1/blobs</c> in bytes, or null to use the network's blob size limit.</summary>
    public long? MaxBodySize { get; init; }

    /// <summary>The maximum number of bytes that all uploads together may use for expanded slivers.</summary>
    public long EncodeMemory { get => ConfiguredEncodeMemory ?? MemoryPlan.Current.EncodeBytes; init => ConfiguredEncodeMemory = value; }

    /// <summary>The operator's choice of <see cref="EncodeMemory"/>, or null for a share of the process's memory.</summary>
    internal long? ConfiguredEncodeMemory { get; init; }

    /// <summary>Limits on concurrent work.</summary>
    public GatewayLimits Limits { get; init; } = new();

    /// <summary>Settings of the aggregator.</summary>
    public ReadingOptions Reading { get; init; } = new();

    /// <summary>The options for upload tokens, or null if uploads do not require a token.</summary>
    public TokenOptions? Tokens { get; init; }

    /// <summary>
    /// Whether the gateway destroys its own blob object once the blob is certified. Nodes still keep the blob until it expires.
    /// </summary>
    public bool BurnsAfterStore { get; init; }

    /// <summary>Whether a gateway without a key for tokens pays for everybody.</summary>
    internal bool IsOpen { get; init; } = true;

    /// <summary>Whether the gateway pays only for the server's owner. Without a key, anyone can make a token.</summary>
    internal bool PaysOnlyForOwner => !IsOpen && Tokens?.Key is null;

    /// <summary>The proxies in front of the gateway, S3 and the dashboard.</summary>
    internal Http.TrustedProxies Proxies { get; init; } = Http.TrustedProxies.None;

    /// <summary>The host names of collections and sites.</summary>
    internal Websites.SiteHosts Sites { get; init; } = Websites.SiteHosts.Default;
}

/// <summary>Limits on a gateway's concurrent work.</summary>
internal sealed record GatewayLimits
{
    /// <summary>
    /// The maximum number of uploads that are being received, queued or stored. Further uploads get a 429 before they send their body.
    /// </summary>
    public int Uploads { get; init; } = 1000;

    /// <summary>
    /// The maximum number of received uploads that are encoded and sent to the nodes concurrently. The rest are queued in order.
    /// </summary>
    public int Stores { get; init; } = 8;

    /// <summary>The maximum number of bytes of uploads that may be spooled to disk.</summary>
    public long SpoolBytes { get; init; } = 64L << 30;

    /// <summary>How long an upload may pause before it is abandoned.</summary>
    public TimeSpan UploadSilence { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long a small file waits for other files to share a quilt with, if its client requested batching.</summary>
    public TimeSpan BatchWait { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The maximum number of open connections, including idle ones. Further connections are closed immediately.</summary>
    public int Connections { get; init; } = 10_000;

    /// <summary>The <c>Retry-After</c> value of 429 and 503 responses.</summary>
    public TimeSpan RetryAfter { get; init; } = TimeSpan.FromSeconds(5);
}

/// <summary>Settings of the aggregator: which blobs it serves, and with which headers.</summary>
internal sealed record ReadingOptions
{
    private readonly long? _quiltMemory;

    /// <summary>The names of the attributes and tags that are returned as response headers.</summary>
    public IReadOnlyList<string> AllowedHeaders { get; init; } =
        ["content-type", "authorization", "content-disposition", "content-encoding", "content-language", "content-location", "link"];

    /// <summary>Whether all tags of quilt files are returned as headers, rather than only the allowed ones.</summary>
    public bool SendsAllQuiltTags { get; init; }

    /// <summary>The size in bytes of the largest blob that may be read, or null for no limit.</summary>
    public long? MaxBlobSize { get; init; }

    /// <summary>The path of a file that lists the blobs that this gateway refuses to read or store, or null to block nothing.</summary>
    public string? Blocklist { get; init; }

    /// <summary>The maximum number of active and queued reads. Further reads get a 429.</summary>
    public int Reads { get; init; } = 1000;

    /// <summary>The maximum number of bytes that all reads in the process may use for quilt columns while sending files.</summary>
    public long QuiltMemory { get => _quiltMemory ?? MemoryPlan.Current.QuiltBytes; init => _quiltMemory = value; }
}
