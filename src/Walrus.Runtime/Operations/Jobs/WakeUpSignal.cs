namespace Walrus.Runtime.Operations.Jobs;

/// <summary>Wakes an <see cref="IWakingJob"/> from any thread.</summary>
internal sealed class WakeUpSignal
{
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Next() => Volatile.Read(ref _next).Task;

    public void Raise() => Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}
