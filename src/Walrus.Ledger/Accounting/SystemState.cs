using Walrus.Core.Bcs;

namespace Walrus.Ledger.Accounting;

/// <summary>The network-wide totals of storage and money (control plane 1.2).</summary>
/// <param name="TotalCapacity">The number of encoded bytes that may be sold for each epoch.</param>
/// <param name="Prices">The prices of the current epoch.</param>
/// <param name="Ring">The buckets of the current and future epochs.</param>
/// <param name="InitialSupply">The FROST minted at genesis.</param>
/// <param name="Burned">The FROST burned since genesis.</param>
internal sealed record SystemState(
    ulong TotalCapacity, LedgerPrices Prices, FutureAccounting Ring, ulong InitialSupply, ulong Burned, ulong NextEventPosition)
{
    public ulong UsedCapacity => Ring.Lookup(0).UsedCapacity;

    public void Write(BcsWriter writer)
    {
        writer.U64(TotalCapacity);
        writer.Value(Prices);
        Ring.Write(writer);
        writer.U64(InitialSupply);
        writer.U64(Burned);
        writer.U64(NextEventPosition);
    }

    public static SystemState Read(ref BcsReader reader) => new(
        reader.U64(), new LedgerPrices(reader.U64(), reader.U64(), reader.U64()),
        FutureAccounting.Read(ref reader), reader.U64(), reader.U64(), reader.U64());
}
