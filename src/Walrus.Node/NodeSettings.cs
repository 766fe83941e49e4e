using Walrus.Node.Healing;
using Walrus.Node.Pending;

namespace Walrus.Node;

/// <summary>
/// The operator's settings for the storage nodes of a process. They are passed unchanged from the command line to the services.
/// </summary>
internal sealed record NodeSettings
{
    /// <summary>The plan for finding damage in the background. If null, nodes notice damage only when they read the data.</summary>
    public ScrubPlan? Scrub { get; init; }

    /// <summary>Limits on uploads whose blob is not registered yet.</summary>
    public PendingUploadOptions Pending { get; init; } = new();
}
