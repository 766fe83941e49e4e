namespace Walrus.S3.Notifications;

/// <summary>
/// Limits the number of concurrent requests to a webhook's server (the target). If the target has only one worker, requests wait in a
/// queue, and are processed even after they have timed out. The limit therefore drops to one after a timeout, so that the queue can drain.
/// The limit grows when response times show that a single worker could handle one more request in time.
/// </summary>
internal sealed class RequestLimit(TimeSpan timeout)
{
    public const int Max = 8;

    // After this many successes, a higher limit is tried even if responses are slow, because the target may have many workers.
    private const int SuccessesPerTrial = 16;

    private int _successes;

    public int Value { get; private set; } = Max / 2;

    public void RecordTimeout() => ChangeTo(1);

    /// <summary>
    /// Records an accepted request. <c>load</c> counts this request and those that may have been ahead of it in the target's queue.
    /// </summary>
    public void RecordSuccess(int load, TimeSpan duration)
    {
        TimeSpan withOneMore = duration / load * (Value + 1);
        _successes = Math.Min(_successes + 1, SuccessesPerTrial);
        if (withOneMore < timeout * 0.75 || (load >= Value && _successes == SuccessesPerTrial))
            ChangeTo(Math.Min(Value + 1, Max));
    }

    private void ChangeTo(int value) => (Value, _successes) = (value, 0);
}
