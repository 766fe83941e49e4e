namespace Walrus.Storage.Devices;

/// <summary>Another handle or process holds the device's lock.</summary>
/// <param name="location">Which device.</param>
/// <param name="inner">What the operating system reported.</param>
/// <param name="holder">The process that holds it, where the system tells.</param>
public sealed class DeviceLockedException(string location, Exception? inner, LockHolder? holder)
    : StorageException($"{location} is locked by {holder?.ToString() ?? "another process"}.", inner)
{
    /// <summary>A lock whose holder is unknown.</summary>
    public DeviceLockedException(string location, Exception? inner = null) : this(location, inner, holder: null) { }

    /// <summary>The process that holds it; null when the system does not tell.</summary>
    public LockHolder? Holder { get; } = holder;
}
