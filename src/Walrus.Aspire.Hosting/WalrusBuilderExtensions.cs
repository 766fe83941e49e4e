using System.Globalization;
using System.Net.Http.Json;
using System.Net.NetworkInformation;
using System.Reflection;
using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Adds a Walrus storage network to an application.</summary>
public static partial class WalrusBuilderExtensions
{
    private const int ContainerGatewayPort = 31415, ContainerDashboardPort = 31416, ContainerS3Port = 31417, MaxNodes = 150;

    // Nodes need consecutive ports, which Aspire cannot allocate. This range is below Aspire's range and the ephemeral ports.
    private const int FirstNodePort = 6_700, NodePortCount = 1_100;
    private static int _nodePortOffset = Random.Shared.Next(NodePortCount);

    /// <summary>
    /// Adds a network of ten storage nodes that keeps its data in memory. It runs as one process and needs no container engine. When
    /// published, it becomes a container with a volume.
    /// </summary>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="accessKey">The id of the S3 root key, or null to generate one.</param>
    /// <param name="secretKey">The root key's secret of at least 8 characters, or null to generate one.</param>
    /// <param name="port">The gateway's port, or null to use a free port.</param>
    /// <example><code>
    /// var storage = builder.AddWalrus("storage").WithDataFolder("../data");
    /// builder.AddProject&lt;Projects.Api&gt;("api").WithReference(storage).WaitFor(storage);
    /// </code></example>
    public static IResourceBuilder<WalrusResource> AddWalrus(
        this IDistributedApplicationBuilder builder, [ResourceName] string name,
        IResourceBuilder<ParameterResource>? accessKey = null, IResourceBuilder<ParameterResource>? secretKey = null, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        string server = FindServer(builder);
        bool isPublished = builder.ExecutionContext.IsPublishMode;
        WalrusResource resource = new(name, Path.GetDirectoryName(server)!)
        {
            RootKey = CreateKey(builder, name, accessKey, secretKey),
        };
        // The endpoints are not proxied, because the server grants access to its development controls based on the connecting user.
        IResourceBuilder<WalrusResource> walrus = builder.AddResource(resource)
            .WithHttpEndpoint(port, isPublished ? ContainerGatewayPort : port, env: "Walrus__GatewayPort", isProxied: false)
            .WithHttpEndpoint(null, isPublished ? ContainerDashboardPort : null, "dashboard", "Walrus__DashboardPort", isProxied: false)
            .WithHttpEndpoint(null, isPublished ? ContainerS3Port : null, "s3", "Walrus__S3Port", isProxied: false)
            .WithUrlForEndpoint("s3", static url => url.DisplayText = "S3")
            .WithUrlForEndpoint("dashboard", static url => url.DisplayText = "Walrus dashboard")
            .WithHttpHealthCheck("/health", endpointName: "http")
            .WithEnvironment(context => Configure(context, resource))
            .WithOtlpExporter();
        return isPublished ? PublishedNetwork.AsContainer(walrus) : AddCommands(walrus.WithArgs(server));
    }

    /// <summary>Adds a network with its gateway on this port, and a generated key for S3.</summary>
    public static IResourceBuilder<WalrusResource> AddWalrus(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port) =>
        builder.AddWalrus(name, accessKey: null, secretKey: null, port);

