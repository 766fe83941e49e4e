using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Execution;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Snapshots;

/// <summary>A point-in-time view of the effects of the transactions that expire in one epoch.</summary>
internal sealed record RememberedEffects(Epoch Expiry, int Count, IEnumerable<ReadOnlyMemory<byte>> Effects)
{
    private const int FrameBytes = 1 << 20;

    public static IEnumerable<ReadOnlyMemory<byte>> Write(IReadOnlyList<RememberedEffects> remembered)
    {
        BcsWriter writer = new(1 << 16);
        writer.U32((uint)remembered.Count);
        foreach (RememberedEffects epoch in remembered)
        {
            writer.U32(epoch.Expiry.Value);
            writer.U32((uint)epoch.Count);
            foreach (ReadOnlyMemory<byte> effects in epoch.Effects)
            {
                writer.Fixed(effects.Span);
                if (writer.Written.Length < FrameBytes)
                    continue;
                yield return writer.Written;
                writer.Clear();
            }
        }

        if (!writer.Written.IsEmpty)
            yield return writer.Written;
    }

    public static void Read(ValueSource source, IRecentTransactions recent)
    {
        for (uint left = source.Next(static (ref BcsReader r) => r.U32()); left > 0; left--)
        {
            Epoch expiry = new(source.Next(static (ref BcsReader r) => r.U32()));
            foreach (TransactionEffects effects in source.Table(TransactionEffects.Read))
                recent.Add(expiry, effects);
        }
    }
}
