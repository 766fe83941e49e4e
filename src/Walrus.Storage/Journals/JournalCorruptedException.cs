namespace Walrus.Storage.Journals;

/// <summary>A record that had been acknowledged is damaged or missing. Nothing was changed; the journal has to be restored.</summary>
/// <param name="file">The file, or table, that holds the damage.</param>
/// <param name="offset">Where in it: a byte of the file, or a record of the table.</param>
/// <param name="what">What is wrong there.</param>
public sealed class JournalCorruptedException(string file, long offset, string what)
    : StorageException(
        $"The ledger journal is damaged: {file}, position {offset}: {what}. " +
        "Nothing was changed. Restore the journal from a backup, or copy it from another replica of the ledger.")
{
    /// <summary>The file, or table, that holds the damage.</summary>
    public string File { get; } = file;

    /// <summary>Where in it: a byte of the file, or a record of the table.</summary>
    public long Offset { get; } = offset;
}
