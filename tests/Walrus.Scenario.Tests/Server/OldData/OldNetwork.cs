using System.Formats.Tar;
using System.IO.Compression;
using Walrus.Ledger.Founding;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// A network that an earlier release recorded in <c>tests/data</c>, unpacked for one test. It has the data folder, the blobs that must be
/// readable (as files named by blob id), and the blobs that had expired or were deleted.
/// </summary>
internal sealed class OldNetwork : IDisposable
{
    /// <summary>A server that was stopped by SIGTERM, with its journal and slivers in the data folder.</summary>
    public const string Stopped = "stopped";

    /// <summary>A server that was killed with an unsettled voucher, with its journal and slivers in the data folder.</summary>
    public const string Killed = "killed";

    /// <summary>A network that was founded by <c>walrus genesis</c>. Its PostgreSQL journal is saved as a dump.</summary>
    public const string Postgres = "postgres";

    /// <summary>The journal and slivers were in Azure Storage. Each container is saved as a folder.</summary>
    public const string Azure = "azure";

    /// <summary>S3 buckets, with their catalog in SQLite and in snapshots.</summary>
    public const string Buckets = "buckets";

    /// <summary>The same buckets, with the journal and the catalog in a PostgreSQL dump.</summary>
    public const string BucketsInPostgres = "buckets-postgres";

    /// <summary>A backup of a network with blobs and the same buckets. Its data folder contains only the slivers.</summary>
    public const string BackedUp = "backup";

    /// <summary>Independent operators, each with a folder of its own, whose committee orders the ledger.</summary>
    public const string Committee = "committee";

    /// <summary>A collection, and a site with two versions. The newer version is renewed automatically.</summary>
    public const string Sites = "sites";

    /// <summary>A keeper's folder, and the state of the chain that has its contracts.</summary>
    public const string Keeper = "keeper";

    /// <summary>Four nodes whose slivers are on five disks, and whose indexes are in the data folder.</summary>
    public const string Disks = "disks";

    /// <summary>A backup with a hold, and the server that keeps the held quilt although most of its files were deleted.</summary>
    public const string Held = "held";

    /// <summary>
    /// A network on four disks, with undelivered events and a backup taken with <c>--hold</c>. It has compact objects, and objects that
    /// were moved when blobs were merged or converted to another encoding.
    /// </summary>
    public const string Moved = "moved";

    /// <summary>A server that <c>walrus serve</c> founded on four disks, which have its recovery copies and key shares.</summary>
    public const string Served = "served";

    /// <summary>A served server that was killed while only its commit log had the last writes. It has balanced blobs and undo.</summary>
    public const string Interrupted = "interrupted";

    /// <summary>Two storage hosts and a gateway that share a secret. Their whole database is saved as a dump.</summary>
    public const string Cluster = "cluster";

    /// <summary>Such a cluster after <c>walrus cluster recover</c>. Its private bucket serves one object by that object's ACL.</summary>
    public const string Recovered = "recovered";

    /// <summary>A served server that was killed after its commit log had begun to overwrite a segment.</summary>
    public const string Reused = "reused";

    /// <summary>A holder's wallet, with stakes, earnings, a withdrawal that has not ended, and a vote on an open proposal.</summary>
    public const string Holders = "holders";

    /// <summary>Files that belong to no running network.</summary>
    public const string Files = "files";

    /// <summary>The epoch duration. It is long enough that no blob expires if a test runs decades after its data was recorded.</summary>
    public const string Epoch = "730d";

    /// <summary>The options with which a single server founds a network to be recorded.</summary>
    public static readonly string[] Founding = ["--nodes", "4", "--shards", "10", "--epoch", Epoch];

    // The ledger records the nodes' ports. This range is above the ports that ServerPorts uses, and below the system's ephemeral ports.
    private const int FirstPort = 31_900;
    private const int NodesAtMost = 10;

    private static readonly string[] ByPort =
    [
        Stopped, Killed, Postgres, Azure, Buckets, BucketsInPostgres, BackedUp, Committee, Sites, Keeper, Disks, Held, Moved, Served,
        Holders,
    ];

    private readonly TemporaryFolder _folder = new();

    private OldNetwork(string name) => Name = name;

    public string Name { get; }

    public string Root => _folder.Path;

    public string Data => Path.Combine(Root, "data");

    public string Keys => Path.Combine(Data, "keys");

    public string Stored => Path.Combine(Root, "blobs");

    public string Ended => Path.Combine(Root, "ended");

    public string GenesisFile => Path.Combine(Root, "genesis.bin");

    public string Dump => Path.Combine(Root, "ledger.sql");

    public string Backup => Path.Combine(Root, "backup.zip");

    public string Cloud => Path.Combine(Root, "cloud");

    /// <summary>The URL of an upload that was in progress when the network stopped. The version 1 data has none.</summary>
    public string UploadPlace => Path.Combine(Root, "upload.url");

    /// <summary>The file with the whole body of that upload, including the bytes that had not been sent.</summary>
    public string UploadBody => Path.Combine(Root, "upload.body");

    /// <summary>
    /// The first storage node's port, which the other nodes' ports follow. Only independent operators need the same ports again.
    /// </summary>
    public int NodePort => FirstPort + NodesAtMost * Array.IndexOf(ByPort, Name);

    public KeyRing OpenKeys() => new(Keys, seed: null);

    /// <summary>Creates an empty network to be filled and packed.</summary>
    public static OldNetwork Create(string name)
    {
        OldNetwork network = new(name);
        Directory.CreateDirectory(network.Stored);
        Directory.CreateDirectory(network.Ended);
        return network;
    }

    /// <summary>Unpacks a copy of a recorded network.</summary>
    public static async Task<OldNetwork> UnpackAsync(string version, string name)
    {
        OldNetwork network = new(name);
        string archive = Path.Combine(AppContext.BaseDirectory, "data", version, name + ".tar.gz");
        await using GZipStream tar = new(File.OpenRead(archive), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(tar, network.Root, overwriteFiles: true);
        return network;
    }

    public Task PackAsync(string folder) => ServerProcess.RunAsync(
        "tar", "-czf", Path.Combine(folder, Name + ".tar.gz"), "-C", Root, "--sort=name", "--owner=0", "--group=0",
        "--numeric-owner", ".");

    public void Dispose() => _folder.Dispose();
}
