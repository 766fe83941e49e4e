namespace Walrus.Storage.Devices;

/// <summary>
/// Runs blocking disk calls on dedicated threads, because on the thread pool they would starve CPU-bound work. Threads are reused, because
/// starting one costs as much CPU time as the sync that it waits for.
/// </summary>
/// <param name="idleTimeout">The time after which an idle thread exits.</param>
internal sealed class DiskThreads(TimeSpan idleTimeout)
{
    /// <summary>The instance that is shared by the whole process.</summary>
    public static readonly DiskThreads Shared = new(TimeSpan.FromSeconds(10));

    // The queue never holds more calls than there are idle threads, so no call waits for another. It also serves as the lock.
    private readonly Queue<Call> _calls = new();
    private int _idle;

    /// <summary>Starts the call immediately.</summary>
    public Task RunAsync(Action blocking)
    {
        Call call = new(blocking);
        if (!TryHandOver(call))
            new Thread(first => Serve((Call?)first)) { IsBackground = true, Name = "Walrus disk" }.UnsafeStart(call);
        return call.Task;
    }

    /// <summary>Starts an asynchronous method on a disk thread. The method runs there until its first incomplete await.</summary>
    public async Task StartAsync(Func<Task> work)
    {
        Task started = Task.CompletedTask;
        await RunAsync(() => started = work());
        await started;
    }

    private bool TryHandOver(Call call)
    {
        lock (_calls)
        {
            if (_calls.Count == _idle)
                return false;
            _calls.Enqueue(call);
            Monitor.Pulse(_calls);
            return true;
        }
    }

    private void Serve(Call? call)
    {
        for (; call is not null; call = WaitForCall())
            call.Run();
    }

    private Call? WaitForCall()
    {
        lock (_calls)
        {
            _idle++;
            Monitor.Wait(_calls, idleTimeout);
            _idle--;
            return _calls.TryDequeue(out Call? call) ? call : null;
        }
    }

    private sealed class Call(Action blocking) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public void Run()
        {
            try
            {
                blocking();
                SetResult();
            }
            catch (Exception exception)
            {
                SetException(exception);
            }
        }
    }
}
