using System.Text.RegularExpressions;

namespace Walrus.Hosting.Health;

/// <summary>Chooses the name by which the network's status knows a process.</summary>
internal static partial class ProcessNames
{
    /// <summary>
    /// Returns a name that is unique in the cluster, and the Aspire resource that the process belongs to, if any. Aspire sets the service's
    /// name to that of the resource, and makes up an instance id, which alone means nothing to a reader.
    /// </summary>
    /// <param name="instance">The process's <c>service.instance.id</c>.</param>
    /// <param name="service">The value of <c>OTEL_SERVICE_NAME</c>.</param>
    /// <param name="attributes">The value of <c>OTEL_RESOURCE_ATTRIBUTES</c>.</param>
    public static (string Name, string? Resource) Choose(string instance, string? service, string? attributes)
    {
        bool isGiven = attributes?.Split(',', StringSplitOptions.TrimEntries).Contains($"service.instance.id={instance}") == true;
        return isGiven && !string.IsNullOrWhiteSpace(service) && MadeUpId().IsMatch(instance)
            ? ($"{service}-{instance}", service)
            : (instance, null);
    }

    // Aspire uses eight random letters, or a UUID.
    [GeneratedRegex("^([a-z]{8}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})$")]
    private static partial Regex MadeUpId();
}
