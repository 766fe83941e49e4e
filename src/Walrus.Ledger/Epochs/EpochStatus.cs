using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Epochs;

/// <summary>The status of the current epoch. Times are network time in Unix milliseconds, and are null until a quorum has synced.</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="Phase">The epoch's phase.</param>
/// <param name="StartMs">The time when a quorum had synced.</param>
/// <param name="VotingEndMs">The earliest time at which voting may end.</param>
/// <param name="EndMs">The earliest time at which the next epoch may begin.</param>
public sealed record EpochStatus(Epoch Epoch, EpochPhase Phase, ulong? StartMs, ulong? VotingEndMs, ulong? EndMs)
{
    internal static EpochStatus Of(EpochState epochs, ulong durationMs)
    {
        if (epochs.Phase.Kind == EpochPhaseKind.ChangeSync)
            return new EpochStatus(epochs.Current.Epoch, epochs.Phase, null, null, null);
        return new EpochStatus(
            epochs.Current.Epoch, epochs.Phase, epochs.Phase.DoneMs,
            EpochChange.VotingEndMs(epochs, durationMs), EpochChange.ChangeMs(epochs, durationMs));
    }
}
