using Walrus.Core.Files;
using Walrus.Hosting.Cloud;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Stores;

namespace Walrus.Hosting.Start;

/// <summary>
/// Prevents a restored copy of a server from using the original's stores. Both ledgers belong to the same network, so no other check can
/// distinguish them, and each server would delete data that the other needs. A data folder may open stores that it has never used only with
/// <c>--take-over</c>.
/// </summary>
internal sealed class Takeover(ServerOptions options)
{
    private string? NamesFile => options.Data?.RestoredNames;

    /// <summary>The PostgreSQL database that holds S3's catalog, or null if the catalog is in the data folder.</summary>
    private string? NamesDatabase => S3Parts.PostgresOf(options) is null ? null : S3Parts.OpenCatalog(options)!.Place;

    /// <summary>
    /// Whether this process opens all slivers that it finds. A shared storage account may also contain the slivers of other processes.
    /// </summary>
    public bool OpensSlivers => options.Roles.HasFlag(ServerRoles.Node) && (options.ClusterSecret is null || options.HostsOneNode);

    /// <summary>
    /// Whether the operator has confirmed, now or since the last start, that this data folder replaces the original server.
    /// </summary>
    public bool IsAllowed => options.TakesOver || options.Data is { TookOver.IsSet: true };

    /// <summary>Whether no server has run in the data folder.</summary>
    public bool IsNewFolder => options.Data is not { } data || !(HasOwnCheckpoints(data.Checkpoints) || Directory.Exists(data.Events));

    /// <summary>Builds the error message for a description such as "the slivers in …".</summary>
    public static string Explain(string data) =>
        $"Another data folder has used {data}, and a restored copy would delete data that its server needs. "
        + "If this folder replaces that one, add --take-over. To practice a restore, leave out its disks and connection strings.";

    /// <summary>Whether the trace refers to external slivers that this data folder has never opened.</summary>
    public bool IsOfAnotherFolder(LedgerTrace trace) => trace switch
    {
        { AzureNode: { } node } => !Directory.Exists(SliverAccounts.IndexFolder(options, node)),
        { Folder: { } store } => !IsKnownDisk(Path.GetDirectoryName(Path.GetDirectoryName(store))!),
        _ => false,
    };

    /// <summary>Describes a running server that uses some of these slivers in Azure; null if there is none.</summary>
    public async Task<string?> FindUserAsync(IEnumerable<LedgerTrace> traces, CancellationToken cancellationToken)
    {
        foreach (LedgerTrace trace in traces)
        {
            if (trace.AzureNode is { } node && await new SliverAccounts(options).MarksOf(node).FindHostAsync(cancellationToken) is { } host)
                return $"A server on {host} uses {trace.Data}, or was killed less than a minute ago";
        }

        return null;
    }

    /// <summary>Records <c>--take-over</c> in the data folder, so that it stays in effect until a start has succeeded.</summary>
    public void Remember()
    {
        if (options.TakesOver)
            options.Data?.TookOver.Set();
    }

    /// <summary>Records in a new data folder which database the restore uses for S3's catalog.</summary>
    public void RememberNames()
    {
        if (NamesFile is { } file && (IsNewFolder || File.Exists(file)))
            DurableFile.Replace(file, NamesDatabase ?? "");
    }

    /// <summary>
    /// Returns the database that the restore has used for S3's catalog, and the one that is configured. Returns null unless a restored data
    /// folder starts with a PostgreSQL database for the first time.
    /// </summary>
    public (string Restored, string Configured)? FindNamesDatabase() =>
        options.Roles.HasFlag(ServerRoles.S3) && File.Exists(NamesFile) && NamesDatabase is { } database
            ? (File.ReadAllText(NamesFile), database)
            : null;

    /// <summary>
    /// Returns whether a server has used this checkpoint folder. Committee hand-over files do not count, because a restore writes them too.
    /// </summary>
    private static bool HasOwnCheckpoints(string folder)
    {
        if (!Directory.Exists(folder))
            return false;
        int handovers = Directory.GetFiles(folder, "handover-*").Length;
        return handovers == 0 || Directory.GetFiles(folder).Length > handovers;
    }

    private bool IsKnownDisk(string disk)
    {
        string data = options.DataFolder!, label = DiskFolders.Label(disk);
        Guid? id = File.Exists(label) && Guid.TryParse(File.ReadAllText(label), out Guid parsed) ? parsed : null;
        return DiskFolders.AreSame(disk, data) || DiskRecord.Read(data).Disks.Any(known => known.Id == id || known.Folder == disk);
    }
}
