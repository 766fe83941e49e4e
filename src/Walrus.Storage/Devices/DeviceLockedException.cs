namespace Walrus.Storage.Devices;

/// <summary>Another handle or process holds the device's lock.</summary>
/// <param name="location">The location of the device.</param>
/// <param name="inner">The error that the operating system reported.</param>
/// <param name="holder">The process that holds the lock, if known.</param>
internal sealed class DeviceLockedException(string location, Exception? inner, LockHolder? holder)
    : StorageException($"{location} is locked by {holder?.ToString() ?? "another process"}.", inner)
{
    /// <summary>Creates the exception for a lock whose holder is unknown.</summary>
    public DeviceLockedException(string location, Exception? inner = null) : this(location, inner, holder: null) { }

    /// <summary>The process that holds the lock, or null if it is unknown.</summary>
    public LockHolder? Holder { get; } = holder;
}
