using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>
/// The commands that the Aspire dashboard offers in addition to stopping and starting processes. The gateway executes all of them.
/// </summary>
internal static class DevelopmentCommands
{
    private const string StopNode = "stop-node", StartNode = "start-node";

    public static void AddClock<T>(IResourceBuilder<T> gateway) where T : IResourceWithEndpoints =>
        gateway.WithHttpCommand("/dev/v1/clock/advance", "Next epoch", "http", "next-epoch", new()
        {
            Description = "Moves the network's clock to the next epoch.",
            IconName = "FastForward",
            IsHighlighted = true,
            PrepareRequest = static context => Send(context, new { epochs = 1 }),
        });

    /// <summary>Adds the commands that stop and start the nodes of a network that runs in one process.</summary>
    public static void AddNodeSwitches(IResourceBuilder<WalrusResource> walrus) => walrus
        .WithHttpCommand("/dev/v1/nodes", "Stop a node", "http", StopNode, new()
        {
            Description = "Stops the first storage node that is running.",
            IconName = "PlugDisconnected",
            PrepareRequest = static context => SelectNodeAsync(context, "running", "stop"),
        })
        .WithHttpCommand("/dev/v1/nodes", "Start a node", "http", StartNode, new()
        {
            Description = "Starts the first storage node that is stopped.",
            IconName = "PlugConnected",
            PrepareRequest = static context => SelectNodeAsync(context, "stopped", "start"),
        });

    public static void RemoveNodeSwitches(WalrusResource walrus)
    {
        ResourceCommandAnnotation[] switches =
            [.. walrus.Annotations.OfType<ResourceCommandAnnotation>().Where(static command => command.Name is StopNode or StartNode)];
        foreach (ResourceCommandAnnotation command in switches)
            walrus.Annotations.Remove(command);
    }

    public static void AddFaults<T>(IResourceBuilder<T> node, int index, EndpointReference gateway) where T : IResourceWithEndpoints
    {
        AddFault(
            "Wipe the disk", "Deletes everything that the node stores. It fetches it from the other nodes again.", "Eraser",
            new { kind = "wipe" });
        AddFault(
            "Damage the disk", "Flips bits in a tenth of what the node stores. It finds and repairs them.", "Bug",
            new { kind = "bit-rot", rate = 0.1 });

        void AddFault(string name, string description, string icon, object fault) => node.WithHttpCommand(
            $"/dev/v1/nodes/{index}/faults", name, () => gateway, name.Split(' ')[0].ToLowerInvariant(), new()
            {
                Description = description,
                IconName = icon,
                ConfirmationMessage = $"{name} of this node?",
                PrepareRequest = context => Send(context, fault),
            });
    }

    private static Task Send(HttpCommandRequestContext context, object body)
    {
        context.Request.Content = JsonContent.Create(body);
        return Task.CompletedTask;
    }

    private static async Task SelectNodeAsync(HttpCommandRequestContext context, string state, string action)
    {
        Uri list = context.Request.RequestUri!;
        NodeList? listed = await context.HttpClient.GetFromJsonAsync<NodeList>(list, context.CancellationToken).ConfigureAwait(false);
        ListedNode node = listed?.Nodes.FirstOrDefault(candidate => candidate.State == state)
            ?? throw new InvalidOperationException($"No storage node is {state}.");
        context.Request.RequestUri = new Uri($"{list}/{node.Index}/{action}");
    }

    private sealed record NodeList(ListedNode[] Nodes);

    private sealed record ListedNode(int Index, string State);
}
