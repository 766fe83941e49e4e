using Walrus.Core.Bcs;

namespace Walrus.Ledger.Transactions;

/// <summary>The cost of a transaction to its sender, in FROST.</summary>
/// <param name="Storage">The cost of storage space.</param>
/// <param name="Write">The write fees.</param>
/// <param name="Other">The amounts transferred, burned or deposited, plus the transaction fee, which is charged even on an abort.</param>
public sealed record TransactionCost(ulong Storage, ulong Write, ulong Other) : IBcs<TransactionCost>
{
    /// <summary>A cost of zero.</summary>
    public static readonly TransactionCost None = new(0, 0, 0);

    void IBcs<TransactionCost>.Write(BcsWriter writer)
    {
        writer.U64(Storage);
        writer.U64(Write);
        writer.U64(Other);
    }

    static TransactionCost IBcs<TransactionCost>.Read(ref BcsReader reader) => new(reader.U64(), reader.U64(), reader.U64());
}
