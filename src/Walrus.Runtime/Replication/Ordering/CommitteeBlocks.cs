using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>
/// The block source for blocks that the committee decides. The consensus loop takes this operator's transactions from the process's pool.
/// Every process with a node submits the decided blocks that it sees, and each block is appended once.
/// </summary>
internal sealed class CommitteeBlocks(JournalWriter writer, LedgerReplica replica, TransactionPool pool, NetworkClock clock) : IBlockSource
{
    public async Task<SubmissionReply> SubmitAsync(SignedTransaction signed, PaymentFence? fence)
    {
        // Catch up before rejecting the transaction. It may depend on new funds, a new epoch or a proposal that the sender saw through an
        // operator that is one block ahead.
        if (pool.WouldRefuse(signed.Transaction))
            await replica.RequireCaughtUpAsync();
        return await pool.SubmitAsync(signed, fence);
    }

    /// <summary>Records that this operator consents to advancing the clock. Its nodes then vote for the change.</summary>
    public Task<long> AdvanceClockAsync(TimeSpan by) => WatchAsync(writer.AppendOffsetAsync(clock.Offset + by));

    public Task<long> AppendAsync(ulong height, byte[] entry) => WatchAsync(writer.AppendDecidedAsync(height, entry));

    public Task RunAsync(CancellationToken stopping)
    {
        writer.StopLeading();
        return writer.Failure.WaitAsync(stopping);
    }

    private async Task<long> WatchAsync(Task<long> append)
    {
        try
        {
            return await append;
        }
        catch (JournalFullException exception)
        {
            replica.Ordering.Fail(exception);
            throw;
        }
    }
}
