using System.Diagnostics;
using Walrus.Client.Founding;

namespace Walrus.Server.Tests;

/// <summary>
/// A network that an earlier version of the server left in <c>tests/data</c>, unpacked for one test: the data folder, the blobs that must
/// be there (each a file named by its blob id), and those that had ended.
/// </summary>
internal sealed class OldNetwork : IDisposable
{
    /// <summary>Stopped by SIGTERM; journal and slivers in the data folder.</summary>
    public const string Stopped = "stopped";

    /// <summary>Killed, with a voucher that was not settled; journal and slivers in the data folder.</summary>
    public const string Killed = "killed";

    /// <summary>Founded by <c>walrus genesis</c>; the journal was in PostgreSQL and is a dump.</summary>
    public const string Postgres = "postgres";

    /// <summary>Journal and slivers were in Azure Storage, and are files of a folder for each container.</summary>
    public const string Azure = "azure";

    /// <summary>S3 buckets, with their names in SQLite and in snapshots.</summary>
    public const string Buckets = "buckets";

    /// <summary>The same buckets, with the journal and the names in a dump of PostgreSQL.</summary>
    public const string BucketsInPostgres = "buckets-postgres";

    /// <summary>Files that belong to no running network.</summary>
    public const string Files = "files";

    // The ledger names the nodes by their ports. These are behind those that ServerPorts comes to, and below those that the system hands
    // out.
    private const int FirstPort = 31_900;
    private const int NodesAtMost = 10;

    private readonly DataFolder _folder = new();

    private OldNetwork(string name) => Name = name;

    public string Name { get; }

    public string Root => _folder.Path;

    public string Data => Path.Combine(Root, "data");

    public string Keys => Path.Combine(Data, "keys");

    public string Stored => Path.Combine(Root, "blobs");

    public string Ended => Path.Combine(Root, "ended");

    public string GenesisFile => Path.Combine(Root, "genesis.bin");

    public string Dump => Path.Combine(Root, "ledger.sql");

    public string Cloud => Path.Combine(Root, "cloud");

    /// <summary>URL of an upload that was under way when the network stopped; version 1 had none.</summary>
    public string UploadPlace => Path.Combine(Root, "upload.url");

    /// <summary>All bytes of that upload, those included that had not been sent.</summary>
    public string UploadBody => Path.Combine(Root, "upload.body");

    /// <summary>Where the first storage node listens, the others behind it.</summary>
    public int NodePort => FirstPort + NodesAtMost * Array.IndexOf([Stopped, Killed, Postgres, Azure, Buckets, BucketsInPostgres], Name);

    public KeyRing OpenKeys() => new(Keys, seed: null);

    /// <summary>An empty one, to be filled and packed.</summary>
    public static OldNetwork Create(string name)
    {
        OldNetwork network = new(name);
        Directory.CreateDirectory(network.Stored);
        Directory.CreateDirectory(network.Ended);
        return network;
    }

    /// <summary>A copy of the one that was packed.</summary>
    public static async Task<OldNetwork> UnpackAsync(string version, string name)
    {
        OldNetwork network = new(name);
        // The program keeps modes and holes, which the classes of .NET do not.
        await TarAsync(
            "-xzpf", Path.Combine(AppContext.BaseDirectory, "data", version, name + ".tar.gz"), "-C", network.Root, "--no-same-owner");
        return network;
    }

    public Task PackAsync(string folder) =>
        TarAsync(
            "-czSf", Path.Combine(folder, Name + ".tar.gz"), "-C", Root, "--sort=name", "--owner=0", "--group=0", "--numeric-owner", ".");

    public void Dispose() => _folder.Dispose();

    private static async Task TarAsync(params string[] arguments)
    {
        using Process tar = Process.Start(new ProcessStartInfo("tar", arguments) { RedirectStandardError = true })!;
        string error = await tar.StandardError.ReadToEndAsync();
        await tar.WaitForExitAsync();
        Assert.True(tar.ExitCode == 0, error);
    }
}
