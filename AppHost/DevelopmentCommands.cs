using System.Net.Http.Json;

namespace Walrus.AppHost;

/// <summary>The commands that the Aspire dashboard offers in addition to stopping and starting processes.</summary>
internal static class DevelopmentCommands
{
    /// <summary>Adds the commands. The gateway executes all of them, including the commands for nodes.</summary>
    public static void Add(IResourceBuilder<ProjectResource> gateway, IReadOnlyList<IResourceBuilder<ProjectResource>> nodes)
    {
        gateway.WithUrlForEndpoint("http", static _ => new() { Url = "/dev/v1/nodes", DisplayText = "Nodes and their shards" });
        AddClock(gateway);
        foreach ((int index, IResourceBuilder<ProjectResource> node) in nodes.Index())
            AddFaults(node, index, gateway);
    }

    public static void AddClock(IResourceBuilder<ProjectResource> gateway) =>
        gateway.WithHttpCommand("/dev/v1/clock/advance", "Next epoch", commandName: "next-epoch", commandOptions: new()
        {
            Description = "Moves the network's clock to the next epoch.",
            IconName = "FastForward",
            IsHighlighted = true,
            PrepareRequest = static context => Send(context, new { epochs = 1 }),
        });

    public static void AddFaults(IResourceBuilder<ProjectResource> node, int index, IResourceBuilder<ProjectResource> gateway)
    {
        AddFault(
            "Wipe the disk", "Deletes everything that the node stores. It fetches it from the other nodes again.", "Eraser",
            new { kind = "wipe" });
        AddFault(
            "Damage the disk", "Flips bits in a tenth of what the node stores. It finds and repairs them.", "Bug",
            new { kind = "bit-rot", rate = 0.1 });

        void AddFault(string name, string description, string icon, object fault) => node.WithHttpCommand(
            $"/dev/v1/nodes/{index}/faults", name, () => gateway.GetEndpoint("http"), name.Split(' ')[0].ToLowerInvariant(), new()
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
}
