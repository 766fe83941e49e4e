namespace Walrus.Ledger.Fees;

/// <summary>The limits of one block (fees 3). A lane never uses the budget of another lane.</summary>
internal static class BlockBudget
{
    /// <summary>
    /// The work units reserved for duties. They cover the challenge answers of 150 members for 1000 shards in a single block.
    /// </summary>
    public const ulong DutyUnits = 100_000;

    public const ulong RenewalUnits = 50_000;

    /// <summary>
    /// The work units for paying transactions. They cover the longest transaction, or a transaction with 64 certificates.
    /// </summary>
    public const ulong PaidUnits = 250_000;

    /// <summary>
    /// The maximum state growth per block, in bytes. Prices change only between blocks, so this limits how much state can be added before
    /// the price rises.
    /// </summary>
    public const ulong StateBytes = 512 * 1024;

    /// <summary>The number of bytes that a block's header and seal add to the journal.</summary>
    public const ulong OverheadBytes = 512;

    public static ulong Of(Lane lane) => lane switch
    {
        Lane.Duty => DutyUnits,
        Lane.Renewal => RenewalUnits,
        _ => PaidUnits,
    };
}
