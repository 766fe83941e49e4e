namespace Walrus.Storage.Journals;

/// <summary>
/// An append failed at the device, so its records may or may not be durable. Until <see cref="ILedgerJournal.AcquireWriterAsync"/>
/// has read the tail again, every further append fails the same way.
/// </summary>
/// <param name="position">The position of the first record whose outcome is unknown.</param>
/// <param name="inner">The error that the device reported.</param>
internal sealed class JournalUnknownOutcomeException(long position, Exception? inner = null)
    : StorageException($"Whether the records from position {position} on are durable is unknown: read the tail again first.", inner)
{
    /// <summary>The position of the first record whose outcome is unknown.</summary>
    public long Position { get; } = position;
}
