using Walrus.Storage.Devices;

namespace Walrus.Storage.Journals;

/// <summary>Another process, or another handle in this one, is the writer of the journal.</summary>
/// <param name="location">The journal's folder or database.</param>
/// <param name="inner">The error from the attempt to take the lock.</param>
internal sealed class JournalLockedException(string location, Exception? inner = null)
    : StorageException(
        $"The ledger journal in {location} is in use by {(inner as DeviceLockedException)?.Holder?.ToString() ?? "another process"}; "
            + "only one may write it.",
        inner)
{
    /// <summary>The journal's folder or database.</summary>
    public string Location { get; } = location;

    /// <summary>Whether the lock holder is known to be suspended, which blocks all other writers until it resumes or exits.</summary>
    public bool IsHolderFrozen => InnerException is DeviceLockedException { Holder.IsFrozen: true };
}
