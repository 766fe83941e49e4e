using System.Collections.Frozen;
using System.Net;
using Walrus.Client.S3;
using Walrus.Core.Parameters;
using Walrus.Dashboard.SignIn;
using Walrus.Evm.Abi;
using Walrus.Evm.Sending;
using Walrus.Gateway;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Http;
using Walrus.Gateway.Keeper;
using Walrus.Gateway.Payments;
using Walrus.Gateway.Websites;
using Walrus.Ledger.Founding;
using Walrus.Node;
using Walrus.Node.Healing;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Pruning;
using Walrus.S3;
using Walrus.S3.Model;
using Bytes32 = Walrus.Core.Identifiers.Bytes32;
using static Walrus.Hosting.Options.ValueFormats;

namespace Walrus.Hosting.Options;

/// <summary>
/// Declares every server option with its name, values, default and help text. The command line, the configuration, <c>--help</c> and the
/// reference page all use this table. Defaults are taken from the role's settings where possible.
/// </summary>
internal static class OptionTable
{
    public const int MaxNodes = 150;

    // Static fields are initialized from top to bottom, which is also the order of --help.
    private static readonly List<ServerOption> Declared = [];
    private static readonly GatewaySettings GatewayDefaults = new();
    private static readonly S3Settings S3Defaults = new();

    // S3's region and key id must be valid as fields of the Authorization header.
    private static readonly ValueFormat<string?> HeaderWord = Text.Where(
        "ASCII without spaces, commas and slashes", static text => !text.Any(static letter => letter is <= ' ' or > '~' or '/' or ','));

    private static readonly ValueFormat<ClusterSecret?> Secret =
        new(Walrus.Ledger.Founding.ClusterSecret.Expected, Walrus.Ledger.Founding.ClusterSecret.TryParse) { IsSecret = true };

    private static readonly ValueFormat<string?> SignInSecret = (Text with { IsSecret = true }).Where(
        $"one line of at least {SignInOptions.MinSecretLength} characters",
        static text => text.Length >= SignInOptions.MinSecretLength && !text.Any(char.IsControl));

    public static IReadOnlyList<ServerOption> All => Declared;

    // The process

    public static readonly TypedOption<ServerRoles> Roles = Add(
        "roles", new ValueFormat<ServerRoles?>("a comma-separated list of node, gateway, dashboard, s3, or all", ParseRoles, ShowRoles),
        ServerRoles.All, "what this process does");
    public static readonly TypedOption<string> Data = Add(
        "data", FilePath, "./data", "folder for everything that must survive a restart; 'memory' keeps nothing");
    public static readonly TypedOption<long?> Memory = Optional(
        "memory", Size(), "the container's limit, or the machine's memory", "total memory, from which all budgets and caches are sized");
    public static readonly TypedOption<TimeSpan> Drain = Add(
        "drain", Duration(), ServerOptions.DefaultDrain,
        "how long requests may finish when the server stops, up to 1h; the whole stop takes at most 15s more");
    public static readonly TypedOption<bool> TraceAll = Add(
        "trace-all", Flag, false, "also send traces of background work, polls and grain calls to OTEL_EXPORTER_OTLP_ENDPOINT");
    public static readonly TypedOption<Uri?> NotifyUrl = Optional(
        "notify-url", WebhookOptions.Url, "none",
        "gets a message when an incident begins or ends, such as a Slack webhook; set Walrus__NotifyUrl").AsGuard();
    public static readonly TypedOption<ClusterSecret?> ClusterSecret = Optional(
        "cluster-secret", Secret, "none",
        "joins the cluster in ConnectionStrings:walrusdb, and derives all its keys; set Walrus__ClusterSecret, not the option").AsGuard();
    public static readonly TypedOption<IPAddress?> Bind = Optional(
        "bind", Address, "127.0.0.1; with a cluster secret, the address that reaches the database", "address of the listeners");
    public static readonly TypedOption<string?> Keys = Optional("keys", FilePath, "<data>/keys", "folder of the key files, mode 0600");
    public static readonly TypedOption<string?> AdminTokenFile = Optional(
        "admin-token-file", FilePath, "none: no admin API", "file with the token for /admin/v1: state, drain and scrub of storage nodes");
    public static readonly TypedOption<ulong?> Seed = Optional(
        "seed", WholeNumber, "random", "seeds the keys of a development network, so that a run can be repeated");
    public static readonly TypedOption<bool?> Dev = Optional(
        "dev", Flag, "as the data folder remembers; for a new one, on with loopback, all roles and no proxy",
        "funded development account, faucet, fault and clock controls").AsGuard();
    public static readonly TypedOption<bool> ConvertToDev = Add(
        "convert-to-dev", Flag, false, "for one start with --dev true: give up a production data folder for development");
    public static readonly TypedOption<string?> TlsCert = Optional(
        "tls-cert", FilePath, "none: cleartext",
        "PEM file with the certificate and its chain, for gateway, S3 and dashboard; reloaded when it changes").AsGuard();
    public static readonly TypedOption<string?> TlsKey = Optional("tls-key", FilePath, "none", "PEM file with its private key").AsGuard();
    public static readonly TypedOption<TrustedProxies?> Proxies = Optional(
        "trusted-proxies", new ValueFormat<TrustedProxies?>(TrustedProxies.Expected, TrustedProxies.TryParse), "none",
        "proxies in front of gateway, S3 and dashboard, whose X-Forwarded-For and X-Forwarded-Proto are trusted");

