namespace Walrus.Storage.Journals;

/// <summary>
/// There is no space for an append. No records were written, and the journal accepts appends again once space is available.
/// </summary>
/// <param name="location">The journal's folder or database.</param>
/// <param name="inner">The error that the device reported.</param>
internal sealed class JournalFullException(string location, Exception? inner = null)
    : StorageException($"The disk of the ledger's journal in {location} is full.", inner);
