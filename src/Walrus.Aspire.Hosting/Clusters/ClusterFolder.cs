using Aspire.Hosting.ApplicationModel;
using Walrus.Core;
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

    /// <summary>Stops the application if the folder has another network, or if the folder and the database do not last equally.</summary>
    public void Check(ClusterSettings settings, ClusterTopology topology)
    {
        foreach (IResource server in topology.ListDatabaseServers())
            RequireSameLifetime(server);

        if (ReadGenesis(settings) is not { } genesis)
        {
            if (Directory.Exists(settings.In("ledger")) || Directory.Exists(settings.In("node-0")))
                throw Refuse("has a network that ran in one process, or a cluster that has lost its genesis.bin. Use another folder.");
        }
        else if (genesis.Nodes.Length != settings.Nodes || genesis.Shards != settings.Shards)
        {
            throw Refuse($"has a cluster of {genesis.Nodes.Length} nodes and {genesis.Shards} shards. "
                + $"Call .WithNodes({genesis.Nodes.Length}, shards: {genesis.Shards}).AsCluster(), or use another folder.");
        }
        else if (topology.ListDatabaseServers().Any() && Directory.Exists(settings.In("ledger")))
        {
            throw Refuse("has a cluster that keeps its ledger there, and cannot move it to a database. Use another folder, or add the "
                + "database only if (builder.ExecutionContext.IsPublishMode).");
        }
    }

    /// <summary>Founds the network, unless the folder already has it.</summary>
    public void Found(ClusterSettings settings)
    {
        lock (_founding)
        {
            if (File.Exists(settings.GenesisFile))
                return;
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
