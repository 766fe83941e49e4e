using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Grains.Epochs;

/// <summary>
/// Holds back an epoch change that would run out of memory. Without <see cref="Feature.GradualExpiry"/>, one block removes all blobs that
/// end. Repeated attempts at that block would stall the ledger, including the votes for the feature.
/// </summary>
internal sealed class ExpiryGuard(NetworkClock clock)
{
    private const int HeapBytesPerBlob = 2048;
    private static readonly TimeSpan RecountPeriod = TimeSpan.FromMinutes(1);

    private volatile Verdict? _last;

    private sealed record Verdict(Epoch Epoch, long Timestamp, bool IsTooMany);

    /// <summary>The smallest number of blobs that this process cannot remove in one block.</summary>
    public int Limit { get; set; } = int.CreateSaturating(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / HeapBytesPerBlob);

    /// <summary>Explains why the epoch must not change, or returns null if it may. Call this only once the change is due.</summary>
    public string? FindObstacle(LedgerMachine machine)
    {
        if (machine.IsActive(Feature.GradualExpiry) || machine.NextCommittee is null || !HasTooManyEnding(machine))
            return null;
        return $"Epoch {machine.Epoch} cannot end, because at least {Limit} blobs would expire in one block, which needs more memory than "
            + "this process has. Run `walrus node adopt-rules --keys DIR` to spread their expiry over many blocks, "
            + "or give the processes more memory.";
    }

    private bool HasTooManyEnding(LedgerMachine machine)
    {
        Verdict? verdict = _last;
        if (verdict is null || verdict.Epoch != machine.Epoch || clock.Underlying.GetElapsedTime(verdict.Timestamp) > RecountPeriod)
            _last = verdict = new Verdict(machine.Epoch, clock.Underlying.GetTimestamp(), machine.CountEndingBlobs(Limit) == Limit);
        return verdict.IsTooMany;
    }
}
