namespace Walrus.Storage.Journals;

/// <summary>
/// There is no room for the records of an append. Nothing of them was written, and the journal takes appends again once there is room.
/// </summary>
/// <param name="location">Which journal: a folder or a database.</param>
/// <param name="inner">What the device reported.</param>
public sealed class JournalFullException(string location, Exception? inner = null)
    : StorageException($"The disk of the ledger's journal in {location} is full.", inner);
