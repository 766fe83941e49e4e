using Walrus.Runtime.Operations.Notifying;
using Walrus.S3.Catalog;

namespace Walrus.S3.Notifications;

/// <summary>Collects the results of webhook requests until those results are saved in the catalog.</summary>
internal sealed class DeliveryResults
{
    public List<long> Delivered { get; } = [];

    public List<long> SetAside { get; } = [];

    /// <summary>The cause of the last failure.</summary>
    public string? Error { get; set; }

    public bool IsEmpty => Delivered is [] && Error is null;
}

/// <summary>
/// Tracks the open requests of one webhook, and chooses the next event to send. Requests complete independently, so a slow request delays
/// only the events for the same object key. This class is not thread-safe.
/// </summary>
internal sealed class WebhookSender(NotificationLimits limits, TimeProvider time)
{
    // A repeat is a retry of an event that timed out. Repeats may use only half of the request slots, so that other events can still be
    // sent.
    private const int MaxRepeats = RequestLimit.Max / 2;

    private readonly long _created = time.GetTimestamp();
    private readonly List<Request> _open = [];

    // _repeatLimit is a separate limit for retrying events that timed out. Without it, one event that always times out would slow down new
    // events.
    private readonly RequestLimit _limit = new(limits.RequestTimeout), _repeatLimit = new(limits.RequestTimeout);

    // An event that recently timed out. Events with nearby sequence numbers are likely to time out too, so they get a lower priority for a
    // while.
    private (long Sequence, TimeSpan Until) _avoided;

    // The earliest time at which a retry may be sent ahead of new events.
    private TimeSpan _nextRetryTurn;

    /// <param name="Load">The number of requests that counted against the limit when this request started, including itself.</param>
    /// <param name="IsRepeat">Whether this request retries an event whose last request timed out.</param>
    private sealed record Request(StoredEvent Stored, Task<Attempt> Response, TimeSpan Started, int Load, bool IsRepeat)
    {
        /// <summary>Whether this is a retry after a timeout that was sent only because no new events were waiting.</summary>
        public bool UsesSpareRoom { get; init; }

        public int LaterSuccesses { get; set; }

        /// <summary>
        /// Whether newer requests have succeeded while this one was waiting for its response. If so, the webhook is probably slow only for
        /// this event, and is not overloaded.
        /// </summary>
        public bool IsOvertaken { get; set; }

        /// <summary>Whether this request counts against <c>_limit</c>, the adaptive limit on concurrent requests.</summary>
        public bool IsLoad => IsRepeat || !IsOvertaken;
    }

    public RetrySchedule Retries { get; } = new(limits.FirstRetry, time);

    public bool IsBusy => _open.Count > 0;

    /// <summary>
    /// Whether a new event can be sent now. Low-priority retries may stay open until they time out, so the adaptive limit ignores them.
    /// </summary>
    public bool HasRoom => _open.Count < RequestLimit.Max && Load - _open.Count(static request => request.UsesSpareRoom) < _limit.Value;

    private bool HasRoomForRepeat =>
        _open.Count < RequestLimit.Max && Load < _limit.Value && Repeats < Math.Min(_repeatLimit.Value, MaxRepeats);

    private int Load => _open.Count(static request => request.IsLoad);

    private int Repeats => _open.Count(static request => request.IsRepeat);

    /// <summary>
    /// How long a retry must be overdue before it may go ahead of new events. Also how long the neighbors of a timed-out event get a lower
    /// priority.
    /// </summary>
    private TimeSpan MaxDeferral => 3 * limits.RequestTimeout;

    private TimeSpan Now => time.GetElapsedTime(_created);

    /// <summary>
    /// Returns the events that can be sent now, in sending order. Events for the same object key are sent one at a time, oldest first. New
    /// events go before retries, except for one retry that has waited too long.
    /// </summary>
    public Queue<StoredEvent> ChooseDue(List<StoredEvent> waiting)
    {
        IEnumerable<StoredEvent> oldest = waiting.ExceptBy(_open.Select(static request => KeyOf(request.Stored)), KeyOf);
        StoredEvent[] due = [.. oldest.Where(stored => Retries.IsDue(stored.Sequence))];
        long? starved = FindStarvedRetry(due)?.Sequence;
        return new(
            from stored in due
            let sequence = stored.Sequence
            orderby sequence != starved, Retries.HasTimedOut(sequence), Retries.CountAttempts(sequence), -DistanceFromTimeout(sequence)
            select stored);
    }

