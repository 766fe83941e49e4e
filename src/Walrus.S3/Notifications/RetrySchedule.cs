namespace Walrus.S3.Notifications;

/// <summary>The sequence numbers of the events that leave a webhook's queue after a round of requests.</summary>
internal sealed record RoundOutcome(long[] Delivered, long[] SetAside);

/// <summary>
/// Decides when to retry the events of one webhook, and when to set one aside. An event that fails gets a pause of its own, so other keys
/// continue. If nothing gets through, the whole target gets a pause. The schedule may be lost at any time, which only repeats attempts.
/// </summary>
internal sealed class RetrySchedule(TimeSpan firstPause, TimeProvider time)
{
    public const int MaxRejections = 8;

    // With the default first pause, an event waits up to 32 seconds, and the target up to 8.
    private const int MaxEventDoublings = 7, MaxTargetDoublings = 5;

    private readonly long _created = time.GetTimestamp();
    private readonly Dictionary<long, Failure> _failures = [];
    private long _accepted;
    private int _failedRounds;
    private TimeSpan _resumesAt;

    /// <summary>The failures of one event. <c>Accepted</c> is the number of events that the target had accepted at the last one.</summary>
    private sealed record Failure(int Attempts, int Rejections, long Accepted, TimeSpan RetriesAt);

    public bool HasFailures => _failures.Count > 0;

    /// <summary>The time until the target may be called again.</summary>
    public TimeSpan Pause => _resumesAt - Now is { Ticks: > 0 } left ? left : TimeSpan.Zero;

    private TimeSpan Now => time.GetElapsedTime(_created);

    public bool IsDue(long sequence) => !_failures.TryGetValue(sequence, out Failure? failure) || failure.RetriesAt <= Now;

    public int CountAttempts(long sequence) => _failures.GetValueOrDefault(sequence)?.Attempts ?? 0;

    /// <summary>Forgets the events that are no longer waiting, such as those that the operator has discarded.</summary>
    public void KeepOnly(IEnumerable<long> waiting)
    {
        foreach (long gone in _failures.Keys.Except(waiting).ToList())
            _failures.Remove(gone);
    }

    public RoundOutcome Record(IReadOnlyDictionary<long, Attempt> round)
    {
        long[] delivered = [.. round.Where(static sent => sent.Value.IsAccepted).Select(static sent => sent.Key)];
        _accepted += delivered.Length;
        List<long> setAside = [];
        foreach ((long sequence, Attempt attempt) in round.Where(static sent => !sent.Value.IsAccepted))
        {
            if (RecordFailure(sequence, attempt).Rejections >= MaxRejections)
                setAside.Add(sequence);
        }

        foreach (long finished in delivered.Concat(setAside))
            _failures.Remove(finished);
        if (delivered.Length > 0)
            _failedRounds = 0;
        else if (round.Values.Any(static attempt => !attempt.RejectsEvent))
            _resumesAt = Now + PauseAfter(_failedRounds++, MaxTargetDoublings);
        return new RoundOutcome(delivered, [.. setAside]);
    }

    private Failure RecordFailure(long sequence, Attempt attempt)
    {
        Failure last = _failures.GetValueOrDefault(sequence) ?? new(Attempts: 0, Rejections: 0, _accepted, RetriesAt: default);

        // A 403 or 404 counts against the event only while the target accepts others. Otherwise it is an outage.
        bool isRejected = attempt.RejectsEvent || (attempt.IsAmbiguous && _accepted > last.Accepted);
        TimeSpan retriesAt = Now + PauseAfter(last.Attempts, MaxEventDoublings);
        return _failures[sequence] = new Failure(last.Attempts + 1, last.Rejections + (isRejected ? 1 : 0), _accepted, retriesAt);
    }

    private TimeSpan PauseAfter(int earlierFailures, int maxDoublings) => firstPause * (1 << Math.Min(earlierFailures, maxDoublings));
}
