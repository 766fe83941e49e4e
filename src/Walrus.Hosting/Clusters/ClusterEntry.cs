using System.Net;
using System.Text;
using Walrus.Core.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Replication;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Clusters;

namespace Walrus.Hosting.Clusters;

/// <summary>
/// Joins a process to a cluster that uses a cluster secret. It determines the process's address and node name, imports any key files,
/// announces the node, and waits for the genesis. With <c>--nodes</c>, it writes the genesis itself once that many nodes are waiting.
/// </summary>
internal sealed class ClusterEntry(ServerOptions options, TimeProvider time, TextWriter console)
{
    /// <summary>Adds the node name that this data folder used before, unless the options specify a node.</summary>
    /// <exception cref="OptionException">The folder holds several nodes.</exception>
    public static ServerOptions RecallName(ServerOptions options)
    {
        if (options.HostsOneNode || !options.Roles.HasFlag(ServerRoles.Node) || options.Data is not { } data)
            return options;
        if (File.Exists(data.NodeName))
            return options with { NodeName = File.ReadAllText(data.NodeName).Trim() };
        string[] stores = [.. DiskFolders.ListStores(options).DistinctBy(Path.GetFileName)];
        string slivers = options.Disks is null ? StorageFactory.SliverFolder(options) : "--disks";
        return stores.Length <= 1
            ? options with { NodeName = stores.Select(Path.GetFileName).FirstOrDefault() }
            : throw new OptionException(
                $"--node-name: {slivers} holds {stores.Length} nodes, and a process with a secret hosts one. Name it.");
    }

    /// <summary>Returns the options completed with the discovered values, and the cluster's genesis and keys.</summary>
    /// <param name="given">The content of the <c>--genesis</c> file, for a network that uses key files.</param>
    public async Task<(ServerOptions Options, SealedFounding Founding)> EnterAsync(Genesis? given, CancellationToken cancellationToken)
    {
        await using ClusterRegistry registry = new(options.RegistryConnection!, options.ClusterSecret!);
        await registry.ReadAsync(cancellationToken);
        await ImportAsync(registry, given, cancellationToken);
        IPAddress address = options.ClusterAddress ?? await HostAddress.GuessAsync(registry.Host, cancellationToken);
        ServerOptions found = options with { Bind = options.IsBindGiven ? options.Bind : address };
        RequireReachable(await registry.ReadAsync(cancellationToken), address);

        AnnouncedNode? node =
            options.Roles.HasFlag(ServerRoles.Node) ? await AnnounceAsync(registry, found, address, cancellationToken) : null;
        SealedFounding founding = await WaitAsync(registry, node, address, cancellationToken);
        if (node is not null)
            found = found with { NodeName = node.Name, NodeIndex = null, NodePort = PortOf(options), PublicUrl = node.Url };
        return (found with { ClusterAddress = address }, founding);
    }

    private static int PortOf(ServerOptions options) => options.NodePort ?? options.NodeBasePort + (options.NodeIndex ?? 0);

    /// <summary>Imports existing key files, so that an operator can migrate a host just by adding the secret to its settings.</summary>
    private async Task ImportAsync(ClusterRegistry registry, Genesis? given, CancellationToken cancellationToken)
    {
        await using ILedgerJournal journal = new StorageFactory(options).CreateJournal();
        Genesis? existing = given ?? await LedgerFounding.FindAsync(journal, cancellationToken);
        if (SealedFounding.FindKeyFiles(options.KeysFolder).Length > 0)
            await registry.ImportAsync(options.KeysFolder!, existing, cancellationToken);
        if (existing is null)
            return;
        SealedFounding founding = (await registry.ReadAsync(cancellationToken)).Founding ?? throw ClusterRegistry.NotImported;
        if (NetworkId.Of(founding.Genesis) != NetworkId.Of(existing))
            throw new OptionException($"{(given is null ? "--journal" : "--genesis")}: the cluster in the database is another network.");
    }

    private async Task<AnnouncedNode> AnnounceAsync(
        ClusterRegistry registry, ServerOptions found, IPAddress address, CancellationToken cancellationToken)
    {
        int port = PortOf(options);
        // Check the port first, so that a node that cannot listen does not become a founding member.
        LocalPorts.RequireFree(new IPEndPoint(found.Bind, port), $"--node-port {port}");
        string name = options.NodeName ?? (options.NodeIndex is { } index ? NetworkFounder.NodeName(index) : "");
        Uri url = options.PublicUrl ?? new Uri($"http://{new IPEndPoint(address, port)}");
        if (options.NodeTls == true)
            url = new UriBuilder(url) { Scheme = Uri.UriSchemeHttps }.Uri;
        AnnouncedNode node = await registry.AnnounceAsync(new(name, url, address, ProcessNodes.FindCapacity(options)), cancellationToken);
        if (options.Data is { } data)
            Remember(data.NodeName, node.Name);
        await console.WriteLineAsync($"node name            {node.Name}", CancellationToken.None);
        return node;
    }

    private static void Remember(string file, string name)
    {
        if (File.Exists(file) && File.ReadAllText(file).Trim() == name)
            return;
        File.Delete(file);
        DurableFile.Create(file, Encoding.UTF8.GetBytes(name + "\n"));
    }

    private async Task<SealedFounding> WaitAsync(
        ClusterRegistry registry, AnnouncedNode? node, IPAddress address, CancellationToken cancellationToken)
    {
        ClusterPlan? plan = options.Nodes is { } nodes
            ? new(nodes, options.Shards ?? ServerOptions.DefaultShards, options.Epoch ?? ServerOptions.DefaultEpoch, options.Dev)
            : null;
        for (int shown = -1; ; await Task.Delay(ClusterRegistry.PollInterval, time, cancellationToken))
        {
            if (node is not null)
                await registry.AnnounceAsync(node, cancellationToken);
            ClusterState state =
                await (plan is null ? registry.ReadAsync(cancellationToken) : registry.TryFoundAsync(plan, cancellationToken));
            RequireReachable(state, address);
            if (state.Founding is { } founding)
                return founding;
            if (state.Founders.Count == shown)
                continue;
            shown = state.Founders.Count;
            await console.WriteLineAsync(plan is null
                ? $"waiting              for `walrus cluster init`; storage nodes so far: {shown}"
                : $"waiting              for storage nodes: {shown} of {plan.Nodes} have started", CancellationToken.None);
        }
    }

    /// <summary>
    /// Rejects a loopback address if the cluster has remote hosts. Address detection picks loopback on the database's own machine. An
    /// explicit loopback address is allowed once the cluster has been founded.
    /// </summary>
    private void RequireReachable(ClusterState state, IPAddress address)
    {
        bool isIntended = options.ClusterAddress is not null && state.Founding is not null;
        if (IPAddress.IsLoopback(address) && !isIntended && state.Remote is { } remote)
        {
            throw new OptionException($"--bind: {remote.Name} at {remote.Address} cannot reach this process at {address}. "
                + "Give the address that this machine has in the cluster's network.");
        }
    }
}
