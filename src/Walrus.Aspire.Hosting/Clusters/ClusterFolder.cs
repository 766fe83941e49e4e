using Aspire.Hosting.ApplicationModel;
using Walrus.Core;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Aspire.Hosting;

/// <summary>The folder that the processes of a cluster share on this machine. Without a data folder, it lasts for one run.</summary>
internal sealed class ClusterFolder(WalrusResource network)
{
    private readonly string _temporary = System.IO.Path.Combine(
        System.IO.Path.GetTempPath(), $"walrus-cluster-{System.IO.Path.GetRandomFileName()}");

    private readonly Lock _founding = new();

    public string Path => network.DataFolder ?? _temporary;

    /// <summary>Returns whether a cluster has run in a folder. One process would find the ledger there, but none of the slivers.</summary>
    public static bool HoldsCluster(string folder) =>
        File.Exists(System.IO.Path.Combine(folder, "genesis.bin")) && Directory.Exists(System.IO.Path.Combine(folder, "node-0"));

    public static bool IsContainerWithoutVolume(IResource server) =>
        server.IsContainer() && !server.Annotations.OfType<ContainerMountAnnotation>().Any(static mount => !mount.IsReadOnly);

    /// <summary>Returns whether a node is not in the genesis, and has never run.</summary>
    public static bool IsNewcomer(ClusterSettings settings, int index) =>
        index >= settings.ReadGenesis()!.Nodes.Length && !HasRun(settings, index);

    /// <summary>Stops the application unless the folder and the databases last equally long.</summary>
    public void RequireSameLifetime(ClusterTopology topology)
    {
        foreach (IResource server in topology.ListDatabaseServers())
            RequireSameLifetime(server);
    }

    /// <summary>Founds the network, unless the folder already has it.</summary>
    /// <exception cref="DistributedApplicationException">The folder has a network that does not fit the settings.</exception>
    public void Found(ClusterSettings settings, ClusterTopology topology)
    {
        lock (_founding)
        {
            if (ReadGenesis(settings) is { } genesis)
            {
                RequireFitting(genesis, settings, topology);
                return;
            }

            if (Directory.Exists(settings.In("ledger")) || HasRun(settings, index: 0))
                throw Refuse("has a network that ran in one process, or a cluster that has lost its genesis.bin. Use another folder.");
            if (OperatingSystem.IsWindows())
                Directory.CreateDirectory(Path);
            else
                Directory.CreateDirectory(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            settings.WriteGenesis(settings.Found(settings.Plan()));
        }
    }

    public void DeleteTemporary()
    {
        try
        {
            if (Directory.Exists(_temporary))
                Directory.Delete(_temporary, recursive: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"The temporary folder '{_temporary}' of '{network.Name}' could not be deleted: {exception.Message}");
        }
    }

    private static bool HasRun(ClusterSettings settings, int index) => Directory.Exists(settings.In(NetworkFounder.NodeName(index)));

    private void RequireFitting(Genesis genesis, ClusterSettings settings, ClusterTopology topology)
    {
        int nodes = genesis.Nodes.Length;
        while (HasRun(settings, nodes))
            nodes++;
        if (nodes > settings.Nodes || genesis.Shards != settings.Shards)
        {
            throw Refuse($"has a cluster of {nodes} nodes and {genesis.Shards} shards, which can only get more nodes. "
                + $"Call .WithNodes({Math.Max(nodes, settings.Nodes)}, shards: {genesis.Shards}).AsCluster(), or use another folder.");
        }

        if (topology.ListDatabaseServers().Any() && Directory.Exists(settings.In("ledger")))
        {
            throw Refuse("has a cluster that keeps its ledger there, and cannot move it to a database. Use another folder, or add the "
                + "database only if (builder.ExecutionContext.IsPublishMode).");
        }
    }

    /// <summary>The database is useless without the keys and slivers in the folder, and they are useless without the database.</summary>
    private void RequireSameLifetime(IResource server)
    {
        bool isTemporary = IsContainerWithoutVolume(server)
            && !server.Annotations.OfType<ContainerLifetimeAnnotation>().Any(static kept => kept.Lifetime == ContainerLifetime.Persistent);

        if (isTemporary && network.DataFolder is not null)
        {
            throw new DistributedApplicationException(
                $"'{network.Name}' has a data folder, but its files could not be read again, because '{server.Name}' loses its data when "
                + $"it stops. Add .WithDataVolume() to '{server.Name}'.");
        }

        if (!isTemporary && network.DataFolder is null)
        {
            throw new DistributedApplicationException(
                $"'{server.Name}' outlives this run, but the keys and slivers of '{network.Name}' would not. "
                + $"Add .WithDataFolder(\"data\") to '{network.Name}'.");
        }
    }

    private Genesis? ReadGenesis(ClusterSettings settings)
    {
        try
        {
            return settings.ReadGenesis();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ProtocolException)
        {
            throw Refuse($"has a genesis.bin that cannot be read: {exception.Message}");
        }
    }

    private DistributedApplicationException Refuse(string reason) => new($"The folder '{Path}' of '{network.Name}' {reason}");
}
