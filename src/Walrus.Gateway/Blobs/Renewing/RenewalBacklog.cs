using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>The renewals that one payer still has to make.</summary>
/// <param name="Name">The payer's name.</param>
/// <param name="Due">How many blobs are due.</param>
/// <param name="EarliestEnd">The end of the most urgent one.</param>
/// <param name="KeepsUp">False while renewals fail, or the earliest end keeps coming closer.</param>
/// <param name="WaitsForPrice">Whether they are postponed on purpose, for a lower price or fee.</param>
/// <param name="Failure">Why they fail. It names only what is on the ledger, so anybody may see it.</param>
internal sealed record RenewalBacklog(string Name, long Due, Epoch? EarliestEnd, bool KeepsUp, bool WaitsForPrice, string? Failure);

/// <summary>Judges whether one payer's renewals keep up. Thread-safe.</summary>
internal sealed class BacklogWatch(string name)
{
    // A change of epoch alone brings the earliest end one epoch closer.
    private const int ToleratedLag = 1;

    private readonly Lock _lock = new();
    private RenewalResult? _lastResult;
    private long _due;
    private Epoch? _earliestEnd;

    // When the renewals last kept pace with time, and the earliest end then.
    private (Epoch At, Epoch End)? _baseline;

    public void NoteResult(RenewalResult result)
    {
        lock (_lock)
            _lastResult = result;
    }

    public void NoteBacklog(long due, Epoch? earliestEnd, Epoch now, Epoch? latestEndToRenew)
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

    /// <summary>By how many epochs time has advanced further than the earliest end.</summary>
    private long Lag(Epoch now)
    {
        if (_baseline is not { } baseline || _earliestEnd is not { } end)
            return 0;
        long progress = Math.Max(0, (long)end.Value - baseline.End.Value);
        return (long)now.Value - baseline.At.Value - progress;
    }
}
