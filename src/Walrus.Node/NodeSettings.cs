using Walrus.Hosting.Nodes;
using Walrus.Node.Pending;

namespace Walrus.Node;

/// <summary>The operator's choices for the storage nodes of a process. They travel whole from the command line into its services.</summary>
public sealed record NodeSettings
{
    /// <summary>The pace at which nodes look for damage; null: they notice it only when they read.</summary>
    public ScrubPlan? Scrub { get; init; }

    /// <summary>Limits on uploads whose blob is not registered yet.</summary>
    public PendingUploadOptions Pending { get; init; } = new();
}
