using System.Threading.Channels;
using Walrus.Client.StorageNodes;

namespace Walrus.Client.Reading;

/// <summary>
/// Collects a number of responses from a larger set of candidates. It starts only as many requests as needed, replaces failed requests, and
/// hedges slow requests.
/// </summary>
/// <param name="needed">The number of responses to collect.</param>
/// <param name="parallel">The maximum number of concurrent requests, not counting hedged requests.</param>
/// <param name="slowAfter">The time without any response after which hedged requests are sent.</param>
/// <param name="discard">Releases a response that is not used.</param>
internal sealed class HedgedRequests<T>(int needed, int parallel, TimeSpan slowAfter, TimeProvider time, Action<T> discard)
{
    private readonly List<T> _answers = [];
    private readonly HashSet<Task<T>> _running = [];

    // A channel is used because Task.WhenAny would re-register with every running task after each response.
    private readonly Channel<Task<T>> _ended = Channel.CreateUnbounded<Task<T>>(new() { AllowSynchronousContinuations = true });
    private int _standIns;

    /// <summary>The errors of the candidates that failed.</summary>
    public List<StorageNodeException> Failures { get; } = [];

    /// <summary>A callback that starts the first requests, before any candidate is tried. It must not start more than are needed.</summary>
    public Func<CancellationToken, IEnumerable<Task<T>>> StartFirst { get; init; } = static _ => [];

    /// <summary>Returns the responses, or null if too few candidates succeed.</summary>
    public async Task<IReadOnlyList<T>?> RunAsync(
        IEnumerable<Func<CancellationToken, Task<T>>> candidates, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using IEnumerator<Func<CancellationToken, Task<T>>> waiting = candidates.GetEnumerator();
        bool complete = false;
        try
        {
            foreach (Task<T> request in StartFirst(stop.Token))
                Watch(request);
            SendRequests(waiting, Math.Min(parallel, needed), stop.Token);
            while (_answers.Count < needed && _running.Count > 0)
                await TakeNextAsync(waiting, stop.Token).ConfigureAwait(false);
            complete = _answers.Count == needed;
            return complete ? _answers : null;
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await AbandonAsync(keepAnswers: complete).ConfigureAwait(false);
        }
    }

    private async Task TakeNextAsync(IEnumerator<Func<CancellationToken, Task<T>>> waiting, CancellationToken cancellationToken)
    {
        if (await FindEndedAsync(cancellationToken).ConfigureAwait(false) is not { } first)
        {
            // Keep the running requests, because they may still succeed. Double the number of hedged requests each time, because many
            // consecutive candidates can belong to the same hung node.
            _standIns = Math.Min(parallel, Math.Max(needed - _answers.Count, 2 * _standIns));
            SendRequests(waiting, _running.Count + _standIns, cancellationToken);
            return;
        }

        _running.Remove(first);
        try
        {
            _answers.Add(await first.ConfigureAwait(false));
        }
        catch (StorageNodeException exception)
        {
            Failures.Add(exception);
        }

        SendRequests(waiting, Math.Min(parallel, needed - _answers.Count), cancellationToken);
    }

    private void SendRequests(IEnumerator<Func<CancellationToken, Task<T>>> waiting, int upTo, CancellationToken cancellationToken)
    {
        while (_running.Count < upTo && waiting.MoveNext())
            Watch(waiting.Current(cancellationToken));
    }

    private void Watch(Task<T> request)
    {
        // The same task can be added twice, because slivers that are skipped together share one failed task.
        if (_running.Add(request))
            _ = request.ContinueWith(_ended.Writer.TryWrite, default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    /// <summary>Waits for the next completed request, or returns null on timeout.</summary>
    private async ValueTask<Task<T>?> FindEndedAsync(CancellationToken cancellationToken)
    {
        if (!_ended.Reader.TryPeek(out _))
        {
            Task next = _ended.Reader.WaitToReadAsync(CancellationToken.None).AsTask();
            await next.WaitAsync(slowAfter, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return _ended.Reader.TryRead(out Task<T>? ended) ? ended : null;
    }

    private async Task AbandonAsync(bool keepAnswers)
    {
        foreach (Task<T> task in _running)
        {
            await ((Task)task).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (task.IsCompletedSuccessfully)
                discard(task.Result);
        }

        if (!keepAnswers)
            _answers.ForEach(discard);
    }
}
