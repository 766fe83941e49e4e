namespace Walrus.Storage.Journals;

/// <summary>Thrown when an acknowledged record is damaged or missing. The journal was not modified, and must be restored.</summary>
/// <param name="file">The damaged file or table.</param>
/// <param name="offset">The location of the damage: a byte offset in a file, or a record position in a table.</param>
/// <param name="what">A description of the damage.</param>
internal sealed class JournalCorruptedException(string file, long offset, string what)
    : StorageException(
        $"The ledger journal is damaged: {file}, position {offset}: {what}. " +
        "Nothing was changed. Restore the journal from a backup, or copy it from another replica of the ledger.")
{
    /// <summary>The damaged file or table.</summary>
    public string File { get; } = file;

    /// <summary>The location of the damage: a byte offset in a file, or a record position in a table.</summary>
    public long Offset { get; } = offset;
}
