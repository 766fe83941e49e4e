namespace Walrus.Storage.Devices;

/// <summary>
/// Runs calls that block for as long as a disk takes, each on a thread of its own. On the thread pool they would keep the processors from
/// work. Threads are reused, because starting one costs as much processor time as the sync that it waits for.
/// </summary>
/// <param name="idleTimeout">The time after which a thread without work ends.</param>
internal sealed class DiskThreads(TimeSpan idleTimeout)
{
    /// <summary>The threads of the process.</summary>
    public static readonly DiskThreads Shared = new(TimeSpan.FromSeconds(10));

    // Never more calls than idle threads, so none waits for another. The queue is also the lock.
    private readonly Queue<Call> _calls = new();
    private int _idle;

    /// <summary>Starts the call at once.</summary>
    public Task RunAsync(Action blocking)
    {
        Call call = new(blocking);
        if (!TryHandOver(call))
            new Thread(first => Serve((Call?)first)) { IsBackground = true, Name = "Walrus disk" }.UnsafeStart(call);
        return call.Task;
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
            catch (Exception failure)
            {
                SetException(failure);
            }
        }
    }
}
