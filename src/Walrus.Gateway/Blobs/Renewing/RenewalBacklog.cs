using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>The renewals that one payer still has to make.</summary>
/// <param name="Due">How many blobs are due.</param>
/// <param name="EarliestEnd">The end epoch of the most urgent blob.</param>
/// <param name="KeepsUp">False if renewals are failing, or if the earliest end epoch keeps getting closer.</param>
/// <param name="WaitsForPrice">Whether renewals are deliberately postponed until the price or fee drops.</param>
/// <param name="Failure">The reason why renewals fail. It contains only ledger data, so it is safe to show publicly.</param>
internal sealed record RenewalBacklog(string Name, long Due, Epoch? EarliestEnd, bool KeepsUp, bool WaitsForPrice, string? Failure);

/// <summary>Monitors whether one payer's renewals are keeping up. This class is thread-safe.</summary>
internal sealed class BacklogMonitor(string name)
{
    // The tolerated lag in epochs. A lag of one is normal right after an epoch change.
    private const int ToleratedLag = 1;

    private readonly Lock _lock = new();
    private RenewalResult? _lastResult;
    private long _due;
    private Epoch? _earliestEnd;

    // The last epoch in which renewals were keeping up, and the earliest end epoch at that time.
    private (Epoch At, Epoch End)? _baseline;

    public void RecordResult(RenewalResult result)
    {
        lock (_lock)
            _lastResult = result;
    }

    public void RecordBacklog(long due, Epoch? earliestEnd, Epoch now, Epoch? latestEndToRenew)
    {
        lock (_lock)
        {
            (_due, _earliestEnd) = (due, due > 0 ? earliestEnd : null);
            if (due == 0)
                _lastResult = null;
            if (_earliestEnd is not { } end)
                _baseline = null;
            else if (Lag(now) <= 0 || IsWaiting(latestEndToRenew))
                _baseline = (now, end);
        }
    }

    public RenewalBacklog Read(Epoch now, Epoch? latestEndToRenew)
    {
        lock (_lock)
        {
            string? failure = _lastResult?.Failure;
            bool keepsUp = failure is null && Lag(now) <= ToleratedLag;
            return new RenewalBacklog(name, _due, _earliestEnd, keepsUp, IsWaiting(latestEndToRenew), failure);
        }
    }

    private bool IsWaiting(Epoch? latestEndToRenew) => _earliestEnd > latestEndToRenew || _lastResult is { Waiting: > 0, Failure: null };

    /// <summary>
    /// Returns how many epochs the renewals have fallen behind since the baseline. This is the number of elapsed epochs, minus the number
    /// of epochs by which the earliest end epoch has advanced.
    /// </summary>
    private long Lag(Epoch now)
    {
        if (_baseline is not { } baseline || _earliestEnd is not { } end)
            return 0;
        long progress = Math.Max(0, (long)end.Value - baseline.End.Value);
        return (long)now.Value - baseline.At.Value - progress;
    }
}
