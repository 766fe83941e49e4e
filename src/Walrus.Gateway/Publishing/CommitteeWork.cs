using Walrus.Client.Committees;
using Walrus.Client.Http;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Runs an upload against the current committee. Confirmations become invalid when the epoch ends, so the upload is then canceled and
/// repeated for the next committee, whose members already have most of the data.
/// </summary>
internal sealed class CommitteeWork(LedgerReplica replica, CommitteeDirectory committees)
{
    /// <summary>Returns the result of the first attempt that finishes within its epoch.</summary>
    /// <param name="work">Runs one attempt.</param>
    /// <param name="noteEpochEnd">Called for each epoch that ends before its attempt finishes.</param>
    public async Task<T> RunAsync<T>(
        Func<CommitteeSnapshot, CancellationToken, Task<T>> work, Action<Epoch> noteEpochEnd, CancellationToken cancellationToken)
    {
        T result = default!;
        while (true)
        {
            Epoch epoch = committees.Current.Epoch;
            if (await TryRunAsync(epoch, async (committee, stop) => result = await work(committee, stop), cancellationToken))
                return result;
            noteEpochEnd(epoch);
        }
    }

    /// <summary>Runs one attempt with the committee of an epoch that has begun. Returns false if the epoch ends first.</summary>
    public async Task<bool> TryRunAsync(
        Epoch epoch, Func<CommitteeSnapshot, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        CommitteeSnapshot committee = committees.Current;
        if (committee.Epoch != epoch)
            return false;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task watching = CancelAtEndAsync(epoch, stop);
        try
        {
            await work(committee, stop.Token);
            return true;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested && MayBeStale(ex))
        {
            // Nodes may know of the next epoch before this process does.
            await replica.CatchUpAsync(cancellationToken);
            if (!IsOver(epoch))
                throw;
            return false;
        }
        finally
        {
            await stop.CancelAsync();
            await watching;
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
    /// Returns whether the end of the epoch could have caused the failure. A request whose connection fails just as it is canceled throws a
    /// transport error instead of a cancellation.
    /// </summary>
    private static bool MayBeStale(Exception failure) => ConnectionFailure.IsBroken(failure) || failure
        is OperationCanceledException or InsufficientConfirmationsException
        or LedgerRefusedException { Reason: Reason.EIncorrectEpoch or Reason.ENotEnoughStake or Reason.EInvalidBitmap };
}
