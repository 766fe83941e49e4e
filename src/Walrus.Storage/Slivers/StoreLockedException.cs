using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers;

/// <summary>Another process, or another handle in this one, has the sliver store open.</summary>
/// <param name="location">The location of the store.</param>
/// <param name="inner">The error from the attempt to take the lock.</param>
internal sealed class StoreLockedException(string location, Exception? inner = null)
    : StorageException(
        $"The sliver store in {location} is in use by {(inner as DeviceLockedException)?.Holder?.ToString() ?? "another process"}.", inner)
{
    /// <summary>The location of the store.</summary>
    public string Location { get; } = location;
}
