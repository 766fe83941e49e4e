using Walrus.Gateway.Administration;
using Walrus.Gateway.Authentication;
using Walrus.Ledger.Accounts;

namespace Walrus.Gateway;

/// <summary>The operator's choices for a gateway. They travel whole from the command line to the code that uses them.</summary>
public record GatewaySettings
{
    /// <summary>Largest body of <c>PUT /v1/blobs</c> in bytes; null: the blob limit of the network.</summary>
    public long? MaxBodySize { get; init; }

    /// <summary>Bytes of expanded slivers that uploads may hold at once.</summary>
    public long EncodeMemory { get; init; } = 2L << 30;

    /// <summary>Limits on concurrent work.</summary>
    public GatewayLimits Limits { get; init; } = new();

    /// <summary>Settings of the aggregator.</summary>
    public ReadingOptions Reading { get; init; } = new();

    /// <summary>Rules for upload tokens; null: stores need no token.</summary>
    public TokenOptions? Tokens { get; init; }

    /// <summary>
    /// Whether the gateway destroys its own blob object once the blob is certified. Nodes still keep the blob until it expires.
    /// </summary>
    public bool BurnsAfterStore { get; init; }

    /// <summary>The proxies in front of the gateway, S3 and the dashboard.</summary>
    internal Http.TrustedProxies Proxies { get; init; } = Http.TrustedProxies.None;

    /// <summary>The host names of collections and sites.</summary>
    internal Websites.SiteHosts Sites { get; init; } = Websites.SiteHosts.Default;
}

/// <summary>A gateway's settings, with the keys and the folder that its process opened for it.</summary>
public sealed record GatewayOptions : GatewaySettings
{
    /// <summary>Starts from the default settings.</summary>
    public GatewayOptions() { }

    /// <summary>Starts from the given settings.</summary>
    public GatewayOptions(GatewaySettings settings) : base(settings) { }

    /// <summary>Account that pays for what is stored here.</summary>
    public required Ed25519Account Account { get; init; }

    /// <summary>Where bodies are spooled.</summary>
    public required string SpoolFolder { get; init; }

    /// <summary>Bytes of bodies that may wait in memory, on top of <see cref="GatewaySettings.EncodeMemory"/>.</summary>
    public long SpoolMemory => Math.Max(EncodeMemory / 8, 1);

    /// <summary>The funded account behind the faucet; null: no development controls.</summary>
    public required Ed25519Account? Development { get; init; }

    /// <summary>Opens the admin API; null: there is none.</summary>
    public AdminToken? AdminToken { get; init; }
}

/// <summary>Limits on a gateway's concurrent work.</summary>
public sealed record GatewayLimits
{
    /// <summary>
    /// Uploads that may be on their way in, wait or be stored at a time; more are answered 429 before they send their body.
    /// </summary>
    public int Uploads { get; init; } = 1000;

    /// <summary>Uploads that are encoded and sent to the nodes at a time, once their bytes are here; the others wait in order.</summary>
    public int Stores { get; init; } = 8;

    /// <summary>Bytes of uploads that may rest on disk.</summary>
    public long SpoolBytes { get; init; } = 64L << 30;

    /// <summary>How long an upload may pause before it is abandoned.</summary>
    public TimeSpan UploadSilence { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long a small file waits for others to share a quilt with, where its client wants that.</summary>
    public TimeSpan BatchWait { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Open connections, idle ones included; more are closed at once.</summary>
    public int Connections { get; init; } = 10_000;

    /// <summary>The wait that a 429 or 503 asks of the client.</summary>
    public TimeSpan RetryAfter { get; init; } = TimeSpan.FromSeconds(5);
}

/// <summary>Settings of the aggregator: which blobs it serves, and with which headers.</summary>
public sealed record ReadingOptions
{
    /// <summary>Names of attributes and tags that become headers of answers.</summary>
    public IReadOnlyList<string> AllowedHeaders { get; init; } =
        ["content-type", "authorization", "content-disposition", "content-encoding", "content-language", "content-location", "link"];

    /// <summary>Whether all tags of files in quilts become headers, and not only those that are allowed.</summary>
    public bool SendsAllQuiltTags { get; init; }

    /// <summary>Bytes of the largest blob that is read; null: any.</summary>
    public long? MaxBlobSize { get; init; }

    /// <summary>File with the ids of blobs that are neither read nor stored here; null: none is blocked.</summary>
    public string? Blocklist { get; init; }

    /// <summary>Reads that may be worked on or wait at a time; more are answered 429.</summary>
    public int Reads { get; init; } = 1000;

    /// <summary>Bytes that columns of quilts may take while their files are sent, over all reads of the process.</summary>
    public long QuiltMemory { get; init; } = 512 << 20;
}
