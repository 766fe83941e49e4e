namespace Walrus.Ledger.Fees;

/// <summary>The limits of one block (fees 3). A lane never uses the budget of another lane.</summary>
internal static class BlockBudget
{
    /// <summary>Enough for the answers of 150 members for 1000 shards, which may all have to fit in one block.</summary>
    public const ulong DutyUnits = 100_000;

    public const ulong RenewalUnits = 50_000;

    /// <summary>Enough for the longest transaction, or for one with 64 certificates.</summary>
    public const ulong PaidUnits = 250_000;

    /// <summary>
    /// Limits the state growth per block. A block has a single price, so this bounds how far it can raise the price of state without paying
    /// the higher price.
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