    // The network and its ledger

    public static readonly TypedOption<int?> Nodes = Optional(
        "nodes", Number(1, MaxNodes), $"{ServerOptions.DefaultNodes}; for `walrus serve`, one for each disk, and 4 below three disks",
        "storage nodes in this process; with a cluster secret, the cluster is founded once this many have started");
    public static readonly TypedOption<int?> Shards = Optional(
        "shards", Number(RedStuffParameters.MinShards, RedStuffParameters.MaxShards), $"{ServerOptions.DefaultShards}",
        "shards of the network, fixed at genesis; they bound the blob size: 100 = 149 MB, 301 = 1.33 GB, 1000 = 14.6 GB");
    public static readonly TypedOption<TimeSpan?> Epoch = Optional(
        "epoch", Duration(TimeSpan.FromMilliseconds(500)), ShowDuration(ServerOptions.DefaultEpoch), "epoch duration, fixed at genesis");
    public static readonly TypedOption<string?> Genesis = Optional(
        "genesis", FilePath, "made from these options", "genesis file, the same for every process of a network");
    public static readonly TypedOption<Uri[]?> Ledger = Optional(
        "ledger", Urls, "none", "gateways or nodes of the operator that orders the ledger, if you follow another operator");
    public static readonly TypedOption<IReadOnlyDictionary<string, Uri>?> Peers = Optional(
        "peers", NamedUrls, "as on the ledger", "where to reach members that have moved, while the committee orders the ledger");
    public static readonly TypedOption<bool?> JoinFromSnapshot = Optional(
        "join-from-snapshot", Flag, "on, except for a follower with more roles than node",
        "when joining a network, start from a signed snapshot instead of replaying all blocks");
    public static readonly TypedOption<long> EventLogSize = Add(
        "event-log-size", Size(min: 64 << 10), ServerOptions.DefaultEventLogSize,
        "disk space for the ledger's events, and as much for its receipts; the oldest are deleted");
    public static readonly TypedOption<long> JournalSize = Add(
        "journal-size", SizeOrUnlimited(min: 16 << 10), JournalLimit.Default,
        "size above which the ledger's journal drops its oldest blocks, and begins at a signed snapshot");
    public static readonly TypedOption<bool> ClockCatchUp = Add(
        "clock-catch-up", Flag, false, "for one start with --ledger: accept a ledger whose time is ahead of this machine's clock");
    public static readonly TypedOption<StorageKind?> Journal = Optional(
        "journal", OneOf(StorageKind.Local, StorageKind.Postgres, StorageKind.Azure, StorageKind.Memory),
        "local; postgres with a cluster secret",
        "where the ledger's journal is kept; postgres uses ConnectionStrings:walrusdb, azure ConnectionStrings:blobs");
    public static readonly TypedOption<PostgresAuth?> PostgresAuth = Optional(
        "postgres-auth", OneOf(Options.PostgresAuth.Password, Options.PostgresAuth.Entra), "password",
        "how to sign in to PostgreSQL; entra uses Microsoft Entra tokens for connection strings without a password");
    public static readonly TypedOption<PostgresStandbyMode?> PostgresStandby = Optional(
        "postgres-standby", OneOf(PostgresStandbyMode.Auto, PostgresStandbyMode.None, PostgresStandbyMode.External), "auto",
        "auto reports a synchronous standby that is gone; none says that this is intended; external declares replication below PostgreSQL");
    public static readonly TypedOption<string?> LedgerFolder = Optional(
        "ledger-folder", FilePath, "<data>/ledger", "folder of a local journal; the processes of a cluster on one machine share it");
    public static readonly TypedOption<bool> LedgerWasRestored = Add(
        "ledger-was-restored", Flag, false, "for one start with a backup of the ledger: continue without the blocks that came after it");
    public static readonly TypedOption<bool> TakeOver = Add(
        "take-over", Flag, false, "for a restore into a new data folder, or the start after it: use the stores of the server that is gone");

