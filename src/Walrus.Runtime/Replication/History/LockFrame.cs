using Walrus.Core.Bcs;
using Walrus.Ledger.Transactions;

namespace Walrus.Runtime.Replication.History;

/// <summary>One frame of the <see cref="LockEvidence"/>, which consists of transactions in the ledger's order, and then one span.</summary>
internal abstract record LockFrame : IBcs<LockFrame>
{
    /// <summary>A limit for the length of a frame, which has at most one transaction.</summary>
    public const int MaxBytes = 2 * TransactionLimits.MaxBytes;

    private LockFrame() { }

    /// <summary>A transaction, with the height and the time of its block, and its index in that block.</summary>
    public sealed record Placed(ulong Height, ulong TimestampMs, uint Index, SignedTransaction Signed) : LockFrame;

    /// <summary>The heights of the first and the last block that were searched. Evidence without this frame is incomplete.</summary>
    public sealed record Span(ulong First, ulong Last) : LockFrame;

    public void Write(BcsWriter writer)
    {
        switch (this)
        {
            case Placed placed:
                writer.Uleb(0);
                writer.U64(placed.Height);
                writer.U64(placed.TimestampMs);
                writer.U32(placed.Index);
                placed.Signed.Write(writer);
                break;
            case Span span:
                writer.Uleb(1);
                writer.U64(span.First);
                writer.U64(span.Last);
                break;
        }
    }

    public static LockFrame Read(ref BcsReader reader) => reader.Uleb() switch
    {
        0 => new Placed(reader.U64(), reader.U64(), reader.U32(), SignedTransaction.Read(ref reader)),
        1 => new Span(reader.U64(), reader.U64()),
        int other => throw new BcsException($"Frames of kind {other} in the evidence of locks are unknown to this version."),
    };
}
