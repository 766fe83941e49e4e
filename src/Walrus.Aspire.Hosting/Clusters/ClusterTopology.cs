using System.Data.Common;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Orleans;
using Walrus.Ledger.Founding;

namespace Aspire.Hosting;

/// <summary>
/// Connects server processes into one Orleans cluster with one ledger: a silo for each storage node, and one for the gateway, S3 and the
/// dashboard. <c>AsCluster</c> uses it for the packaged server, and the repository's AppHost for the server's project.
/// </summary>
/// <remarks>
/// On this machine, the processes share a genesis file and key files. Published processes derive their cluster from one secret instead.
/// The options are computed when a process starts, so the settings and the databases may be chosen after the processes were added.
/// </remarks>
internal sealed class ClusterTopology : IProviderConfiguration
{
    private const string GatewayName = "gateway";

    private readonly Func<ClusterSettings> _settings;
    private readonly OrleansService _orleans;

    /// <param name="secretName">The name of the parameter for the cluster secret.</param>
    public ClusterTopology(IDistributedApplicationBuilder application, string secretName, Func<ClusterSettings> settings)
    {
        _settings = settings;
        _orleans = application.AddOrleans("walrus").WithClusterId("walrus").WithServiceId("walrus").WithClustering(this);
        // The secret has no generated default, because a stateless pipeline would generate a new one on each run and overwrite the only
        // copy.
        Secret = application.ExecutionContext.IsPublishMode ? application.AddParameter(secretName, secret: true) : null;
    }

    /// <summary>The secret of a published cluster, or null on this machine.</summary>
    public IResourceBuilder<ParameterResource>? Secret { get; }

    /// <summary>The database for the membership, the ledger and S3's names. Without any database, they are files in the folder.</summary>
    public IResourceWithConnectionString? Postgres { get; set; }

    /// <summary>The storage for the membership and the ledger. It takes precedence over <see cref="Postgres"/>.</summary>
    public (IResourceWithConnectionString Tables, IResourceWithConnectionString Blobs)? Azure { get; set; }

    /// <summary>A PostgreSQL database only for S3's names.</summary>
    public IResourceWithConnectionString? Names { get; set; }

    private bool IsPublished => Secret is not null;

    /// <summary>Lists the resources that hold the ledger or S3's names. For a database, that is its server.</summary>
    public IEnumerable<IResource> ListDatabaseServers()
    {
        return new[] { Postgres, Azure?.Blobs, Names }.OfType<IResource>().Select(FindServer);

        static IResource FindServer(IResource resource) => resource is IResourceWithParent child ? FindServer(child.Parent) : resource;
    }

    public void AddNode<T>(IResourceBuilder<T> node, int index, EndpointReference gateway)
        where T : IResourceWithArgs, IResourceWithEnvironment, IResourceWithEndpoints
    {
        int port = _settings().NodePort(index);
        node.WithArgs("--roles", "node", "--node-index", $"{index}", "--node-base-port")
            .WithArgs(context => context.Args.Add($"{_settings().NodeBasePort}"));
        Join(node, NetworkFounder.NodeName(index));
        if (IsPublished)
        {
            // A published node serves TLS with its own key, so no proxy may terminate the connection.
            node.WithEndpoint(port, port, scheme: "tcp", name: "node", isProxied: false);
            return;
        }

        // The node writes this URL to the ledger, so it may have another port than at the network's first start.
        node.WithArgs("--public-url").WithArgs(context => context.Args.Add(_settings().NodeUrl(index)))
            .WithHttpEndpoint(port, port, isProxied: false)
            .WithUrlForEndpoint("http", static url => (url.Url, url.DisplayText) = ($"{url.Url}/v1/health", "Health and shards"));
        ServerHealth.MonitorProcess(node);
        DevelopmentCommands.AddFaults(node, index, gateway);
    }

    /// <summary>Adds the gateway. It does not wait for the nodes, so it also starts while some of them are down.</summary>
    /// <param name="options">Further options of the server.</param>
    public void AddGateway<T>(IResourceBuilder<T> gateway, params string[] options)
        where T : IResourceWithArgs, IResourceWithEnvironment, IResourceWithEndpoints
    {
        gateway.WithArgs(["--roles", "gateway,dashboard,s3", .. options]);
        Join(gateway, GatewayName);
    }

    /// <summary>Tells a silo where the cluster keeps its membership. Orleans' integration calls this for each process.</summary>
    void IProviderConfiguration.ConfigureResource<T>(IResourceBuilder<T> resourceBuilder, string configurationSectionName) =>
        resourceBuilder.WithEnvironment(context =>
        {
            foreach ((string name, string value) in DescribeMembership())
                context.EnvironmentVariables[$"Orleans__{configurationSectionName}__{name}"] = value;
            if (Azure is var (tables, blobs))
            {
                Connect(context, "tables", tables);
                Connect(context, "blobs", blobs);
            }
            else if (Postgres is not null)
            {
                Connect(context, "walrusdb", Postgres);
            }
        });

    private void Join<T>(IResourceBuilder<T> server, string name)
        where T : IResourceWithArgs, IResourceWithEnvironment, IResourceWithEndpoints
    {
        server.WithArgs(context => Array.ForEach(ListOptions(name), context.Args.Add))
            .WithReference(_orleans)
            .WithUrlForEndpoint("orleans-silo", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .WithUrlForEndpoint("orleans-gateway", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
            .WithEnvironment(context =>
            {
                // Published nodes need this database too, because they register themselves in the only one that is available.
                if ((Names ?? (Azure is null ? null : Postgres)) is { } names && (name == GatewayName || IsPublished))
                    Connect(context, "s3db", names);
            });
        if (Secret is not null)
            server.WithEnvironment("Walrus__ClusterSecret", Secret);
    }

    private string[] ListOptions(string name)
    {
        ClusterSettings settings = _settings();
        string[] epoch = settings.Epoch is { } duration ? ["--epoch", $"{(long)duration.TotalMilliseconds}ms"] : [];
        string[] founding = IsPublished
            ? ["--nodes", $"{settings.Nodes}", "--shards", $"{settings.Shards}", .. epoch]
            : ["--genesis", settings.GenesisFile];
        string[] journal = Azure is not null ? ["--journal", "azure"]
            : Postgres is not null ? ["--journal", "postgres"]
            : ["--ledger-folder", settings.In("ledger")];
        return
        [
            "--data", settings.In(name), "--keys", settings.KeysFolder, .. founding, .. journal,
            "--bind", settings.Bind, "--dev", IsPublished ? "false" : "true",
        ];
    }

    private (string Name, string Value)[] DescribeMembership()
    {
        if (Azure is not null)
            return [("ProviderType", "AzureTableStorage"), ("ServiceKey", "tables")];
        if (Postgres is not null)
            return [("ProviderType", "AdoNet"), ("Invariant", "Npgsql"), ("ConnectionName", "walrusdb")];
        DbConnectionStringBuilder file = new() { ["Data Source"] = _settings().In("cluster.db") };
        return [("ProviderType", "AdoNet"), ("Invariant", "Microsoft.Data.Sqlite"), ("ConnectionString", file.ConnectionString)];
    }

    private static void Connect(EnvironmentCallbackContext context, string name, IResourceWithConnectionString database) =>
        context.EnvironmentVariables[$"ConnectionStrings__{name}"] = new ConnectionStringReference(database, optional: false);
}
