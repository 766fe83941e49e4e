using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Ledger.Founding;

namespace Aspire.Hosting;

/// <summary>Turns a <see cref="WalrusResource"/> into the gateway of a cluster, and adds a resource for each storage node.</summary>
internal sealed partial class WalrusCluster
{
    private const int ContainerNodePort = 9185;
    private const string EpochVariable = "Walrus__Epoch";

    /// <summary>The options that concern the whole network or only its nodes. The nodes take them over from the gateway.</summary>
    private static readonly string[] InheritedVariables =
    [
        EpochVariable, "Walrus__Capacity", "Walrus__Slivers", "Walrus__ScrubRate", "Walrus__PendingRetention", "Walrus__PostgresAuth",
        "Walrus__PostgresStandby", "Walrus__TraceAll",
    ];

    private readonly IResourceBuilder<WalrusResource> _gateway;
    private readonly ClusterFolder _folder;
    private readonly List<IResourceBuilder<ExecutableResource>> _nodes = [];
    private readonly Lazy<Task<Dictionary<string, object>>> _inherited;
    private readonly Lock _growing = new();
    private Task _growth = Task.CompletedTask;
    private int _nodeBasePort;

    public WalrusCluster(
        IResourceBuilder<WalrusResource> gateway, string server, Action<IResourceBuilder<ExecutableResource>>? configureNode)
    {
        _gateway = gateway;
        _folder = new ClusterFolder(gateway.Resource);
        _inherited = new(ReadInheritedAsync);
        // On this machine, the ports are chosen once those of the whole application are known.
        _nodeBasePort = IsPublished ? ContainerNodePort : 1;
        Topology = new ClusterTopology(Application, $"{Network.Name}-cluster-secret", ReadSettings);
        Topology.AddGateway(gateway.OnBeforeResourceStarted(FoundAsync));
        DevelopmentCommands.RemoveNodeSwitches(Network);
        for (int index = 0; index < Network.Nodes; index++)
        {
            _nodes.Add(AddNode(index, server));
            configureNode?.Invoke(_nodes[index]);
        }

        Application.Eventing.Subscribe<BeforeStartEvent>(PrepareAsync);
    }

    public ClusterTopology Topology { get; }

    private IDistributedApplicationBuilder Application => _gateway.ApplicationBuilder;

    private WalrusResource Network => _gateway.Resource;

    private IEnumerable<IResourceBuilder<ExecutableResource>> Processes => _nodes.Append(_gateway);

    private bool IsPublished => Application.ExecutionContext.IsPublishMode;

    /// <summary>Makes every process wait for a database.</summary>
    public void DependOn(IResourceBuilder<IResourceWithConnectionString> database)
    {
        foreach (IResourceBuilder<ExecutableResource> process in Processes)
        {
            process.WithReferenceRelationship(database.Resource);
            // A connection string has no process. Aspire waits for its value anyway.
            if (database.Resource is not ParameterResource)
                process.WaitFor(database);
        }
    }

    /// <summary>Removes the nodes and the secret from a deployment that uses an existing network instead.</summary>
    public void Withdraw()
    {
        HashSet<string> names = [.. _nodes.Select(static node => node.Resource.Name), Topology.Secret!.Resource.Name];
        foreach (IResource resource in Application.Resources.Where(resource => names.Contains(resource.Name)).ToArray())
            Application.Resources.Remove(resource);
    }

    private ClusterSettings ReadSettings() => new()
    {
        Nodes = Network.Nodes,
        Shards = Network.Shards,
        Epoch = null,
        NodeBasePort = _nodeBasePort,
        Bind = IsPublished ? "0.0.0.0" : "127.0.0.1",
        // The gateway's volume may still have the network of an earlier deployment that was no cluster.
        Data = IsPublished ? $"{PublishedNetwork.DataFolder}/cluster" : _folder.Path,
    };

    private IResourceBuilder<ExecutableResource> AddNode(int index, string server)
    {
        IResourceBuilder<ExecutableResource> node = Application
            .AddExecutable($"{Network.Name}-node-{index}", Network.Command, Path.GetDirectoryName(server)!, server)
            .WithParentRelationship(_gateway)
            .WithIconName("HardDrive")
            .WithEnvironment(InheritAsync)
            .WithOtlpExporter()
            .OnBeforeResourceStarted(FoundAsync);
        if (IsPublished)
            PublishedNetwork.AsContainerWithVolume(node);
        Topology.AddNode(node, index, Network.PrimaryEndpoint);
        return IsPublished
            ? node
            : node.WithArgs("--node-name", NetworkFounder.NodeName(index))
                .OnBeforeResourceStarted((_, starting, cancellationToken) => JoinAsync(index, starting, cancellationToken));
    }

    /// <summary>Adds a node to the ledger before its first start, unless it has founded the cluster.</summary>
    private async Task JoinAsync(int index, BeforeResourceStartedEvent starting, CancellationToken cancellationToken)
    {
        ClusterSettings settings = ReadSettings();
        if (!ClusterFolder.IsNewcomer(settings, index))
            return;

        ILogger log = starting.Services.GetRequiredService<ResourceLoggerService>().GetLogger(starting.Resource);
        LogJoining(log, Network.Name);
        await Network.Health!.WaitUntilUsableAsync(cancellationToken);
        Task joining;
        // The nodes share the accounts that pay their stakes, so they join one after the other.
        lock (_growing)
            _growth = joining = AddAfterAsync(_growth);
        await joining;

        async Task AddAfterAsync(Task earlier)
        {
            await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            using HttpClient gateway = LocalHttp.CreateClient(Network.PrimaryEndpoint.Url);
            await new ClusterGrowth(settings, new LedgerClient(gateway), cancellationToken).AddAsync(index);
        }
    }

