namespace Walrus.Ledger.Fees;

/// <summary>The part of a block's budget that a transaction uses (fees 3).</summary>
internal enum Lane
{
    /// <summary>A step of an epoch, of a challenge or of a vote. It is free, and enters a block only if it succeeds.</summary>
    Duty,

    /// <summary>An extension in the last quarter of a life, or a batch of renewals. It pays the floor price.</summary>
    Renewal,

    /// <summary>Everything else. It pays the block's price.</summary>
    Paid,
}
