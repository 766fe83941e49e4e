namespace Walrus.Storage.Slivers.Log;

/// <summary>Lets many callers share one commit. All callers that arrive during a commit share the next one.</summary>
/// <param name="commit">A callback that makes all writes that preceded the call durable.</param>
internal sealed class GroupCommit(Func<Task> commit)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource? _next;
    private bool _running;

    /// <summary>Completes when a commit that began after this call has ended.</summary>
    public Task JoinAsync()
    {
        lock (_gate)
        {
            _next ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Task joined = _next.Task;
            if (!_running)
            {
                _running = true;
                _ = Task.Run(RunAsync);
            }
            return joined;
        }
    }

    private async Task RunAsync()
    {
        while (Take() is { } waiting)
        {
            try
            {
                await commit();
                waiting.SetResult();
            }
            catch (Exception exception)
            {
                // Pass any error to the callers that are waiting for this commit.
                waiting.SetException(exception);
            }
        }
    }

    private TaskCompletionSource? Take()
    {
        lock (_gate)
        {
            TaskCompletionSource? waiting = _next;
            _next = null;
            _running = waiting is not null;
            return waiting;
        }
    }
}