    [LoggerMessage(LogLevel.Information, "This node is new. It joins '{Network}', and gets its shards when an epoch ends.")]
    private static partial void LogJoining(ILogger logger, string network);

    private async Task InheritAsync(EnvironmentCallbackContext context)
    {
        foreach ((string name, object value) in await _inherited.Value)
            context.EnvironmentVariables[name] = value;
    }

    /// <summary>
    /// Runs the gateway's environment callbacks directly. <c>ExecutionConfigurationBuilder</c> would share their cached results with
    /// Aspire's own evaluation, which loses variables if both run at once.
    /// </summary>
    private async Task<Dictionary<string, object>> ReadInheritedAsync()
    {
        Dictionary<string, object> variables = new(StringComparer.OrdinalIgnoreCase);
        EnvironmentCallbackContext context = new(Application.ExecutionContext, Network, variables);
        foreach (EnvironmentCallbackAnnotation annotation in Network.Annotations.OfType<EnvironmentCallbackAnnotation>().ToArray())
            await annotation.Callback(context);
        return InheritedVariables.Where(variables.ContainsKey).ToDictionary(static name => name, name => variables[name]);
    }

    /// <summary>Founds the network before its first process starts. Only then can the gateway's variables be evaluated.</summary>
    private async Task FoundAsync(IResource process, BeforeResourceStartedEvent starting, CancellationToken cancellationToken)
    {
        object? epoch = (await _inherited.Value).GetValueOrDefault(EpochVariable);
        string? text = epoch is IValueProvider provider ? await provider.GetValueAsync(cancellationToken) : epoch?.ToString();
        _folder.Found(ReadSettings() with { Epoch = string.IsNullOrEmpty(text) ? null : ParseEpoch(text) }, Topology);
    }

    private static TimeSpan ParseEpoch(string text) =>
        Quantity.TryParseDuration(text, out TimeSpan epoch) && epoch >= TimeSpan.FromMilliseconds(500)
            ? epoch
            : throw new DistributedApplicationException(
                $"Invalid value '{text}' for {EpochVariable}: expected a duration of at least 500ms, such as 60s or 1h.");

    private Task PrepareAsync(BeforeStartEvent starting, CancellationToken cancellationToken)
    {
        if (IsPublished)
        {
            if (Network.Existing is null)
                RequireLastingDatabase(starting.Model);
            return Task.CompletedTask;
        }

        _folder.RequireSameLifetime(Topology);
        AssignNodePorts();
        ResourceNotificationService notifications = starting.Services.GetRequiredService<ResourceNotificationService>();
        if (Network.DataFolder is null)
            starting.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(() => Discard(notifications));
        return Task.CompletedTask;
    }

    private void AssignNodePorts()
    {
        _nodeBasePort = Network.Ports!.NodeBase;
        foreach ((int index, IResourceBuilder<ExecutableResource> node) in _nodes.Index())
            node.WithEndpoint("http", endpoint => endpoint.Port = endpoint.TargetPort = _nodeBasePort + index);
    }

    private void RequireLastingDatabase(DistributedApplicationModel model)
    {
        if (Topology.Postgres is null)
        {
            throw new DistributedApplicationException(
                $"The cluster '{Network.Name}' needs PostgreSQL when it is published, because its containers share no disk. "
                + "Add .WithPostgres(builder.AddConnectionString(\"walrusdb\")), or pass it a PostgreSQL database resource. "
                + "To keep local runs as they are, make that call only if (builder.ExecutionContext.IsPublishMode).");
        }

        if (Topology.ListDatabaseServers().FirstOrDefault(ClusterFolder.IsContainerWithoutVolume) is { } server)
        {
            throw new DistributedApplicationException(
                $"Replacing the container '{server.Name}' would lose all files of '{Network.Name}'. Add .WithDataVolume() to it.");
        }

        foreach (IResource database in Topology.ListDatabaseServers().Where(static database => database.IsContainer()))
        {
            PublishedNetwork.RequirePersistent(
                database, [.. database.Annotations.OfType<ContainerMountAnnotation>().Where(static mount => !mount.IsReadOnly)], model);
        }
    }

    /// <summary>
    /// Ends a cluster that keeps nothing, and deletes its files. Aspire would stop its processes only after the AppHost has exited.
    /// </summary>
    private void Discard(ResourceNotificationService notifications)
    {
        foreach (IResource resource in Processes.Select(static process => process.Resource))
        {
            if (notifications.TryGetCurrentState(resource.Name, out ResourceEvent? current)
                && current.Snapshot.State?.Text == KnownResourceStates.Running
                && current.Snapshot.Properties.FirstOrDefault(static property => property.Name == "executable.pid")?.Value is int id)
                Kill(id);
        }

        _folder.DeleteTemporary();
    }

    private static void Kill(int id)
    {
        try
        {
            using Process process = Process.GetProcessById(id);
            process.Kill();
            process.WaitForExit(TimeSpan.FromSeconds(2));
        }
        catch (ArgumentException)
        {
            // The process has just exited.
        }
    }
}
