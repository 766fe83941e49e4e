using Walrus.Ledger.Epochs;

namespace Walrus.Grains.Epochs;

internal static class EpochDeadlines
{
    private static readonly ulong EndOfTimeMs = (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>When the epoch's next step is due on the network's clock; null while the nodes attest (control plane 4.4).</summary>
    public static DateTimeOffset? NextDeadline(this EpochStatus status) => status.Phase.Kind switch
    {
        EpochPhaseKind.ChangeDone => At(status.VotingEndMs!.Value),
        EpochPhaseKind.NextSelected => At(status.EndMs!.Value),
        _ => null,
    };

    /// <summary>An instant of the ledger, in milliseconds since 1970; the last that can be told if it is later.</summary>
    public static DateTimeOffset At(UInt128 milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)UInt128.Min(milliseconds, EndOfTimeMs));
}
