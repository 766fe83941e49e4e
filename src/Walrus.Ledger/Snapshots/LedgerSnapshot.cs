using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Hashing;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Snapshots;

/// <summary>
/// The state of the ledger at one block. It can be written on any thread while blocks are appended. The format is the header, the state,
/// the recent transaction effects and the state hash (<c>docs/internals/ledger.md</c>).
/// </summary>
internal sealed class LedgerSnapshot
{
    private readonly Func<LedgerState> _openState;
    private readonly IReadOnlyList<RememberedEffects> _remembered;

    internal LedgerSnapshot(LedgerHead head, Func<LedgerState> openState, IReadOnlyList<RememberedEffects> remembered) =>
        (Head, _openState, _remembered) = (head, openState, remembered);

    /// <summary>The last block that the snapshot includes.</summary>
    public LedgerHead Head { get; }

    /// <summary>Serializes the snapshot in frames. Each frame is valid only until the next one is requested.</summary>
    /// <param name="journalPosition">The number of journal entries that the snapshot covers.</param>
    /// <param name="clockOffsetMs">How far the network's clock is ahead, in milliseconds.</param>
    /// <param name="openTurns">The epoch changes up to the head whose hand-overs have not been stored yet.</param>
    public IEnumerable<ReadOnlyMemory<byte>> Write(ulong journalPosition, ulong clockOffsetMs, ImmutableArray<EpochTurn> openTurns)
    {
        LedgerState state = _openState();
        yield return BcsFormat.ToBytes(
            new SnapshotHeader(journalPosition, clockOffsetMs, Head.Header, openTurns) { HasChallenge = !state.Challenge.Value.IsNone });
        Blake2b256Hasher hasher = StateHasher.Begin();
        foreach (ReadOnlyMemory<byte> frame in StateFormat.Write(state))
        {
            hasher.Update(frame.Span);
            yield return frame;
        }

        foreach (ReadOnlyMemory<byte> frame in RememberedEffects.Write(_remembered))
            yield return frame;
        yield return hasher.Finish().ToArray();
    }
}
