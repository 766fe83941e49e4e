using System.Threading.Channels;
using Walrus.Grains.Contracts.Ledger;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Checks submissions before they are ordered, one worker to each processor. A worker takes a few at a time and then queues up
/// behind whatever else the process has to do: checks are most of the ledger's work, and must not hold up the rest of it.
/// </summary>
internal sealed class SubmissionChecks
{
    /// <summary>The reason of a refusal when the bytes are not a transaction.</summary>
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

    /// <summary>Has a worker call <paramref name="check"/>. Returns null if too many wait, or none is taken any more.</summary>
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