    /// <summary>Sends events from the queue until a request limit is reached, or until a failure has paused sending.</summary>
    public void Start(Queue<StoredEvent> due, Func<StoredEvent, Task<Attempt>> postAsync)
    {
        while (due.TryPeek(out StoredEvent? next) && Retries.IsDue(next.Sequence))
        {
            bool isRepeat = Retries.HasTimedOut(next.Sequence);
            if (!(isRepeat ? HasRoomForRepeat : HasRoom))
                return;
            if (Retries.CountAttempts(next.Sequence) > 0)
                _nextRetryTurn = Now + MaxDeferral;

            due.Dequeue();
            bool isNewEventWaiting = due.TryPeek(out StoredEvent? behind) && Retries.CountAttempts(behind.Sequence) == 0;
            _open.Add(new Request(next, postAsync(next), Now, Load + 1, isRepeat) { UsesSpareRoom = isRepeat && !isNewEventWaiting });
        }
    }

    /// <summary>Waits until a request has ended. Returns false if none is open, or if none ends in time.</summary>
    public async Task<bool> WaitAsync(TimeSpan maxWait)
    {
        if (!IsBusy)
            return false;

        Task ended = Task.WhenAny(_open.Select(static request => request.Response));
        await ended.WaitAsync(maxWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ended.IsCompleted;
    }

    public async Task WaitForAllAsync(CancellationToken cancellationToken)
    {
        Task all = Task.WhenAll(_open.Select(static request => request.Response));
        await all.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>
    /// Adds the outcomes of completed requests to the results. Save the results before calling <see cref="ChooseDue"/> again.
    /// </summary>
    public async Task CollectAsync(DeliveryResults results)
    {
        List<(Request Request, Attempt Attempt)> ended = [];
        foreach (Request request in _open.FindAll(static request => request.Response.IsCompleted))
        {
            _open.Remove(request);
            ended.Add((request, await request.Response));
        }

        // A failure starts a backoff and a success ends it, so record the successes last.
        foreach ((Request request, Attempt attempt) in ended.OrderBy(static one => one.Attempt.IsAccepted))
        {
            if (attempt.IsAccepted)
                RecordSuccess(request, results);
            else
                RecordFailure(request, attempt, results);
        }
    }

    private static (string Bucket, string Key) KeyOf(StoredEvent stored) => (stored.Event.Bucket, stored.Event.Key);

    /// <summary>
    /// Picks a long-overdue retry to send ahead of new events, so that a steady flow of new events cannot delay it forever. Returns null if
    /// no retry should go first.
    /// </summary>
    private StoredEvent? FindStarvedRetry(StoredEvent[] due) => Now >= _nextRetryTurn && Retries.IsAccepting
        ? due.Where(stored => Retries.TimeOverdue(stored.Sequence) > MaxDeferral).MaxBy(stored => Retries.TimeOverdue(stored.Sequence))
        : null;

    /// <summary>
    /// Returns the distance, in sequence numbers, between the given event and the last event that timed out. Returns zero if there was no
    /// recent timeout. Distant events are sent first, because timeouts often affect consecutive events.
    /// </summary>
    private long DistanceFromTimeout(long sequence) => Now < _avoided.Until ? Math.Abs(sequence - _avoided.Sequence) : 0;

    private void RecordSuccess(Request request, DeliveryResults results)
    {
        TimeSpan duration = Now - request.Started;
        List<Request> passed = _open.FindAll(other => other.Started <= request.Started);
        int load = Math.Max(request.Load - passed.Count(static earlier => earlier.IsLoad), 1);

        // Mark earlier open requests as stuck after one fast response, or after many slow ones. One slow response proves nothing, because a
        // busy webhook may answer in any order.
        foreach (Request earlier in passed)
            earlier.IsOvertaken |= duration < limits.RequestTimeout / 10 || ++earlier.LaterSuccesses == RequestLimit.Max;

        _limit.RecordSuccess(load, duration);
        if (request.IsRepeat)
            _repeatLimit.RecordSuccess(load, duration);
        if (Retries.CountAttempts(request.Stored.Sequence) > 0)
            _nextRetryTurn = Now;
        Retries.RecordSuccess(request.Stored.Sequence);
        results.Delivered.Add(request.Stored.Sequence);
    }

    private void RecordFailure(Request request, Attempt attempt, DeliveryResults results)
    {
        if (attempt.IsTimeout)
            _repeatLimit.RecordTimeout();
        if (attempt.IsTimeout && !request.IsRepeat)
            _avoided = (request.Stored.Sequence, Now + MaxDeferral);
        if (attempt.IsTimeout && !request.IsRepeat && !request.IsOvertaken)
            _limit.RecordTimeout();
        if (Retries.RecordFailure(request.Stored.Sequence, attempt, isTargetWorking: request.IsOvertaken))
            results.SetAside.Add(request.Stored.Sequence);
        results.Error = attempt.Cause;
    }
}
