using Walrus.Ledger.Epochs;

namespace Walrus.Runtime.Operations.Time;

internal static class EpochDeadlines
{
    private static readonly ulong EndOfTimeMs = (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>
    /// Returns when the epoch's next step is due on the network's clock, or null while the nodes are attesting (control plane 4.4).
    /// </summary>
    public static DateTimeOffset? NextDeadline(this EpochStatus status) => status.Phase.Kind switch
    {
        EpochPhaseKind.ChangeDone => At(status.VotingEndMs!.Value),
        EpochPhaseKind.NextSelected => At(status.EndMs!.Value),
        _ => null,
    };

    /// <summary>Converts a ledger timestamp in Unix milliseconds to a date, clamped to the latest representable date.</summary>
    public static DateTimeOffset At(UInt128 milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)UInt128.Min(milliseconds, EndOfTimeMs));
}
