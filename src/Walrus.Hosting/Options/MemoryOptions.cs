using Walrus.Core.Buffers;

namespace Walrus.Hosting.Options;

/// <summary>Chooses a server's memory plan from <c>--memory</c> and the process's limit.</summary>
internal static class MemoryOptions
{
    /// <exception cref="OptionException">The server cannot run with so little memory.</exception>
    public static MemoryPlan Plan(ServerOptions options, long availableBytes, Action<string> warn)
    {
        MemoryPlan plan = new(options.Memory ?? availableBytes, options.HostedNodes, ServesClients: options.Roles != ServerRoles.Node);
        if (plan.TotalBytes < plan.MinBytes)
        {
            string remedy = options.Memory is null ? "Raise the memory limit of its container or service." : "Raise --memory.";
            throw new OptionException(
                $"This server needs at least {plan.MinBytes >> 20} MiB of memory, but may use only {plan.TotalBytes >> 20} MiB. {remedy}");
        }

        if (plan.TotalBytes > availableBytes)
            warn($"--memory exceeds the {availableBytes >> 20} MiB that this process may use, so it can run out of memory under load.");
        return plan;
    }
}
