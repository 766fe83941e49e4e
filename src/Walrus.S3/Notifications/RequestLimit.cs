namespace Walrus.S3.Notifications;

/// <summary>
/// The number of requests that a webhook may get at once. A target with one worker queues them, and still handles those that have timed
/// out. The limit therefore drops to one after a timeout, and grows only as far as such a target would respond in time.
/// </summary>
internal sealed class RequestLimit(TimeSpan timeout)
{
    public const int Max = 8;

    // A slow target may have many workers, so a higher limit is tried after this many successes in any case.
    private const int SuccessesPerTrial = 16;

    private int _successes;

    public int Value { get; private set; } = Max / 2;

    public void RecordTimeout() => ChangeTo(1);

    /// <summary>Records an accepted request. <paramref name="load"/> counts it and the requests that it may have waited for.</summary>
    public void RecordSuccess(int load, TimeSpan duration)
    {
        TimeSpan withOneMore = duration / load * (Value + 1);
        _successes = Math.Min(_successes + 1, SuccessesPerTrial);
        if (withOneMore < timeout * 0.75 || (load >= Value && _successes == SuccessesPerTrial))
            ChangeTo(Math.Min(Value + 1, Max));
    }

    private void ChangeTo(int value) => (Value, _successes) = (value, 0);
}
