namespace Walrus.Ledger.Fees;

/// <summary>The section of a block's budget that a transaction is charged to. Each lane has its own limit (fees 3).</summary>
internal enum Lane
{
    /// <summary>
    /// A protocol transaction that advances an epoch, a challenge or a vote. It is free, and is included in a block only if it succeeds.
    /// </summary>
    Duty,

    /// <summary>An extension in the last quarter of a blob's or pool's lifetime, or a batch of renewals. It pays the floor price.</summary>
    Renewal,

    /// <summary>Any other transaction. It pays the block's price.</summary>
    Paid,
}
