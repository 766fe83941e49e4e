namespace Walrus.S3.Notifications;

/// <summary>
/// Limits the number of concurrent requests, based on how fast a webhook responds. A slow server queues requests, and processes them even
/// after they have timed out. After a timeout, the limit therefore drops to one, so that the queue can drain. Fast responses raise the
/// limit again.
/// </summary>
internal sealed class RequestLimit(TimeSpan timeout)
{
    public const int Max = 8;

    // After this many successes, try a higher limit even if responses are slow. A slow target may still handle many requests in parallel.
    private const int SuccessesPerTrial = 16;

    private int _successes;

    public int Value { get; private set; } = Max / 2;

    public void RecordTimeout() => ChangeTo(1);

    /// <summary>
    /// Records a successful request. <c>load</c> is the request's estimated position in the target's queue, starting at 1.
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
