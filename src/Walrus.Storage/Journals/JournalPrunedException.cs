namespace Walrus.Storage.Journals;

/// <summary>Thrown when a record is no longer kept, because the journal begins at a later snapshot.</summary>
/// <param name="position">The record that was wanted.</param>
/// <param name="first">The journal's first position.</param>
internal sealed class JournalPrunedException(long position, long first)
    : StorageException($"The ledger's journal no longer keeps record {position}. It begins with a snapshot at record {first}.")
{
    /// <summary>The journal's first position.</summary>
    public long First { get; } = first;
}
