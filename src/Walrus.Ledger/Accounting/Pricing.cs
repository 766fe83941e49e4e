using Walrus.Core.Parameters;

namespace Walrus.Ledger.Accounting;

/// <summary>Calculates the cost of storage and writes.</summary>
internal static class Pricing
{
    /// <summary>Converts <paramref name="bytes"/> to units of 1 MiB, rounding up.</summary>
    public static ulong Units(ulong bytes) =>
        bytes / RedStuffParameters.StorageUnit + (bytes % RedStuffParameters.StorageUnit == 0 ? 0UL : 1UL);

    /// <summary>Returns the cost in FROST of storing <paramref name="bytes"/> encoded bytes for one epoch.</summary>
    /// <exception cref="OverflowException">The amount does not fit in 64 bits.</exception>
    public static ulong PerEpoch(ulong storagePrice, ulong bytes) => Amount(storagePrice, Units(bytes));

    /// <summary>Returns the cost in FROST of storing <paramref name="bytes"/> encoded bytes for <paramref name="epochs"/> epochs.</summary>
    /// <exception cref="OverflowException">The amount does not fit in 64 bits.</exception>
    public static ulong Storage(ulong storagePrice, ulong bytes, uint epochs) => Amount(PerEpoch(storagePrice, bytes), epochs);

    /// <summary>Returns the fee in FROST for registering a blob of <paramref name="encodedBytes"/> encoded bytes.</summary>
    /// <exception cref="OverflowException">The amount does not fit in 64 bits.</exception>
    public static ulong WriteFee(ulong writePrice, ulong encodedBytes) => Amount(writePrice, Units(encodedBytes));

    private static ulong Amount(ulong price, ulong count) => (ulong)((UInt128)price * count);
}
