namespace Walrus.Hosting.Options;

/// <summary>One option of the server: on the command line, and as configuration.</summary>
/// <param name="Name">Without dashes: <c>gateway-port</c> is <c>--gateway-port</c>, <c>Walrus:GatewayPort</c> and <c>Walrus__GatewayPort</c>.</param>
/// <param name="Default">As <c>--help</c> shows it.</param>
/// <param name="Meaning">One line.</param>
public sealed record ServerOption(string Name, string Default, string Meaning)
{
    /// <summary>Configuration key.</summary>
    public string Key => "Walrus:" + string.Concat(Name.Split('-').Select(static word => char.ToUpperInvariant(word[0]) + word[1..]));

    /// <summary>All options, in the order of <c>--help</c>.</summary>
    public static IReadOnlyList<ServerOption> All { get; } =
    [
        new("roles", "all", "comma list of node, gateway, dashboard, s3; or all of them in one process"),
        new("data", "./data", "where this process keeps what must survive a restart; 'memory' keeps nothing"),
        new("nodes", "10", "storage nodes in this process"),
        new("shards", "301", "shards of the network, 4 to 1000, fixed at genesis; they bound the blob size: 100 = 149 MB, 301 = 1.33 GB, 1000 = 13.6 GiB"),
        new("epoch", "1d", "epoch duration, fixed at genesis: 500ms, 60s, 5m, 1h, 14d"),
        new("gateway-port", "31415", "port of publisher, aggregator and ledger API"),
        new("dashboard-port", "31416, a free one if taken", "port of the dashboard"),
        new("gateway-url", "the dashboard's host and the gateway's port", "URL under which browsers reach the gateway, when a proxy is in front of it"),
        new("dashboard-url", "from bind and port", "URL under which browsers reach the dashboard, when a proxy is in front of it; it may have a path"),
        new("node-base-port", "9185", "storage node i listens on this port + i"),
        new("node-port", "base port + index", "port of the one storage node of this process"),
        new("bind", "127.0.0.1", "address of all listeners"),
        new("node-name", "node-<index>", "name of the one storage node of this process"),
        new("node-index", "of all nodes", "its position in the genesis; without name and index the process hosts all nodes of the genesis"),
        new("public-url", "from bind and port", "URL under which others reach that node"),
        new("keys", "<data>/keys", "folder of the key files, mode 0600"),
        new("account", "gateway", "name of the account that a gateway pays with: the key file <keys>/<name>.account.key"),
        new("genesis", "made from these options", "genesis file, the same for every process of a network"),
        new("ledger", "none", "URL of a gateway of the cluster that orders the ledger, if that is another one"),
        new("journal", "local", "where the ledger's journal rests: local; postgres (ConnectionStrings:walrusdb); azure (ConnectionStrings:blobs); memory"),
        new("ledger-folder", "<data>/ledger", "folder of a local journal; the processes of a cluster on one machine share it"),
        new("ledger-was-restored", "false", "true for one start with a backup of the ledger: continue without the blocks that came after it"),
        new("slivers", "local", "where slivers rest: local; azure (ConnectionStrings:blobs); memory"),
        new("scrub-rate", "8MiB, 0 unless slivers are local", "bytes a second that each node reads over what it holds to find damage; 0: never"),
        new("pending-retention", "0s", "how long storage nodes keep uploads whose blob is not registered yet, for clients that send pending=true; 0s: not at all"),
        new("max-body-size", "the blob limit", "largest body that PUT /v1/blobs takes: 10MiB, 1GB"),
        new("encode-memory", "2GiB", "bytes of expanded slivers that uploads may hold at once; an eighth more for their bodies"),
        new("max-uploads", "1000", "uploads that may be on their way in or wait at a time; more are answered 429"),
        new("max-stores", "8", "uploads that are encoded and sent to the nodes at a time, once their bytes are here; the others wait in order"),
        new("spool-size", "64GiB", "bytes of uploads that may rest on disk until they are stored"),
        new("upload-silence", "10m", "how long an upload may pause before it is given up"),
        new("max-connections", "10000", "connections to the gateway, idle ones included; more are closed at once"),
        new("batch-wait", "20ms", "how long a small file waits for others to share a quilt with, when it is stored with batch=true"),
        new("retry-after", "5s", "how long the answers 429 and 503 ask clients to wait"),
        new("read-batch", "256MiB", "bytes that readers may owe this gateway before it settles: the most that it can lose"),
        new("max-blob-size", "none", "largest blob that the gateway reads for others: 100MiB"),
        new("burn-after-store", "false", "true: blob objects that would stay with the gateway's account are destroyed once the blob is certified"),
        new("max-reads", "1000", "reads that may be worked on or wait at a time; more are answered 429"),
        new("blocklist", "none", "file with one blob id a line: these blobs are neither read nor stored; changes count at once"),
        new("allowed-headers", "content-type and six more", "comma list of the attributes and tags of blobs that become headers of answers"),
        new("allow-quilt-patch-tags-in-response", "false", "true: all tags of files in quilts become headers of answers"),
        new("jwt-decode-secret", "none", "stores need a token that is signed with this: text, 0x and hex, or the hex of a DER public key"),
        new("jwt-algorithm", "HS256", "how these tokens are signed: HS256, HS384, HS512, RS256 to PS512, ES256, ES384, EdDSA"),
        new("jwt-expiring-sec", "0", "stores need a token that expires so many seconds after it was issued; 0: any time"),
        new("jwt-verify-upload", "false", "true: stores need a token whose epochs, size and receiver are those of the upload"),
        new("s3-port", "31417, a free one if taken", "port of the S3 interface"),
        new("s3-url", "from bind and port", "URL under which clients reach S3, when a proxy is in front of it or another process serves it"),
        new("s3-domain", "localhost", "comma list of domains below which a host names a bucket, as in photos.localhost"),
        new("s3-region", "us-east-1", "region that buckets report; signatures may name any"),
        new("s3-inline", "64KiB", "files up to this size rest in the database until they are packed into quilts; 0: none, at most 256KiB"),
        new("s3-access-key", "derived from buckets.key", "id of the root key of S3"),
        new("s3-secret-key", "derived from buckets.key", "its secret; set Walrus__S3SecretKey, because other users can see a command line"),
        new("admin-token-file", "none: no admin API", "file with the token that opens /admin/v1: state, drain and scrub of the storage nodes"),
        new("seed", "random", "seeds the keys of a development network, so that a run can be repeated"),
        new("dev", "on for loopback and all roles", "true or false: funded development account, faucet, fault and clock controls"),
    ];
}