    // Storage nodes

    public static readonly TypedOption<int> NodeBasePort = Add("node-base-port", Port, 9185, "storage node i listens on this port + i");
    public static readonly TypedOption<int?> NodePort = Optional(
        "node-port", Port, "base port + index", "the node's port, if this process hosts only one");
    public static readonly TypedOption<string?> NodeName = Optional(
        "node-name", Text, "node-<index>", "the node's name, if this process hosts only one");
    public static readonly TypedOption<int?> NodeIndex = Optional(
        "node-index", Number(0, MaxNodes - 1), "all nodes",
        "the node's position in the genesis; without a name or index, the process hosts all nodes of the genesis");
    public static readonly TypedOption<Uri?> PublicUrl = Optional("public-url", Url, "from bind and port", "the node's public URL");
    public static readonly TypedOption<bool?> NodeTls = Optional(
        "node-tls", Flag, "on with a cluster secret",
        "nodes speak only TLS, with a key that they register on the ledger; false removes that key").AsGuard();
    public static readonly TypedOption<long?> Capacity = Optional(
        "capacity",
        Size(max: 1L << 54), "90% of the free disk space",
        "encoded bytes that each node offers; restart with another value to change it");
    public static readonly TypedOption<IReadOnlyList<string>?> Disks = Optional(
        "disks", CommaList.Where("a comma-separated list of folders", static list => list.Count > 0), "<data>",
        "folders for slivers, one on each disk; a disk that is taken off the list is emptied");
    public static readonly TypedOption<bool> DisksWereReplaced = Add(
        "disks-were-replaced", Flag, false, "for one start: use blank or outdated disks although that may leave blobs unreadable");
    public static readonly TypedOption<bool?> KeysOnDisks = Optional(
        "keys-on-disks", Flag, "as at the last start; at first true",
        "keep the keys on --disks, so that any two disks, or the only one, can restore or reveal them; false erases them there");
    public static readonly TypedOption<StorageKind?> Slivers = Optional(
        "slivers", OneOf(StorageKind.Local, StorageKind.Azure, StorageKind.Memory), "local",
        "where slivers are kept; azure uses ConnectionStrings:blobs");
    public static readonly TypedOption<long?> ScrubRate = Optional(
        "scrub-rate", Size(min: 0), $"{ShowSize(ScrubPlan.DefaultBytesPerSecond)} per disk, 0 unless slivers are local",
        "bytes per second that each node reads to find damage; 0: never");
    public static readonly TypedOption<TimeSpan> PendingRetention = Add(
        "pending-retention", Duration(), new NodeSettings().Pending.Retention,
        "how long storage nodes keep uploads whose blob is not registered yet, for clients that send pending=true; 0s: not at all");

    // The gateway

