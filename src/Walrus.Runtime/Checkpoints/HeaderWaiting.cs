using Walrus.Ledger.Blocks;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Checkpoints;

/// <summary>Extension methods that wait for the local replica to reach a block.</summary>
internal static class HeaderWaiting
{
    /// <summary>
    /// Waits until the replica's head is at or above <paramref name="height"/>. Returns false if <paramref name="limit"/> elapses first.
    /// </summary>
    public static async Task<bool> WaitForHeightAsync(
        this LedgerReplica replica, ulong height, TimeSpan limit, TimeProvider time, CancellationToken cancellation = default)
    {
        using CancellationTokenSource deadline = new(limit, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellation);
        try
        {
            for (Task moved = replica.NextMove(); replica.Read(static machine => machine.Head.Height) < height; moved = replica.NextMove())
                await moved.WaitAsync(either.Token);
            return true;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>
    /// Returns the header at <paramref name="height"/>, or null if this process has not executed it within <paramref name="limit"/>.
    /// </summary>
    internal static async Task<BlockHeader?> WaitForHeaderAsync(
        this LedgerReplica replica, ulong height, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken = default)
    {
        await replica.WaitForHeightAsync(height, limit, time, cancellationToken);
        return replica.Headers.Find(height);
    }
}
