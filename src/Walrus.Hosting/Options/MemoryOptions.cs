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
            string need = $"This server needs at least {plan.MinBytes >> 20} MiB of memory";
            if (availableBytes < plan.MinBytes)
                throw new OptionException(
                    $"{need}, but may use only {availableBytes >> 20} MiB. Raise the memory limit of its container or service.");

            // The chart passes a pod's request as --memory, and a pod may use more than it requests.
            warn($"{need}, so it will exceed the {plan.TotalBytes >> 20} MiB of --memory. Raise that option, or the pod's memory request.");
            return plan with { TotalBytes = plan.MinBytes };
        }

        if (plan.TotalBytes > availableBytes)
            warn($"--memory exceeds the {availableBytes >> 20} MiB that this process may use, so it can run out of memory under load.");
        return plan;
    }
}
