using Walrus.Core.Bcs;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Epochs;

/// <summary>The committees and the phase of the current epoch (control plane 4.1).</summary>
/// <param name="Previous">The committee of the previous epoch, if there was one.</param>
/// <param name="Current">The committee of the current epoch, which also holds the epoch number.</param>
/// <param name="Next">The committee of the next epoch, once it has been selected.</param>
/// <param name="VotedCapacity">The capacity of the next epoch in encoded bytes, once it has been selected.</param>
/// <param name="FirstEpochStartMs">The earliest end of epoch 0, in milliseconds.</param>
/// <param name="SyncStartMs">The time when the current epoch began, in milliseconds.</param>
internal sealed record EpochState(
    EpochPhase Phase, Committee? Previous, Committee Current, Committee? Next, ulong VotedCapacity, ulong FirstEpochStartMs,
    ulong SyncStartMs)
{
    public void Write(BcsWriter writer)
    {
        Phase.Write(writer);
        WriteOptional(writer, Previous);
        Current.Write(writer);
        WriteOptional(writer, Next);
        writer.U64(VotedCapacity);
        writer.U64(FirstEpochStartMs);
        writer.U64(SyncStartMs);
    }

    public static EpochState Read(ref BcsReader reader) => new(
        EpochPhase.Read(ref reader),
        ReadOptional(ref reader),
        Committee.Read(ref reader),
        ReadOptional(ref reader),
        reader.U64(),
        reader.U64(),
        reader.U64());

    private static Committee? ReadOptional(ref BcsReader reader) => reader.Bool() ? Committee.Read(ref reader) : null;

    private static void WriteOptional(BcsWriter writer, Committee? committee)
    {
        writer.Bool(committee is not null);
        committee?.Write(writer);
    }
}
