namespace Walrus.Runtime.Replication;

/// <summary>The other processes that share a journal in a database, and that know which of its records they have used.</summary>
internal interface IJournalWitnesses
{
    /// <summary>Asks them whether the journal is complete. Call this with the journal's lock, and before the first write.</summary>
    /// <exception cref="IOException">The journal lacks a record, or is being recovered.</exception>
    Task ConfirmAsync(CancellationToken cancellationToken);
}