    public static readonly TypedOption<int> GatewayPort = Add("gateway-port", Port, 31415, "port of publisher, aggregator and ledger API");
    public static readonly TypedOption<string> Account = Add(
        "account", Text, NetworkFounder.GatewayAccount, "the account that a gateway pays with: the key file <keys>/<name>.account.key");
    public static readonly TypedOption<long?> MaxBodySize = Optional(
        "max-body-size", Size(), "the blob limit", "largest body that PUT /v1/blobs accepts");
    public static readonly TypedOption<long?> EncodeMemory = Optional(
        "encode-memory", Size(), "a share of --memory, at most 2GiB",
        "memory for the slivers of running uploads; request bodies may use an eighth more");
    public static readonly TypedOption<int> MaxUploads = Add(
        "max-uploads", Number(1, 100_000), GatewayDefaults.Limits.Uploads, "uploads in progress or waiting; further ones get 429");
    public static readonly TypedOption<int> MaxStores = Add(
        "max-stores", Number(1, 10_000), GatewayDefaults.Limits.Stores,
        "received uploads that are encoded and sent to the nodes at a time; the others wait in order");
    public static readonly TypedOption<long> SpoolSize = Add(
        "spool-size", Size(min: 64 << 20), GatewayDefaults.Limits.SpoolBytes, "bytes of uploads that may wait on disk to be stored");
    public static readonly TypedOption<TimeSpan> UploadSilence = Add(
        "upload-silence", Duration(TimeSpan.FromSeconds(1)), GatewayDefaults.Limits.UploadSilence,
        "how long an upload may pause before it is dropped");
    public static readonly TypedOption<int> MaxConnections = Add(
        "max-connections", Number(1, 1_000_000), GatewayDefaults.Limits.Connections,
        "connections to the gateway, idle ones included; more are closed at once");
    public static readonly TypedOption<TimeSpan> BatchWait = Add(
        "batch-wait", Duration(), GatewayDefaults.Limits.BatchWait,
        "how long a small file waits for others to share a quilt with, when it is stored with batch=true");
    public static readonly TypedOption<TimeSpan> RetryAfter = Add(
        "retry-after", Duration(TimeSpan.FromSeconds(1)), GatewayDefaults.Limits.RetryAfter,
        "the Retry-After header of 429 and 503 responses");
    public static readonly TypedOption<int> FeeBudget = Add(
        "fee-budget", Number(0, 1_000_000), SpendingDependencies.DefaultFeeWalPerDay,
        "WAL a day that this process may spend on ledger fees above 100 times the floor");
    public static readonly TypedOption<long> ReadBatch = Add(
        "read-batch", Size(), (long)new SettlementOptions().BatchBytes,
        "bytes that readers may owe this gateway before it settles: the most that it can lose");
    public static readonly TypedOption<long?> MaxBlobSize = Optional(
        "max-blob-size", Size(), "none", "largest blob that the gateway serves");
    public static readonly TypedOption<bool> BurnAfterStore = Add(
        "burn-after-store", Flag, GatewayDefaults.BurnsAfterStore, "destroy the gateway's own blob object once the blob is certified");
    public static readonly TypedOption<int> MaxReads = Add(
        "max-reads", Number(1, 1_000_000), GatewayDefaults.Reading.Reads, "reads in progress or waiting; further ones get 429");
    public static readonly TypedOption<string?> Blocklist = Optional(
        "blocklist", FilePath, "none",
        "file with one id, host or URL per line: these blobs, collections and sites are refused; changes apply at once").AsGuard();
    public static readonly TypedOption<SiteDomain?> SitesDomain = Optional(
        "site-domain", new ValueFormat<SiteDomain?>(SiteDomain.Expected, SiteDomain.TryParse), "none",
        "wildcard domain below which each collection and site has its own origin; keep it apart from the dashboard's");
    public static readonly TypedOption<FrozenDictionary<string, Bytes32>?> SiteNames = Optional(
        "site-names", new ValueFormat<FrozenDictionary<string, Bytes32>?>(SiteHosts.ExpectedNames, SiteHosts.TryParseNames), "none",
        "NAME=ID for sites or collections: a name with dots is a custom domain, any other is a label below --site-domain");
    public static readonly TypedOption<IReadOnlyList<string>> AllowedHeaders = Add(
        "allowed-headers", CommaList, GatewayDefaults.Reading.AllowedHeaders, "attributes and tags of blobs that become response headers");
    public static readonly TypedOption<bool> AllowQuiltTags = Add(
        "allow-quilt-patch-tags-in-response", Flag, GatewayDefaults.Reading.SendsAllQuiltTags,
        "all tags of files in quilts become response headers");
    public static readonly TypedOption<bool?> OpenGateway = Optional(
        "open-gateway", Flag, "as --dev",
        "without --jwt-decode-secret, pay for everybody's stores; false: only for those of the server's own user and root").AsGuard();
    public static readonly TypedOption<string?> JwtDecodeSecret = Optional(
        "jwt-decode-secret", Text with { IsSecret = true }, "none",
        "stores need a token that is signed with this key: a string, 0x-prefixed hex, or a DER public key in hex").AsGuard();
    public static readonly TypedOption<TokenAlgorithm> JwtAlgorithm = Add(
        "jwt-algorithm", OneOf(Enum.GetValues<TokenAlgorithm>()), TokenAlgorithm.HS256, "how these tokens are signed");
    public static readonly TypedOption<int> JwtExpiringSec = Add(
        "jwt-expiring-sec", Number(0, int.MaxValue), 0,
        "stores need a token that expires this many seconds after it was issued; 0: any time").AsGuard();
    public static readonly TypedOption<bool> JwtVerifyUpload = Add(
        "jwt-verify-upload", Flag, false,
        "stores need a token even without a key, because a proxy checks its signature; production also needs --open-gateway").AsGuard();

