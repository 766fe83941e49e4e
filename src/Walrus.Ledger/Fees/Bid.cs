namespace Walrus.Ledger.Fees;

/// <summary>What a transaction would use and pay in the next block.</summary>
/// <param name="Lane">The room that it may take.</param>
/// <param name="Units">How much of that room it needs.</param>
/// <param name="MaxFee">The most that it would pay, in FROST: its highest fee, or the payer's balance if that is less.</param>
/// <param name="Fee">What it has to pay, in FROST.</param>
internal readonly record struct Bid(Lane Lane, ulong Units, ulong MaxFee, ulong Fee)
{
    /// <summary>Bytes that it may add to the state.</summary>
    public ulong StateBytes { get; init; }

    /// <summary>Whether it has to wait until the price falls.</summary>
    public bool IsUnderpriced => Fee > MaxFee;
}
