using System.Net;
using Npgsql;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.Hosting.Parts;

/// <summary>Why S3 cannot run.</summary>
/// <param name="Reason">A one-line message for the operator.</param>
/// <param name="IsKeyLost">Whether the file with the buckets' key is missing or unusable. Otherwise S3 was never set up.</param>
internal sealed record S3Obstacle(string Reason, bool IsKeyLost);

/// <summary>The S3 interface of a process. Without an endpoint it does not listen, and the host calls it in memory.</summary>
internal sealed record S3Parts(S3Setup Setup, IPEndPoint? Endpoint = null)
{
    /// <summary>Whether the port was set explicitly. If not, a free port is used when this one is taken.</summary>
    public bool IsPortGiven { get; init; }

    /// <summary>The URL of a proxy in front of S3.</summary>
    public Uri? PublicUrl { get; init; }

    /// <summary>The file from which <c>walrus s3</c> takes the address and the root key.</summary>
    public string? EnvironmentFile { get; init; }

    /// <inheritdoc cref="Files.DataFolder.S3Unused"/>
    internal string? UnusedFile { get; init; }

    /// <summary>Whether S3's catalog is discarded when the process exits, because its ledger is in memory.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>Whether S3 serves the metrics, because the process has no other listener.</summary>
    public bool ServesMetrics { get; init; }

    /// <summary>
    /// Opens the key and chooses the database. If S3 cannot run, returns a one-line reason, and the process serves its other roles.
    /// </summary>
    public static (S3Parts? Parts, S3Obstacle? Obstacle) Open(
        ServerOptions options, KeyRing keys, string spoolFolder, Ed25519Account? sponsor)
    {
        bool isTemporary = options is { Journal: StorageKind.Memory, Ledger: null };
        string? postgres = isTemporary ? null : PostgresOf(options);
        if (postgres is null && !isTemporary && options.DataFolder is null)
            return Off($"a process without a data folder needs PostgreSQL for its names; set ConnectionStrings:{ServerOptions.S3Name}");
        if (postgres is null && !isTemporary && !KeepsNamesLocally(options))
            return Off($"a cluster needs PostgreSQL for its names; set ConnectionStrings:{ServerOptions.S3Name}, "
                + "or give only one process --roles gateway,s3");
        if (!isTemporary && keys.BucketsFile is null && !keys.Derives)
            return Off("its key would be lost with this process; name a folder with --keys");

        string folder = isTemporary
            ? Path.Combine(Path.GetTempPath(), $"walrus-s3-{Path.GetRandomFileName()}")
            : new DataFolder(options.DataFolder ?? spoolFolder).S3;
        if (Directory.Exists(folder) && !keys.Derives && !File.Exists(keys.BucketsFile))
            return KeyLost($"'{keys.BucketsFile}' is missing, and no new key can open the buckets; restore it from a backup of the keys");

        try
        {
            S3Setup opened = new()
            {
                Settings = options.S3Settings,
                Gateway = options.GatewaySettings,
                Key = new MasterKey(keys.Buckets()),
                Folder = folder,
                PostgresConnection = postgres,
                SpoolFolder = spoolFolder,
                Sponsor = sponsor,
                SavesAtStop = !isTemporary,
                BucketMetrics = options.S3BucketMetrics,
            };
            DeclaredKeyOptions.RefuseRootId(opened);
            return (new S3Parts(opened, new Listeners(options).S3)
            {
                IsPortGiven = options.S3Port is not null,
                PublicUrl = options.S3Url,
                EnvironmentFile = options.Data?.S3Environment,
                UnusedFile = options.Data?.S3Unused,
                IsTemporary = isTemporary,
                ServesMetrics = options.Roles == ServerRoles.S3,
            }, null);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return KeyLost($"'{keys.BucketsFile}' cannot be read or created: {ex.Message}");
        }

        (S3Parts?, S3Obstacle?) KeyLost(string reason) => Off(reason, isKeyLost: keys.BucketsFile is not null);

        (S3Parts?, S3Obstacle?) Off(string reason, bool isKeyLost = false) => options.Roles == ServerRoles.S3
            ? throw new OptionException($"--roles s3: {reason}.")
            : (null, new S3Obstacle(reason, isKeyLost));
    }

    /// <summary>Opens S3's catalog for a backup or a restore. Returns null if no database is configured.</summary>
    public static CatalogBackup? OpenCatalog(ServerOptions options) => PostgresOf(options) switch
    {
        { } postgres => CatalogBackup.ForPostgres(postgres),
        _ when options.Data is { } data && KeepsNamesLocally(options) => CatalogBackup.ForSqlite(data.S3),
        _ => null,
    };

    /// <summary>Returns the PostgreSQL connection string for S3's catalog, or null if the catalog is in the data folder.</summary>
    internal static string? PostgresOf(ServerOptions options)
    {
        if (options.S3Connection is not { } own)
            return options.IsCluster || options.Journal == StorageKind.Postgres ? options.PostgresConnection : null;
        StorageFactory.Connect(ServerOptions.S3Name, () => new NpgsqlConnectionStringBuilder(own));
        return own;
    }

    /// <summary>
    /// Returns whether S3's names may be in the data folder. Only one process of a cluster can have them, and <c>CatalogFence</c> stops any
    /// other. The default roles therefore do not start a new database in a cluster.
    /// </summary>
    private static bool KeepsNamesLocally(ServerOptions options) => !options.IsCluster
        || (options.Roles != ServerRoles.All && options.Roles.HasFlag(ServerRoles.S3))
        || File.Exists(SqliteEngine.FileIn(options.Data!.S3));
}