    // The dashboard

    public static readonly TypedOption<IPAddress?> DashboardBind = Optional(
        "dashboard-bind", Address, "--bind", "address of the dashboard");
    public static readonly TypedOption<int?> DashboardPort = Optional(
        "dashboard-port", Port, $"{ServerOptions.DefaultDashboardPort}, a free one if taken", "port of the dashboard");
    public static readonly TypedOption<Uri?> DashboardUrl = Optional(
        "dashboard-url", Url, "from bind and port", "URL at which browsers reach the dashboard behind a proxy; it may have a path");
    public static readonly TypedOption<Uri?> GatewayUrl = Optional(
        "gateway-url", Url, "the dashboard's host and the gateway's port", "public URL behind a proxy, for the dashboard and for sites");
    public static readonly TypedOption<bool?> DashboardSignIn = Optional(
        "dashboard-sign-in", Flag, "on beyond loopback, or with a token or OpenID Connect",
        "viewers must sign in; by itself, it prints a login link").AsGuard();
    public static readonly TypedOption<string?> DashboardToken = Optional(
        "dashboard-token", SignInSecret, "a new one at each start", "token for signing in; set Walrus__DashboardToken").AsGuard();
    public static readonly TypedOption<Uri?> OidcAuthority = Optional(
        "oidc-authority", Url.Where("an https URL, or http on loopback", static url => url.Scheme == "https" || url.IsLoopback), "none",
        "issuer URL of the OpenID Connect provider at which viewers sign in").AsGuard();
    public static readonly TypedOption<string?> OidcClientId = Optional(
        "oidc-client-id", Text, "none", "the dashboard's client id at the provider").AsGuard();
    public static readonly TypedOption<string?> OidcClientSecret = Optional(
        "oidc-client-secret", SignInSecret, "none", "the dashboard's client secret; set Walrus__OidcClientSecret").AsGuard();
    public static readonly TypedOption<IReadOnlyList<(string Claim, string Value)>?> OidcAllow = Optional(
        "oidc-allow", ClaimRules.Format, "none",
        "a viewer needs one of these claims, such as groups=ops; sub=* admits every account of the provider").AsGuard();
    public static readonly TypedOption<IReadOnlyList<string>> OidcScopes = Add<IReadOnlyList<string>>(
        "oidc-scopes", CommaList, ["profile", "email"], "scopes to request besides openid");

    // S3

