using Walrus.Client.Committees;
using Walrus.Client.Http;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Errors;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Runs an upload for the current committee. The end of the epoch voids all confirmations, so the upload is then cancelled and repeated for
/// the next committee, whose members lack little.
/// </summary>
/// <param name="replica">The ledger.</param>
/// <param name="committees">The committees.</param>
internal sealed class CommitteeWork(LedgerReplica replica, CommitteeDirectory committees)
{
    /// <summary>Returns the result of the first attempt that finishes within its epoch.</summary>
    /// <param name="work">One attempt.</param>
    /// <param name="noteEpochEnd">Called for every epoch that ended too early.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<T> RunAsync<T>(
        Func<CommitteeSnapshot, CancellationToken, Task<T>> work, Action<Epoch> noteEpochEnd, CancellationToken cancellationToken)
    {
        while (true)
        {
            CommitteeSnapshot committee = committees.Current;
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            Task watching = CancelAtEndAsync(committee.Epoch, stop);
            try
            {
                return await work(committee, stop.Token);
            }
            catch (Exception stale) when (!cancellationToken.IsCancellationRequested && MayBeStale(stale))
            {
                // Nodes may know of the next epoch before this process does.
                await replica.CatchUpAsync(cancellationToken);
                if (!IsOver(committee.Epoch))
                    throw;
                noteEpochEnd(committee.Epoch);
            }
            finally
            {
                await stop.CancelAsync();
                await watching;
            }
        }
    }

    private async Task CancelAtEndAsync(Epoch epoch, CancellationTokenSource stop)
    {
        for (Task moved = replica.NextMove(); !stop.IsCancellationRequested && !IsOver(epoch); moved = replica.NextMove())
            await moved.WaitAsync(stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await stop.CancelAsync();
    }

    private bool IsOver(Epoch epoch) => replica.Read(static machine => machine.Epoch) != epoch;

    /// <summary>
    /// The failures of an upload whose epoch is over. A request that breaks just as it is cancelled throws its transport's own error.
    /// </summary>
    private static bool MayBeStale(Exception failure) => ConnectionFailure.IsBroken(failure) || failure
        is OperationCanceledException or InsufficientConfirmationsException
        or LedgerRefusedException { Reason: Reason.EIncorrectEpoch or Reason.ENotEnoughStake or Reason.EInvalidBitmap };
}
