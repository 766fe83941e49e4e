namespace Walrus.Storage.Journals;

/// <summary>Wakes all readers that wait for the journal to grow.</summary>
internal sealed class AppendSignal
{
    private volatile TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// Completes at the next <see cref="Set"/>. Read this property before checking the head, so that no append is missed.
    /// </summary>
    public Task Next => _next.Task;

    /// <summary>Signals that the head has moved, or that the journal was closed.</summary>
    public void Set() =>
        Interlocked.Exchange(ref _next, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}
