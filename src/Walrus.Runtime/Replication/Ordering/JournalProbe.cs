using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>
/// Checks whether this process can reach the journal. If it cannot, it must promptly leave ordering to another process, because Orleans may
/// place the orderer here repeatedly and no other process can order in the meantime.
/// </summary>
/// <param name="hasPeers">Returns whether another process could take over. A process without peers keeps trying.</param>
internal sealed class JournalProbe(ILedgerJournal journal, TimeProvider time, Func<bool> hasPeers)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private Task _read = Task.CompletedTask;
    private long _started;

    /// <summary>
    /// Returns null if the journal responds, or the reason for the failure. Fails immediately while an earlier read is overdue.
    /// </summary>
    public async Task<string?> FindFailureAsync(CancellationToken cancellationToken)
    {
        if (!hasPeers())
            return null;
        (Task read, TimeSpan left) = Join();
        try
        {
            await read.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, cancellationToken);
            return null;
        }
        catch (IOException exception)
        {
            return exception.Message;
        }
        catch (TimeoutException)
        {
            return "The ledger's journal is not responding.";
        }
    }

    private (Task Read, TimeSpan Left) Join()
    {
        lock (_lock)
        {
            if (_read.IsCompleted)
            {
                (_read, _started) = (journal.GetHeadAsync().AsTask(), time.GetTimestamp());
                _read.Ignore();
            }

            return (_read, Limit - time.GetElapsedTime(_started));
        }
    }
}