    /// <summary>Persists the network between runs in a folder. A relative path is resolved against the AppHost's directory.</summary>
    public static IResourceBuilder<WalrusResource> WithDataFolder(this IResourceBuilder<WalrusResource> builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        builder.Resource.Data = Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory);
        return builder;
    }

    /// <summary>
    /// Sets the number of storage nodes (1 to 150) and shards (4 to 1000). With a data folder, neither can change after the first start.
    /// </summary>
    public static IResourceBuilder<WalrusResource> WithNodes(this IResourceBuilder<WalrusResource> builder, int nodes, int shards = 100)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentOutOfRangeException.ThrowIfLessThan(shards, 4);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(shards, 1000);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(nodes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(nodes, Math.Min(shards, MaxNodes));
        (builder.Resource.Nodes, builder.Resource.Shards) = (nodes, shards);
        return builder;
    }

    /// <summary>
    /// Makes a deployment ask for the connection strings of an existing network and its buckets instead of running a container.
    /// </summary>
    public static IResourceBuilder<WalrusResource> PublishAsConnectionString(this IResourceBuilder<WalrusResource> builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        IDistributedApplicationBuilder application = builder.ApplicationBuilder;
        if (!application.ExecutionContext.IsPublishMode)
            return builder;
        builder.Resource.Existing ??= PublishedNetwork.AsConnectionString(application, builder.Resource);
        foreach (WalrusBucketResource bucket in builder.Resource.Buckets)
            bucket.Existing ??= PublishedNetwork.AsConnectionString(application, bucket);
        return builder;
    }

    /// <summary>Returns the parameters for an S3 key's id and secret. Generates any parameter that the caller did not supply.</summary>
    private static (ParameterResource AccessKey, ParameterResource SecretKey) CreateKey(
        IDistributedApplicationBuilder builder, string name,
        IResourceBuilder<ParameterResource>? accessKey, IResourceBuilder<ParameterResource>? secretKey)
    {
        return (accessKey?.Resource ?? Generate("access-key"), secretKey?.Resource ?? Generate("secret-key"));

        ParameterResource Generate(string part) =>
            ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(builder, $"{name}-{part}", special: false);
    }

    private static string FindServer(IDistributedApplicationBuilder builder)
    {
        string path = builder.AppHostAssembly?.GetCustomAttributes<AssemblyMetadataAttribute>()
            .FirstOrDefault(static item => item.Key == "WalrusServerPath")?.Value
            ?? throw new DistributedApplicationException(
                "The AppHost does not name the Walrus server. Reference the package Walrus.Aspire.Hosting with its build assets.");
        return File.Exists(path)
            ? path
            : throw new DistributedApplicationException($"The Walrus server '{path}' does not exist. Restore and build the AppHost again.");
    }

    // Use environment variables instead of arguments, so that a later WithEnvironment call can override them.
    private static void Configure(EnvironmentCallbackContext context, WalrusResource resource)
    {
        Dictionary<string, object> variables = context.EnvironmentVariables;
        variables["Walrus__Nodes"] = Text(resource.Nodes);
        variables["Walrus__Shards"] = Text(resource.Shards);
        (variables["Walrus__S3AccessKey"], variables["Walrus__S3SecretKey"]) = resource.RootKey!.Value;
        if (resource.Buckets.Count > 0)
            variables["Walrus__S3Buckets"] = DeclareBuckets(resource.Buckets);
        DeclareKeys(variables, resource.Buckets);
        DeclareWebhooks(variables, resource.Buckets);
        if (context.ExecutionContext.IsRunMode)
        {
            (variables["Walrus__Data"], variables["Walrus__NodeBasePort"]) = (resource.Data, Text(FindNodePorts(resource.Nodes)));
            return;
        }

        variables["Walrus__Data"] = PublishedNetwork.DataFolder;
        variables["Walrus__Bind"] = "0.0.0.0";
        variables["Walrus__Dev"] = "false";
        if (PublishedNetwork.IsExternal(resource, "dashboard"))
            variables["Walrus__DashboardSignIn"] = "true";
    }

    private static int FindNodePorts(int count)
    {
        HashSet<int> taken =
            [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(static listener => listener.Port)];
        for (int tried = 0; tried < NodePortCount; tried += count)
        {
            int first = FirstNodePort + (Interlocked.Add(ref _nodePortOffset, count) - count) % NodePortCount;
            if (!taken.Overlaps(Enumerable.Range(first, count)))
                return first;
        }

        throw new DistributedApplicationException(
            $"The storage nodes need {count} consecutive free ports between {FirstNodePort} and {FirstNodePort + NodePortCount}.");
    }

    private static IResourceBuilder<WalrusResource> AddCommands(IResourceBuilder<WalrusResource> walrus) => walrus
        .WithHttpCommand("/dev/v1/nodes", "Stop a node", "http", "stop-node", new()
        {
            Description = "Stops the first storage node that is running.",
            IconName = "PlugDisconnected",
            PrepareRequest = static context => SelectNodeAsync(context, "running", "stop"),
        })
        .WithHttpCommand("/dev/v1/nodes", "Start a node", "http", "start-node", new()
        {
            Description = "Starts the first storage node that is stopped.",
            IconName = "PlugConnected",
            PrepareRequest = static context => SelectNodeAsync(context, "stopped", "start"),
        })
        .WithHttpCommand("/dev/v1/clock/advance", "Next epoch", "http", "next-epoch", new()
        {
            Description = "Moves the network's clock to the next epoch.",
            IconName = "FastForward",
            PrepareRequest = static context =>
            {
                context.Request.Content = JsonContent.Create(new { epochs = 1 });
                return Task.CompletedTask;
            },
        });

    private static async Task SelectNodeAsync(HttpCommandRequestContext context, string state, string action)
    {
        Uri list = context.Request.RequestUri!;
        NodeList? listed = await context.HttpClient.GetFromJsonAsync<NodeList>(list, context.CancellationToken).ConfigureAwait(false);
        ListedNode node = listed?.Nodes.FirstOrDefault(candidate => candidate.State == state)
            ?? throw new InvalidOperationException($"No storage node is {state}.");
        context.Request.RequestUri = new Uri($"{list}/{node.Index}/{action}");
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private sealed record NodeList(ListedNode[] Nodes);

    private sealed record ListedNode(int Index, string State);
}
