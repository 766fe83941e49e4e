using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Tells whether this process can reach the journal. A process that cannot must leave ordering to the others, and say so at once: Orleans
/// may place the orderer there again and again, and no other process gets it while it tries.
/// </summary>
/// <param name="journal">The journal.</param>
/// <param name="time">The clock.</param>
/// <param name="hasPeers">Whether another process could take over. A process that is alone keeps trying.</param>
internal sealed class JournalProbe(ILedgerJournal journal, TimeProvider time, Func<bool> hasPeers)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private Task _read = Task.CompletedTask;
    private long _started;

    /// <summary>Returns null if the journal answers, or else the reason. While an earlier read is overdue, it returns at once.</summary>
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
        catch (IOException unreachable)
        {
            return unreachable.Message;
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
