namespace Walrus.Runtime.Replication.Pool;

/// <summary>
/// Rejection reasons that come from the orderer rather than the ledger. The transaction is not in any block, and may be resent later.
/// </summary>
internal static class SubmissionRefusals
{
    /// <summary>Too many transactions are waiting to be ordered.</summary>
    public const string ResourceExhausted = "RESOURCE_EXHAUSTED";

    /// <summary>The disk of the ledger's journal is full. Nothing is ordered until there is free space again.</summary>
    public const string JournalFull = "LEDGER_JOURNAL_FULL";

    /// <summary>
    /// The submission failed its payment fence. The sender must read the ledger again and decide whether it still needs to pay.
    /// </summary>
    public const string StalePlan = "STALE_PLAN";
}
