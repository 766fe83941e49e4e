using System.Globalization;
using Aspire.Hosting.Orleans;
using Walrus.AppHost;
using Walrus.AppHost.Deploying;

// Runs the storage network as separate processes. Each storage node and the gateway is a resource in one Orleans cluster with one ledger.
// "dotnet run --project AppHost" needs only the .NET SDK. See docs/reference/apphost.md for the settings.
IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions
{
    Args = args,
    DashboardApplicationName = "Walrus",
});
NetworkSettings network;
KubernetesSettings? kubernetes;
try
{
    network = NetworkSettings.Read(builder);
    kubernetes = network.IsPublished ? KubernetesSettings.Read(builder, network) : null;
    if (builder.ExecutionContext.IsRunMode)
    {
        NetworkPorts.RequireFree(network, builder.Configuration);
        NetworkFolder.Prepare(network);
    }
}
catch (SettingException invalid)
{
    Console.Error.WriteLine(invalid.Message);
    return 2;
}

if (kubernetes is not null)
{
    KubernetesEnvironment.Add(builder, network, kubernetes);
    builder.Build().Run();
    return 0;
}

if (network.Topology == Topology.Operators)
{
    OperatorTopology.Add(builder, network);
    builder.Build().Run();
    return 0;
}

SharedPlace shared = SharedPlace.Add(builder, network);
OrleansService cluster = builder.AddOrleans("walrus").WithClusterId("walrus").WithServiceId("walrus").WithClustering(shared.Members);

// For a local run, the AppHost writes a genesis and key files. Published processes derive their cluster from one secret instead. The secret
// has no generated default, because a stateless pipeline would generate a new one on each run and overwrite the only copy.
IResourceBuilder<ParameterResource>? secret = network.IsPublished ? builder.AddParameter("cluster-secret", secret: true) : null;

List<IResourceBuilder<ProjectResource>> nodes = [];
for (int index = 0; index < network.Nodes; index++)
{
    int port = network.NodePort(index);
    IResourceBuilder<ProjectResource> node = AddServer(
        $"node-{index}", "--roles", "node", "--node-index", Text(index), "--node-base-port", Text(network.NodeBasePort));
    // A published node serves TLS with its own key, so no proxy may terminate the connection.
    nodes.Add(network.IsPublished
        ? node.WithEndpoint(port, port, scheme: "tcp", name: "node", isProxied: false)
        : ServeHttp(node, port).WithUrlForEndpoint(
            "http", static url => (url.Url, url.DisplayText) = ($"{url.Url}/v1/health", "Health and shards")));
}

IResourceBuilder<ProjectResource> gateway = AddServer(
    "gateway", "--roles", "gateway,dashboard,s3", "--gateway-port", Text(network.GatewayPort), "--dashboard-port",
    Text(network.DashboardPort));
ServeHttp(gateway, network.GatewayPort)
    .WithExternalHttpEndpoints()
    .WithUrlForEndpoint("http", static url => (url.Url, url.DisplayText) = (url.Url + "/v1/ledger/info", "Ledger"))
    // The dashboard has no login, so add its endpoint after the call that makes the existing endpoints external.
    .WithHttpEndpoint(port: network.DashboardPort, targetPort: network.DashboardPort, name: "dashboard", isProxied: false)
    .WithUrlForEndpoint("dashboard", static url => url.DisplayText = "Dashboard of the network");
foreach (IResourceBuilder<ProjectResource> node in nodes)
    gateway.WaitFor(node);

if (network is { IsPublished: true, HasOpenGateway: false })
    gateway.WithEnvironment(ComposeEnvironment.TokenVariable, builder.AddParameter("token-secret", secret: true));

if (network.S3Database is { } names)
{
    gateway.WithHttpEndpoint(network.S3Port, network.S3Port, "s3", "Walrus__S3Port", isProxied: false)
        .WithEndpoint("s3", endpoint => endpoint.IsExternal = network.IsPublished)
        .WithUrlForEndpoint("s3", static url => url.DisplayText = "S3");
    if (network.S3Encoding is { } encoding)
        gateway.WithEnvironment("Walrus__S3Encoding", encoding);
    if (!shared.Connections.Any(connection => connection.Resource.Name == names))
    {
        // Published nodes register themselves in this database, because it is the only one available.
        IResourceBuilder<IResourceWithConnectionString> database = builder.AddConnectionString(names);
        foreach (IResourceBuilder<ProjectResource> server in network.IsPublished ? nodes.Append(gateway) : [gateway])
            server.WithReference(database);
    }
}

if (builder.ExecutionContext.IsRunMode)
{
    DevelopmentCommands.Add(gateway, nodes);
    QuietConsole.Prepare(builder, gateway, whyNoS3: "a cluster needs PostgreSQL for its names; set ConnectionStrings:s3db");
}
else
{
    ComposeEnvironment.Add(builder, network);
}

builder.Build().Run();
return 0;

IResourceBuilder<ProjectResource> AddServer(string name, params string[] role)
{
    IResourceBuilder<ProjectResource> server = builder.AddProject<Projects.Walrus_Server>(name)
        .PublishAsDockerFile(container => UseImage(container, name))
        .WithArgs(role)
        .WithArgs("--data", network.In(name), "--keys", network.KeysFolder)
        .WithArgs(FoundingOptions())
        .WithArgs([.. shared.Journal])
        .WithArgs("--bind", network.Bind, "--dev", builder.ExecutionContext.IsRunMode ? "true" : "false")
        .WithReference(cluster)
        .WithUrlForEndpoint("orleans-silo", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly)
        .WithUrlForEndpoint("orleans-gateway", static url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly);
    if (secret is not null)
        server.WithEnvironment("Walrus__ClusterSecret", secret);
    return shared.Connections.Aggregate(server, static (resource, connection) => resource.WithReference(connection));
}

string[] FoundingOptions()
{
    if (!network.IsPublished)
        return ["--genesis", network.GenesisFile];
    string[] epoch = network.Epoch is { } given ? ["--epoch", $"{(long)given.TotalMilliseconds}ms"] : [];
    return ["--nodes", Text(network.Nodes), "--shards", Text(network.Shards), .. epoch];
}

static IResourceBuilder<ProjectResource> ServeHttp(IResourceBuilder<ProjectResource> server, int port) =>
    server.WithHttpEndpoint(port: port, targetPort: port, isProxied: false).WithHttpHealthCheck("/health");

// A manifest supports volumes only for containers. The SDK builds the image, so no Dockerfile is needed.
void UseImage(IResourceBuilder<ContainerResource> container, string name)
{
    container.Resource.Annotations.Remove(container.Resource.Annotations.OfType<DockerfileBuildAnnotation>().Single());
    container.WithImage(network.Image).WithVolume(name, network.Data);
}

static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
