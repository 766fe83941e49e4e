using Walrus.Core.Bcs;

namespace Walrus.Ledger.Epochs;

/// <summary>The phase of an epoch. The names match the interface specification.</summary>
public enum EpochPhaseKind : byte
{
    /// <summary>The shards are being transferred to their new owners.</summary>
    ChangeSync = 0,

    /// <summary>A quorum of the committee has finished syncing its shards.</summary>
    ChangeDone = 1,

    /// <summary>The next committee has been selected.</summary>
    NextSelected = 2,
}

/// <summary>The phase of an epoch and the data that determines when the phase ends.</summary>
/// <param name="Kind">The phase.</param>
/// <param name="SyncedWeight">
/// The total weight of the members that have attested. It is used only in <see cref="EpochPhaseKind.ChangeSync"/>.
/// </param>
/// <param name="DoneMs">The time when the quorum was reached, in milliseconds. It is used only in the other phases.</param>
public sealed record EpochPhase(EpochPhaseKind Kind, int SyncedWeight, ulong DoneMs)
{
    internal static EpochPhase Sync(int weight) => new(EpochPhaseKind.ChangeSync, weight, 0);

    internal static EpochPhase Done(ulong atMs) => new(EpochPhaseKind.ChangeDone, 0, atMs);

    internal EpochPhase Selected() => this with { Kind = EpochPhaseKind.NextSelected };

    internal void Write(BcsWriter writer)
    {
        writer.U8((byte)Kind);
        writer.U16((ushort)SyncedWeight);
        writer.U64(DoneMs);
    }

    internal static EpochPhase Read(ref BcsReader reader)
    {
        byte kind = reader.U8();
        if (kind > (byte)EpochPhaseKind.NextSelected)
            throw new BcsException($"{kind} is not a phase of an epoch.");
        return new EpochPhase((EpochPhaseKind)kind, reader.U16(), reader.U64());
    }
}
