using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Replication;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Journals;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Hosting.Process;

/// <summary>Reads the genesis from the journal or, failing that, from the genesis file. Otherwise creates one from the options.</summary>
internal sealed class GenesisSource(ServerOptions options, KeyRing keys)
{
    /// <param name="journal">The journal that this process's cluster writes.</param>
    /// <param name="given">The content of the genesis file, if there is one.</param>
    /// <exception cref="OptionException">The options contradict the journal, or cannot found a network.</exception>
    public async Task<Genesis> ResolveAsync(ILedgerJournal journal, Genesis? given, CancellationToken cancellationToken)
    {
        if (((journal as GuardedJournal)?.Stored ?? journal) is PostgresLedgerJournal database)
            await database.CheckConnectionAsync(cancellationToken);
        // In a cluster, only the process that orders the ledger writes the journal.
        if (!options.IsCluster)
            await journal.AcquireWriterAsync(cancellationToken);
        Genesis? sealedGenesis = options.ClusterSecret is null ? null : given;
        if ((await LedgerFounding.FindAsync(journal, cancellationToken) ?? sealedGenesis) is not { } found)
            return given ?? Found();

        TimeSpan epoch = TimeSpan.FromMilliseconds(found.EpochDurationMs);
        Require(given is null || NetworkId.Of(given) == NetworkId.Of(found), "--genesis", "another network's genesis");
        Require(options.Shards is null || options.Shards == found.Shards, "--shards", $"{found.Shards} shards");
        // With a cluster secret, --nodes only sets the number of nodes needed to found the cluster, which may have grown since.
        Require(options.Nodes is null || options.Nodes == found.Nodes.Length || options.ClusterSecret is not null,
            "--nodes", $"{found.Nodes.Length} nodes");
        Require(options.Epoch is null || options.Epoch == epoch, "--epoch", $"epochs of {found.EpochDurationMs} ms");
        return found;
    }

    private Genesis Found()
    {
        if (options.IsCluster)
        {
            throw new OptionException(
                "--genesis: the journal is empty, and the processes of a cluster start from one genesis file, "
                + "which `walrus genesis` writes.");
        }

        options.Data?.Founding.Set();
        RequireNodeRole();
        NetworkPlan plan = new()
        {
            Shards = options.Shards ?? ServerOptions.DefaultShards,
            Epoch = options.Epoch ?? ServerOptions.DefaultEpoch,
            NodeUrls = [.. Enumerable.Range(0, options.Nodes ?? ServerOptions.DefaultNodes).Select(new Listeners(options).NodeUrl)],
            Capacity = ProcessNodes.FindCapacity(options, options.Nodes ?? ServerOptions.DefaultNodes),
            OneProcess = true,
            NodesPerDisk = CountNodesPerDisk(),
            Tls = options.NodeTls == true,
            FundsS3 = !options.Dev,
            Development = options.Dev,
        };
        return NetworkFounder.Found(plan, keys);
    }

    private int CountNodesPerDisk()
    {
        int disks = options.Disks?.DistinctBy(folder => options.Hardware.FindMount(folder).Disk).Count() ?? 1;
        return (int)Math.Ceiling((double)(options.Nodes ?? ServerOptions.DefaultNodes) / disks);
    }

    private void RequireNodeRole()
    {
        if (options.Roles.HasFlag(ServerRoles.Node))
            return;
        (string role, string subject) = options.Roles.HasFlag(ServerRoles.Gateway) ? ("gateway", "a gateway")
            : options.Roles.HasFlag(ServerRoles.Dashboard) ? ("dashboard", "a dashboard")
            : ("s3", "S3");
        throw new OptionException($"--roles {role}: there is no network yet, and {subject} alone cannot found one. "
            + "Name its genesis file with --genesis; `walrus genesis` writes one.");
    }

    private void Require(bool holds, string option, string has)
    {
        if (!holds)
            throw new OptionException($"{option}: the network in {JournalPlace} has {has}, which is fixed at its genesis.");
    }

    private string JournalPlace => options.Journal switch
    {
        StorageKind.Postgres => "the database",
        StorageKind.Azure => "the blob storage",
        _ => options.LedgerFolder ?? options.DataFolder ?? "memory",
    };
}
