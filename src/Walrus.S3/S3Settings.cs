using Walrus.Client.S3;
using Walrus.Gateway;
using Walrus.Ledger.Accounts;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3;

/// <summary>
/// The operator's settings for the S3 interface. They are passed unchanged from the command line to the code that uses them.
/// </summary>
internal sealed record S3Settings
{
    /// <summary>The suffix after a bucket's name in the host name of its website.</summary>
    internal const string WebsiteLabel = ".s3-website";

    /// <summary>The largest value of <see cref="InlineBytes"/>. A file of this size fits into a blob of every network.</summary>
    public const int MaxInlineBytes = 256 << 10;

    /// <summary>The domains whose subdomains are treated as bucket names, as in <c>photos.localhost</c>.</summary>
    public IReadOnlyList<string> Domains { get; init; } = ["localhost"];

    /// <summary>The region that buckets report. Signatures may use any region.</summary>
    public string Region { get; init; } = "us-east-1";

    /// <summary>Files up to this size stay in the database until they are packed into quilts.</summary>
    public long InlineBytes { get; init; } = 64 << 10;

    /// <summary>The length of a day in lifecycle rules. Tests shorten it.</summary>
    public TimeSpan Day { get; init; } = TimeSpan.FromDays(1);

    /// <summary>The access key with all permissions. If null, it is derived from <c>buckets.key</c>.</summary>
    public S3Credentials? RootKey { get; init; }

    /// <summary>The access keys that the configuration declares. They are valid, and each has an id and a secret.</summary>
    internal IReadOnlyList<S3KeyOrder> Keys { get; init; } = [];

    /// <summary>
    /// Whether a private file of up to <see cref="MaxInlineBytes"/> stays in the database too, if no other arrives at the same time and
    /// the commit log is current, or the database is PostgreSQL.
    /// </summary>
    internal bool InlinesLoneFiles { get; init; }

    /// <summary>The encoding of new buckets.</summary>
    internal BucketEncoding Encoding { get; init; }

    /// <summary>How long new private buckets keep their old versions. Zero means that they get no undo.</summary>
    internal TimeSpan Undo { get; init; }

    /// <summary>Whether undo also protects versions from the root key's S3 requests.</summary>
    internal bool HasStrictUndo { get; init; } = true;

    /// <summary>The buckets to create at startup if they do not exist. Their declared settings are applied at every startup.</summary>
    internal IReadOnlyList<DeclaredBucket> Buckets { get; init; } = [];

    /// <summary>The targets to which buckets may send their events.</summary>
    internal IReadOnlyCollection<Webhook> Webhooks { get; init; } = [];

    /// <summary>
    /// Whether the public grants in the ACLs of objects have no effect outside public buckets. If null, they have none until the bucket's
    /// owner allows them.
    /// </summary>
    internal bool? IgnoresPublicAcls { get; init; }

    /// <summary>The file that gets one line for each request, or null.</summary>
    internal string? RequestLog { get; init; }

    internal NotificationLimits Notifications { get; init; } = new();
}

/// <summary>The limits of event notifications. Only tests change them.</summary>
internal sealed record NotificationLimits
{
    /// <summary>The number of undelivered events that a bucket may have for one webhook. Further events are counted as lost.</summary>
    public long MaxBacklog { get; init; } = 2_000_000;

    /// <summary>The time within which a webhook must respond, and a listener must accept a page of events.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The pause after the first failure of a delivery, which then doubles.</summary>
    public TimeSpan FirstRetry { get; init; } = TimeSpan.FromMilliseconds(250);
}

/// <summary>An S3 access key with its secret.</summary>
/// <param name="AccessKey">The key's id.</param>
/// <param name="SecretKey">The secret that signs requests.</param>
internal sealed record S3Credentials(string AccessKey, string SecretKey)
{
    /// <summary>Returns only the key's id, so that the secret never appears in logs.</summary>
    public override string ToString() => AccessKey;

    /// <summary>
    /// Creates credentials from 32 random bytes. They have the same lengths as Amazon's, and need no escaping in a shell or a URL.
    /// </summary>
    internal static S3Credentials FromRandom(byte[] random) =>
        new($"WK{Convert.ToHexString(random, 0, 9)}", Convert.ToHexStringLower(random, 12, 20));

    internal static bool IsGenerated(string accessKey) => accessKey is ['W', 'K', .. { Length: 18 } rest] && rest.All(char.IsAsciiHexDigit);
}

/// <summary>The settings, together with the key and the storage locations that the process opened for S3.</summary>
internal sealed class S3Setup
{
    /// <summary>The user of the root key.</summary>
    public const string RootUser = "admin";

    public S3Settings Settings { get; init; } = new();

    /// <summary>The gateway's settings, whose limits and blocklist also apply to S3.</summary>
    public GatewaySettings Gateway { get; init; } = new();

    public required MasterKey Key { get; init; }

    /// <summary>The folder of the SQLite database, which is used if <see cref="PostgresConnection"/> is not set.</summary>
    public required string Folder { get; init; }

    public string? PostgresConnection { get; init; }

    public required string SpoolFolder { get; init; }

    /// <summary>The development account that funds S3's account, or null if the operator funds it.</summary>
    public Ed25519Account? Sponsor { get; init; }

    /// <summary>Whether to take a snapshot at shutdown. False if the catalog does not outlive the process anyway.</summary>
    public bool SavesAtStop { get; set; }

    /// <summary>
    /// The maximum number of buckets that get their own metrics. Anyone who can read the metrics sees the names of these buckets.
    /// </summary>
    public int BucketMetrics { get; init; }

    /// <summary>
    /// Whether the nodes' disks also store copies of S3's catalog, for recovery. These copies can be newer than the last snapshot.
    /// </summary>
    public bool HasRecoveryCopies { get; set; }

    /// <summary>Whether the catalog is in a PostgreSQL database that confirms commits without a standby.</summary>
    public bool LacksStandby { get; set; }

    /// <summary>The version of the catalog in the recovery copies, until the fence has seen that the database is not older.</summary>
    public CatalogVersion? CopiedVersion { get; set; }

    /// <summary>Null unless the processes of a cluster share the catalog in PostgreSQL.</summary>
    public S3Cluster? Cluster { get; set; }

    /// <summary>The time of the ledger's last restore, as the start has determined it. Null if there has been none.</summary>
    public DateTimeOffset? LastRestore { get; set; }

    /// <summary>
    /// The maximum total size of small files in the database. Beyond it, files are stored on the network before they are acknowledged.
    /// </summary>
    public long MaxPendingBytes { get; set; } = 1L << 30;

    /// <summary>The host names under which clients are known to reach the endpoint itself, from its URL and its certificate.</summary>
    public IReadOnlyList<string> EndpointNames { get; set; } = [];

    public S3Credentials RootKey => field ??= Settings.RootKey ?? Key.DeriveRootKey();
}
