namespace Walrus.Runtime.Replication.Replica;

/// <summary>
/// Thrown when this process's replica lacks the requested item but has not caught up with the journal, so it is unknown whether the item
/// exists. The request can be retried later.
/// </summary>
internal sealed class LedgerBehindException(Exception? inner = null)
    : TimeoutException("This process has not caught up with the ledger; try again in a moment.", inner)
{
    /// <summary>The reason that is returned to the caller, with status 503 and advice to retry.</summary>
    public const string Reason = "REPLICA_BEHIND";
}
