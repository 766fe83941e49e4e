using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

// Methods that run a network as a cluster, and choose its databases.
public static partial class WalrusBuilderExtensions
{
    private const int UsualClusterNodes = 4;

    /// <summary>
    /// Runs each storage node as an Orleans silo in its own process, with a child resource such as <c>storage-node-0</c>. The network's
    /// own resource becomes the gateway, with S3 and the dashboard. The cluster needs no database until it is published.
    /// </summary>
    /// <param name="builder">The network.</param>
    /// <param name="nodes">The number of storage nodes, or null for that of an earlier <see cref="WithNodes"/>, or else four.</param>
    /// <param name="configureNode">Configures the resource of each storage node.</param>
    /// <example><code>
    /// var storage = builder.AddWalrus("storage").AsCluster().WithDataFolder("../data");
    /// </code></example>
    public static IResourceBuilder<WalrusResource> AsCluster(
        this IResourceBuilder<WalrusResource> builder, int? nodes = null,
        Action<IResourceBuilder<ExecutableResource>>? configureNode = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        WalrusResource network = builder.Resource;
        if (network.Cluster is not null)
            throw new InvalidOperationException($"'{network.Name}' is already a cluster.");

        builder.WithNodes(nodes ?? network.ChosenNodes ?? UsualClusterNodes, network.Shards);
        network.Cluster = new WalrusCluster(builder, FindServer(builder.ApplicationBuilder), configureNode);
        if (network.Existing is not null)
            network.Cluster.Withdraw();
        return builder;
    }

    /// <summary>
    /// Keeps a cluster's membership, its ledger and S3's names in a PostgreSQL database, and waits for that database. It must be empty at
    /// the first start. Slivers stay on the nodes' disks.
    /// </summary>
    /// <param name="builder">The cluster.</param>
    /// <param name="database">A database resource, or a connection string.</param>
    /// <example><code>
    /// var database = builder.AddPostgres("postgres").WithDataVolume().AddDatabase("walrusdb");
    /// builder.AddWalrus("storage").AsCluster().WithDataFolder("../data").WithPostgres(database);
    /// </code></example>
    public static IResourceBuilder<WalrusResource> WithPostgres(
        this IResourceBuilder<WalrusResource> builder, IResourceBuilder<IResourceWithConnectionString> database)
    {
        ArgumentNullException.ThrowIfNull(database);
        WalrusCluster cluster = RequireCluster(builder, nameof(WithPostgres));
        cluster.Topology.Postgres = database.Resource;
        cluster.DependOn(database);
        return builder;
    }

    /// <summary>
    /// Keeps a cluster's membership in Azure tables and its ledger in Azure blobs, and waits for both. A published cluster also needs
    /// <see cref="WithPostgres"/>, which then holds S3's names and the list of hosts.
    /// </summary>
    /// <param name="builder">The cluster.</param>
    /// <param name="tables">A table service resource, or a connection string.</param>
    /// <param name="blobs">A blob service resource, or a connection string.</param>
    public static IResourceBuilder<WalrusResource> WithAzureStorage(
        this IResourceBuilder<WalrusResource> builder,
        IResourceBuilder<IResourceWithConnectionString> tables, IResourceBuilder<IResourceWithConnectionString> blobs)
    {
        ArgumentNullException.ThrowIfNull(tables);
        ArgumentNullException.ThrowIfNull(blobs);
        WalrusCluster cluster = RequireCluster(builder, nameof(WithAzureStorage));
        cluster.Topology.Azure = (tables.Resource, blobs.Resource);
        cluster.DependOn(tables);
        cluster.DependOn(blobs);
        return builder;
    }

    private static WalrusCluster RequireCluster(IResourceBuilder<WalrusResource> builder, string method)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Resource.Cluster
            ?? throw new InvalidOperationException($"'{builder.Resource.Name}' is not a cluster. Call AsCluster before {method}.");
    }
}