    public static readonly TypedOption<IPAddress?> S3Bind = Optional("s3-bind", Address, "--bind", "address of the S3 interface");
    public static readonly TypedOption<int?> S3Port = Optional(
        "s3-port", Port, $"{ServerOptions.DefaultS3Port}, a free one if taken", "port of the S3 interface");
    public static readonly TypedOption<Uri?> S3Url = Optional(
        "s3-url", Url, "from bind and port", "URL at which clients reach S3, when it is behind a proxy or in another process");
    public static readonly TypedOption<IReadOnlyList<string>> S3Domain = Add(
        "s3-domain", CommaList.Where("host names such as s3.example.com", static names => names.All(IsHostName)), S3Defaults.Domains,
        "domains whose subdomains are bucket names, as in photos.localhost");
    public static readonly TypedOption<string> S3Region = Add(
        "s3-region", HeaderWord, S3Defaults.Region, "region that buckets report; signatures may name any");
    public static readonly TypedOption<long> S3Inline = Add(
        "s3-inline", Size(min: 0, S3Settings.MaxInlineBytes), S3Defaults.InlineBytes,
        "files up to this size stay in the database until they are packed into quilts; 0: none");
    public static readonly TypedOption<bool?> S3LoneFiles = Optional(
        "s3-lone-files", Flag, "false; true for `walrus serve` without --s3-inline",
        "private files of up to 256 KiB that arrive one at a time also stay in the database until they are packed");
    public static readonly TypedOption<BucketEncoding?> S3Encoding = Optional(
        "s3-encoding", OneOf(BucketEncoding.Full, BucketEncoding.Balanced, BucketEncoding.Compact),
        "full; for `walrus serve`, balanced with 2 to 12 disks, and otherwise compact",
        "encoding of new buckets; balanced takes half of the space and compact a third, and they survive fewer lost nodes");
    public static readonly TypedOption<TimeSpan?> S3Undo = Optional(
        "s3-undo", new ValueFormat<TimeSpan?>(UndoPeriod.Expected, UndoPeriod.TryParse), UndoPeriod.Off,
        "how long new private buckets keep deleted and overwritten objects for `walrus s3 rewind`");
    public static readonly TypedOption<bool> S3StrictUndo = Add(
        "s3-strict-undo", Flag, S3Defaults.HasStrictUndo,
        "in a bucket with undo, not even the root key's S3 requests may delete versions, suspend versioning or delete it").AsGuard();
    public static readonly TypedOption<IReadOnlyList<DeclaredBucket>?> S3Buckets = Optional(
        "s3-buckets", new ValueFormat<IReadOnlyList<DeclaredBucket>?>(DeclaredBucket.Expected, DeclaredBucket.TryParseList), "none",
        "buckets that are created at the start if they are missing, each with optional settings");
    public static readonly TypedOption<IReadOnlyDictionary<string, Uri>?> S3Webhooks = Optional(
        "s3-webhooks", WebhookOptions.Urls, "none", "targets to which buckets may send their events, as NAME=URL");
    public static readonly TypedOption<IReadOnlyDictionary<string, string>?> S3WebhookTokens = Optional(
        "s3-webhook-tokens", WebhookOptions.Tokens, "none", "their bearer tokens, as NAME=TOKEN; set Walrus__S3WebhookTokens");
    public static readonly TypedOption<IReadOnlyList<string>?> S3MinioWebhooks = Optional(
        "s3-minio-webhooks", CommaList, "none", "names of the webhooks that get MinIO's event names");
    public static readonly TypedOption<int> S3BucketMetrics = Add(
        "s3-bucket-metrics", Number(0, 10_000), 0, "buckets that have metrics, which show their names to anyone who reaches /metrics");
    public static readonly TypedOption<bool?> S3IgnorePublicAcls = Optional(
        "s3-ignore-public-acls", Flag, "until the bucket's owner allows them",
        "an ACL such as public-read makes no object public in a private bucket; true: even if its owner allows that").AsGuard();
    public static readonly TypedOption<string?> S3RequestLog = Optional(
        "s3-request-log", FilePath, "none", "file that gets one line of JSON for each S3 request");
    public static readonly TypedOption<TimeSpan> S3Day = Add(
        "s3-day", Duration(TimeSpan.FromSeconds(1)), S3Defaults.Day, "length of a day in lifecycle rules, to try them out; needs --dev");
    public static readonly TypedOption<int?> S3Refill = Optional(
        "s3-refill", MultipleOf(AccountRefill.InstallmentWal, max: 100_000_000),
        $"{SpendingDependencies.DefaultRefillWalPerYear}; 0 where the committee orders",
        "WAL a year that may go from the treasury to the account of S3; 0: none");
    public static readonly TypedOption<string?> S3AccessKey = Optional(
        "s3-access-key", HeaderWord, "derived from buckets.key", "access key id of S3's root key");
    public static readonly TypedOption<string?> S3SecretKey = Optional(
        "s3-secret-key", Text.Where("one line of at least 8 characters", IsPassword) with { IsSecret = true }, "derived from buckets.key",
        "its secret; set Walrus__S3SecretKey, because other users can see a command line");

    // The keeper

