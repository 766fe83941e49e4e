namespace Walrus.Grains.Ledger;

/// <summary>
/// This process's copy of the ledger does not know something, and has not caught up with the journal either: whether it exists is unknown
/// yet. Asked again later, it can be answered.
/// </summary>
public sealed class LedgerBehindException(Exception? inner = null)
    : TimeoutException("This process has not caught up with the ledger; try again in a moment.", inner)
{
    /// <summary>The reason that a caller gets, with the status 503 and the advice to try again.</summary>
    public const string Reason = "REPLICA_BEHIND";
}
