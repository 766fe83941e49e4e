using Walrus.Ledger.Releases;

namespace Walrus.Ledger.Errors;

/// <summary>
/// Thrown when this release cannot execute a block because the network has moved to a later release (control plane 8.5). Neither the block
/// nor its source is at fault, so this is not a <see cref="Core.ProtocolException"/>.
/// </summary>
/// <param name="height">The block's height.</param>
/// <param name="agreed">The oldest release that any member has reported.</param>
/// <param name="cause">A clause for the message that describes what this release does not support.</param>
internal sealed class UpgradeRequiredException(ulong height, Release agreed, string cause)
    : NotSupportedException($"Release {Release.Current} cannot execute block {height}: {cause}. Upgrade to {Name(agreed)}.")
{
    public ulong Height => height;

    private static string Name(Release agreed) => agreed > Release.Current ? $"release {agreed}" : "a later release";
}