    public static readonly TypedOption<Uri?> EvmChain = Optional(
        "evm-chain", Url with { IsSecret = true }, "no keeper", "RPC server of the Ethereum chain on which the gateway is a keeper");
    public static readonly TypedOption<EvmAddress?> EvmEscrow = Optional(
        "evm-escrow",
        new ValueFormat<EvmAddress?>("an address", static text => EvmAddress.TryParse(text, out EvmAddress address) ? address : null),
        "none", "the escrow that `walrus evm deploy` has printed");
    public static readonly TypedOption<string?> EvmKey = Optional(
        "evm-key", FilePath, "none", "file with the private key of the keeper's account there, in hex; nothing else may use this key");
    public static readonly TypedOption<PriceList?> EvmTokens = Optional(
        "evm-tokens", new ValueFormat<PriceList?>(PriceList.Expected, PriceList.TryParse), "none: it only keeps the light client alive",
        "accepted tokens, with their smallest units for one WAL (PRICE) and for 10^18 wei (GAS)");
    public static readonly TypedOption<ulong> EvmFirstBlock = Add(
        "evm-first-block", WholeNumber, 0UL, "block from which the escrow's events are read");
    public static readonly TypedOption<ulong?> EvmConfirmations = Optional(
        "evm-confirmations", WholeNumber, "the server's finalized block", "a block is final when this many blocks follow it");
    public static readonly TypedOption<int> EvmMaxFee = Add(
        "evm-max-fee", Number(1, 1_000_000), SenderOptions.DefaultMaxGwei, "the keeper's maximum gas price, in gwei");
    public static readonly TypedOption<TimeSpan> EvmPatience = Add(
        "evm-patience", Duration(TimeSpan.FromMilliseconds(100)), SenderOptions.Default.Patience,
        "how long a transaction waits for a block before it is replaced");
    public static readonly TypedOption<TimeSpan> EvmPoll = Add(
        "evm-poll", Duration(TimeSpan.FromMilliseconds(10)), TimeSpan.FromSeconds(2), "how often a busy keeper polls the chain");
    public static readonly TypedOption<TimeSpan> EvmTimeout = Add(
        "evm-timeout", Duration(TimeSpan.FromMilliseconds(100)), TimeSpan.FromSeconds(10), "timeout for each request to the chain");

    /// <summary>Declares an option with a default.</summary>
    private static TypedOption<T> Add<T>(string name, ValueFormat<T?> format, T fallback, string help) where T : struct =>
        new(Register(name, format, format.Format(fallback), help), text => format.Parse(name, text)!.Value, fallback);

    private static TypedOption<T> Add<T>(string name, ValueFormat<T?> format, T fallback, string help) where T : class =>
        new(Register(name, format, format.Format(fallback), help), text => format.Parse(name, text)!, fallback);

    /// <summary>
    /// Declares an option whose default is null. <paramref name="otherwise"/> describes the behavior when the option is not set.
    /// </summary>
    private static TypedOption<T> Optional<T>(string name, ValueFormat<T> format, string otherwise, string help) =>
        new(Register(name, format, otherwise, help), text => format.Parse(name, text), default!);

    private static ServerOption Register<T>(string name, ValueFormat<T> format, string shownDefault, string help)
    {
        Declared.Add(new ServerOption(name, shownDefault, help) { Values = format.Expected, IsSecret = format.IsSecret });
        return Declared[^1];
    }

    private static ValueFormat<int?> MultipleOf(int step, int max) => new(
        $"a multiple of {step} from 0 to {max}", text => Number(0, max).TryParse(text) is { } number && number % step == 0 ? number : null);

    private static ServerRoles? ParseRoles(string text)
    {
        ServerRoles?[] named = [.. CommaList.TryParse(text)!.Select(OneOf(Enum.GetValues<ServerRoles>()).TryParse)];
        return named.Length == 0 || named.Contains(null) ? null : named.Aggregate(static (all, role) => all | role);
    }

    private static string ShowRoles(ServerRoles? roles) => $"{roles}".ToLowerInvariant();

    private static bool IsHostName(string name) => Uri.CheckHostName(name) == UriHostNameType.Dns;

    private static bool IsPassword(string text) => text.Length >= 8 && !text.Any(char.IsControl);
}
