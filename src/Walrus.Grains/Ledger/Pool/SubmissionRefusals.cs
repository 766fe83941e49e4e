namespace Walrus.Grains.Ledger;

/// <summary>
/// Reasons why the orderer refuses a transaction that are not the ledger's: it is in no block, and may be sent again later.
/// </summary>
public static class SubmissionRefusals
{
    /// <summary>Too many wait to be ordered.</summary>
    public const string ResourceExhausted = "RESOURCE_EXHAUSTED";

    /// <summary>The disk of the ledger's journal is full. Nothing is ordered until there is room again.</summary>
    public const string JournalFull = "LEDGER_JOURNAL_FULL";

    /// <summary>
    /// The submission's fence stopped it: the sender has to read the ledger again and decide whether it still needs to pay.
    /// </summary>
    public const string StalePlan = "STALE_PLAN";
}
