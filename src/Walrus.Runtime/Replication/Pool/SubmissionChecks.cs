using System.Threading.Channels;
using Walrus.Runtime.Contracts;

namespace Walrus.Runtime.Replication.Pool;

/// <summary>
/// Validates submissions before they are ordered, with one worker per processor. Each worker yields to the thread pool after a few
/// submissions, because validation is most of the ledger's work and must not starve the rest of the process.
/// </summary>
internal sealed class SubmissionChecks
{
    /// <summary>The rejection reason for bytes that are not a valid transaction.</summary>
    public const string Malformed = "EMalformedTransaction";

    private const int PerTurn = 16;

    private readonly Channel<Task> _arrived;
    private readonly Task[] _workers;

    /// <param name="capacity">How many submissions may wait.</param>
    public SubmissionChecks(int capacity)
    {
        _arrived = Channel.CreateBounded<Task>(capacity);
        _workers = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(_ => Task.Run(WorkAsync))];
    }

    public int Waiting => _arrived.Reader.Count;

    /// <summary>Queues <paramref name="check"/> for a worker. Returns null if the queue is full or closed.</summary>
    public Task<SubmissionReply>? TryQueue(Func<Task<SubmissionReply>> check)
    {
        Task<Task<SubmissionReply>> work = new(check);
        return _arrived.Writer.TryWrite(work) ? work.Unwrap() : null;
    }

    /// <summary>Stops accepting submissions, and returns when all accepted ones are checked.</summary>
    public Task CompleteAsync()
    {
        _arrived.Writer.TryComplete();
        return Task.WhenAll(_workers);
    }

    private async Task WorkAsync()
    {
        while (await _arrived.Reader.WaitToReadAsync())
        {
            for (int taken = 0; taken < PerTurn && _arrived.Reader.TryRead(out Task? work); taken++)
                work.RunSynchronously(TaskScheduler.Default);
            await Task.Yield();
        }
    }
}
