namespace Walrus.Ledger.Fees;

/// <summary>The resources that a transaction would use in the next block, and the fee that it would pay.</summary>
/// <param name="Lane">The part of the block's budget that the transaction uses.</param>
/// <param name="Units">The work units that the transaction needs.</param>
/// <param name="MaxFee">The transaction's maximum fee in FROST, limited to the payer's balance.</param>
/// <param name="Fee">The required fee in FROST.</param>
internal readonly record struct Bid(Lane Lane, ulong Units, ulong MaxFee, ulong Fee)
{
    /// <summary>The number of bytes that the transaction may add to the state.</summary>
    public ulong StateBytes { get; init; }

    /// <summary>Whether the transaction has to wait until the price falls.</summary>
    public bool IsUnderpriced => Fee > MaxFee;
}
