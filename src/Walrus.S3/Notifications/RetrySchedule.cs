using Walrus.Runtime.Operations.Notifying;

namespace Walrus.S3.Notifications;

/// <summary>
/// Decides when to retry the events of one webhook, and when to stop retrying an event and set it aside. While a failed event waits for its
/// retry, events for other object keys are still sent. If the target seems to be down, all events wait. The schedule is kept only in
/// memory, because losing it just causes extra attempts.
/// </summary>
internal sealed class RetrySchedule(TimeSpan firstPause, TimeProvider time)
{
    public const int MaxRejections = 8;

    // With the default first pause, an event waits up to 32 seconds, and the target up to 8.
    private const int MaxEventDoublings = 7, MaxTargetDoublings = 5;

    private readonly long _created = time.GetTimestamp();
    private readonly Dictionary<long, Failure> _failures = [];
    private long _accepted;
    private Backoff _ofTarget, _ofRetries;

    /// <summary>The failures of one event. <c>Accepted</c> is the number of events that the target had accepted at the last one.</summary>
    private sealed record Failure(int Attempts, int Rejections, long Accepted, TimeSpan RetriesAt, bool IsTimeout);

    private readonly record struct Backoff(int Doublings, TimeSpan EndsAt);

    public bool HasFailures => _failures.Count > 0;

    /// <summary>Whether the target is considered to be up. After an outage, it must accept an event first.</summary>
    public bool IsAccepting => _ofTarget == default;

    /// <summary>The time until the target may be called again.</summary>
    public TimeSpan Pause => TimeLeft(_ofTarget);

    /// <summary>The time left until the next retry is allowed.</summary>
    public TimeSpan RetryPause => TimeLeft(_ofRetries);

    private TimeSpan Now => time.GetElapsedTime(_created);

    public bool IsDue(long sequence) => Pause == TimeSpan.Zero
        && (!_failures.TryGetValue(sequence, out Failure? failure) || (failure.RetriesAt <= Now && RetryPause == TimeSpan.Zero));

    /// <summary>Returns how long ago an event's retry became due, or zero if the event has not failed.</summary>
    public TimeSpan TimeOverdue(long sequence) => Now - _failures.GetValueOrDefault(sequence)?.RetriesAt ?? TimeSpan.Zero;

    public int CountAttempts(long sequence) => _failures.GetValueOrDefault(sequence)?.Attempts ?? 0;

    /// <summary>Returns whether the last attempt to send an event timed out.</summary>
    public bool HasTimedOut(long sequence) => _failures.GetValueOrDefault(sequence)?.IsTimeout == true;

    /// <summary>Forgets the events that are no longer waiting, such as those that the operator has discarded.</summary>
    public void KeepOnly(IEnumerable<long> waiting)
    {
        foreach (long gone in _failures.Keys.Except(waiting).ToList())
            _failures.Remove(gone);
    }

    public void RecordSuccess(long sequence)
    {
        _accepted++;
        _failures.Remove(sequence);
        _ofTarget = _ofRetries = default;
    }

    /// <summary>Records a failed attempt, and returns whether the event must be set aside.</summary>
    /// <param name="isTargetWorking">Whether the webhook accepted other events during this attempt.</param>
    public bool RecordFailure(long sequence, Attempt attempt, bool isTargetWorking)
    {
        Failure last = _failures.GetValueOrDefault(sequence) ?? new(Attempts: 0, Rejections: 0, _accepted, RetriesAt: default, false);
        if (!isTargetWorking && !attempt.RejectsEvent)
        {
            _ofRetries = Extend(_ofRetries, attempt);

            // If the target seems to be down, pause new events as well as retries. Only an event's first failure counts as evidence,
            // because an event that keeps failing may itself be the problem.
            _ofTarget = attempt.IsOutage && last.Attempts == 0 ? Extend(_ofTarget, attempt) : _ofTarget;
        }

        // A 403 or 404 counts against the event only while the target accepts others. Otherwise it is an outage.
        bool isRejected = attempt.RejectsEvent || (attempt.IsAmbiguous && _accepted > last.Accepted);
        int rejections = last.Rejections + (isRejected ? 1 : 0);
        if (rejections == MaxRejections)
        {
            _failures.Remove(sequence);
            return true;
        }

        TimeSpan retriesAt = Now + PauseAfter(last.Attempts, MaxEventDoublings);
        _failures[sequence] = new Failure(last.Attempts + 1, rejections, _accepted, retriesAt, attempt.IsTimeout);
        return false;
    }

    /// <summary>
    /// Starts a longer pause after a failed attempt. Failures during a pause are ignored, so that concurrent failures count only once.
    /// However, a timeout always starts a new pause, because the webhook may still be busy.
    /// </summary>
    private Backoff Extend(Backoff last, Attempt attempt) => last.EndsAt > Now && !attempt.IsTimeout
        ? last
        : new Backoff(last.Doublings + 1, Now + PauseAfter(last.Doublings, MaxTargetDoublings));

    private TimeSpan TimeLeft(Backoff backoff) => backoff.EndsAt - Now is { Ticks: > 0 } left ? left : TimeSpan.Zero;

    private TimeSpan PauseAfter(int earlierFailures, int maxDoublings) => firstPause * (1 << Math.Min(earlierFailures, maxDoublings));
}
