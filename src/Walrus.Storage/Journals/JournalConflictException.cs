namespace Walrus.Storage.Journals;

/// <summary>The head was not where an append expected it, because another writer appended first. Nothing was written.</summary>
/// <param name="expected">The head the caller expected.</param>
/// <param name="head">The actual head.</param>
internal sealed class JournalConflictException(long expected, long head)
    : StorageException($"The journal's head is {head}, not {expected}: another writer has appended, or records are missing.")
{
    /// <summary>The head the caller expected.</summary>
    public long Expected { get; } = expected;

    /// <summary>The actual head.</summary>
    public long Head { get; } = head;
}
