using Walrus.Ledger.Releases;

namespace Walrus.Ledger.Errors;

/// <summary>
/// This release cannot execute a block, because the network has moved on to a later one (control plane 8.5). Neither the block nor its
/// source is at fault, so this is no <see cref="Core.ProtocolException"/>.
/// </summary>
/// <param name="height">The block.</param>
/// <param name="agreed">The earliest release that a member has stated.</param>
/// <param name="cause">What this release does not know, as a clause.</param>
internal sealed class UpgradeRequiredException(ulong height, Release agreed, string cause)
    : NotSupportedException($"Release {Release.Current} cannot execute block {height}: {cause}. Upgrade to {Name(agreed)}.")
{
    public ulong Height => height;

    private static string Name(Release agreed) => agreed > Release.Current ? $"release {agreed}" : "a later release";
}
