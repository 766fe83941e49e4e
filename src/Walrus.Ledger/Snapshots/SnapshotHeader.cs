using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;

namespace Walrus.Ledger.Snapshots;

/// <summary>Identifies the state that a snapshot holds.</summary>
/// <param name="JournalPosition">The number of journal entries that the snapshot covers. The last of them is the head.</param>
/// <param name="ClockOffsetMs">How far the network's clock was ahead, in milliseconds.</param>
/// <param name="Head">The header of the last block.</param>
/// <param name="OpenTurns">
/// The epoch changes whose committee hand-over has not been stored yet. They are included because a process that starts from the snapshot
/// does not execute their blocks.
/// </param>
internal sealed record SnapshotHeader(ulong JournalPosition, ulong ClockOffsetMs, BlockHeader Head, ImmutableArray<EpochTurn> OpenTurns)
    : IBcs<SnapshotHeader>
{
    /// <summary>The latest version of the snapshot format, which stores the storage challenge after the state's tables.</summary>
    public const byte FormatVersion = 3;

    /// <summary>The version that is written if the state has no storage challenge.</summary>
    public const byte PlainFormatVersion = 2;

    // The minimum serialized size of an epoch change, which is a header and two committees with one member each.
    private const int TurnLengthMin = 300;

    /// <summary>Whether the state includes a storage challenge.</summary>
    public bool HasChallenge { get; init; }

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U8(HasChallenge ? FormatVersion : PlainFormatVersion);
        writer.U64(JournalPosition);
        writer.U64(ClockOffsetMs);
        writer.Value(Head);
        writer.Vector(OpenTurns);
    }

    /// <inheritdoc/>
    public static SnapshotHeader Read(ref BcsReader reader)
    {
        byte version = reader.U8();
        if (version is not (PlainFormatVersion or FormatVersion))
            throw new BcsException(
                $"Snapshots of version {version} are not supported; this program reads versions {PlainFormatVersion} and {FormatVersion}.");
        return new SnapshotHeader(
            reader.U64(), reader.U64(), BlockHeader.Read(ref reader),
            [.. reader.Vector(static (ref BcsReader r) => EpochTurn.Read(ref r), TurnLengthMin)])
        {
            HasChallenge = version == FormatVersion,
        };
    }
}
