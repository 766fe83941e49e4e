using Walrus.Core.Bcs;

namespace Walrus.Ledger.Accounting;

/// <summary>The prices of an epoch, in FROST. Sizes are rounded up to whole MiB.</summary>
/// <param name="Storage">The price of storing one encoded MiB for one epoch.</param>
/// <param name="Write">The price of writing one encoded MiB, charged once per registration.</param>
/// <param name="Read">The price of reading one unencoded MiB.</param>
public sealed record LedgerPrices(ulong Storage, ulong Write, ulong Read) : IBcs<LedgerPrices>
{
    /// <summary>The prices of an epoch without a committee. They are too high for anything to be bought.</summary>
    public static readonly LedgerPrices Closed = new(ulong.MaxValue, ulong.MaxValue, ulong.MaxValue);

    void IBcs<LedgerPrices>.Write(BcsWriter writer)
    {
        writer.U64(Storage);
        writer.U64(Write);
        writer.U64(Read);
    }

    static LedgerPrices IBcs<LedgerPrices>.Read(ref BcsReader reader) => new(reader.U64(), reader.U64(), reader.U64());
}
