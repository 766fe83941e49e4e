using Walrus.Ledger.Founding;

namespace Walrus.AppHost;

/// <summary>
/// The cluster that <c>AsCluster</c> gives to an application, but made of the server's project, so that a debugger can attach to it.
/// </summary>
internal static class ServerCluster
{
    public static void Add(IDistributedApplicationBuilder builder, NetworkSettings network)
    {
        IResourceWithConnectionString? postgres = network.Topology == Topology.Postgres ? Connect("walrusdb") : null;
        ClusterTopology topology = new(builder, "cluster-secret", () => network)
        {
            Postgres = postgres,
            Azure = network.Topology == Topology.Azure ? (Connect("tables"), Connect("blobs")) : null,
            Names = network.HasS3Database ? Connect("s3db") : null,
        };

        IResourceBuilder<ProjectResource>[] nodes =
            [.. Enumerable.Range(0, network.Nodes).Select(index => AddServer(builder, network, NetworkFounder.NodeName(index)))];
        IResourceBuilder<ProjectResource> gateway = AddServer(builder, network, "gateway");
        topology.AddGateway(gateway, "--gateway-port", $"{network.GatewayPort}", "--dashboard-port", $"{network.DashboardPort}");
        AddEndpoints(gateway, network);
        AddNotifyUrl(builder, network, gateway);
        foreach ((int index, IResourceBuilder<ProjectResource> node) in nodes.Index())
            topology.AddNode(node, index, gateway.GetEndpoint("http"));

        if (network.IsPublished)
        {
            Array.ForEach(nodes, node => gateway.WaitFor(node));
            ComposeEnvironment.Add(builder, network);
            return;
        }

        gateway.WithUrlForEndpoint("http", static _ => new() { Url = "/dev/v1/nodes", DisplayText = "Nodes and their shards" });
        ServerHealth.MonitorNetwork(gateway);
        DevelopmentCommands.AddClock(gateway);
        QuietConsole.Prepare(builder, gateway, network);

        IResourceWithConnectionString Connect(string name) => builder.AddConnectionString(name).Resource;
    }

    /// <summary>Passes <c>Walrus:NotifyUrl</c> on as a secret, which Aspire's dashboard hides and no published file contains.</summary>
    public static void AddNotifyUrl(
        IDistributedApplicationBuilder builder, NetworkSettings network, params IResourceBuilder<ProjectResource>[] gateways)
    {
        if (!network.HasNotifyUrl)
            return;
        IResourceBuilder<ParameterResource> url = builder.AddParameterFromConfiguration("notify-url", "Walrus:NotifyUrl", secret: true);
        foreach (IResourceBuilder<ProjectResource> gateway in gateways)
            gateway.WithEnvironment("Walrus__NotifyUrl", url);
    }

    // A manifest supports volumes only for containers. The SDK builds the image, so no Dockerfile is needed.
    private static IResourceBuilder<ProjectResource> AddServer(
        IDistributedApplicationBuilder builder, NetworkSettings network, string name) =>
        builder.AddProject<Projects.Walrus_Server>(name).PublishAsDockerFile(container =>
        {
            container.Resource.Annotations.Remove(container.Resource.Annotations.OfType<DockerfileBuildAnnotation>().Single());
            container.WithImage(network.Image).WithVolume(name, network.Data);
        });

    private static void AddAccess(IResourceBuilder<ProjectResource> gateway, NetworkSettings network)
    {
        IDistributedApplicationBuilder builder = gateway.ApplicationBuilder;
        gateway.WithEnvironment("Walrus__DashboardToken", builder.AddParameter("dashboard-token", secret: true));
        if (network.HasOpenGateway)
            gateway.WithEnvironment("Walrus__OpenGateway", "true");
        else
            gateway.WithEnvironment("Walrus__JwtDecodeSecret", builder.AddParameter("token-secret", secret: true));
    }

    private static void AddEndpoints(IResourceBuilder<ProjectResource> gateway, NetworkSettings network)
    {
        gateway.WithHttpEndpoint(network.GatewayPort, network.GatewayPort, isProxied: false)
            .WithEndpoint("http", endpoint => endpoint.IsExternal = network.ExposesCleartext)
            .WithUrlForEndpoint("http", static url => (url.Url, url.DisplayText) = (url.Url + "/v1/ledger/info", "Ledger"))
            .WithHttpEndpoint(network.DashboardPort, network.DashboardPort, "dashboard", isProxied: false)
            .WithUrlForEndpoint("dashboard", static url => url.DisplayText = "Dashboard of the network");
        if (network.IsPublished)
            AddAccess(gateway, network);

        gateway.WithHttpEndpoint(network.S3Port, network.S3Port, "s3", "Walrus__S3Port", isProxied: false)
            .WithEndpoint("s3", endpoint => endpoint.IsExternal = network.ExposesCleartext)
            .WithUrlForEndpoint("s3", static url => url.DisplayText = "S3");
        if ((network.S3Encoding ?? (network.IsPublished ? "balanced" : null)) is { } encoding)
            gateway.WithEnvironment(ComposeEnvironment.EncodingVariable, encoding);

        // An existing deployment names its encoding, and so keeps the server's other default too.
        if (network is { IsPublished: true, S3Encoding: null })
            gateway.WithEnvironment(ComposeEnvironment.LoneFilesVariable, "true");
    }
}
