using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>The ledger operations that renewals need. This interface lets a simulation run renewals against a bare ledger.</summary>
internal interface IRenewalLedger
{
    /// <summary>The number of journal entries that have been applied.</summary>
    long Position { get; }

    bool IsBehind { get; }

    T Read<T>(Func<LedgerMachine, T> read);

    Task CatchUpAsync(CancellationToken cancellationToken);

    /// <summary>Returns a task that completes the next time the ledger changes.</summary>
    Task NextMove();

    /// <exception cref="LedgerRefusedException">The transaction was rejected or aborted.</exception>
    /// <exception cref="LedgerSilentException">It is unknown whether the transaction was applied.</exception>
    Task SubmitAsync(Ed25519Account sender, TransactionBuilder commands, PaymentFence? fence, CancellationToken cancellationToken);
}

/// <summary>Accesses the ledger through this process's replica and orderer.</summary>
internal sealed class RenewalLedger(LedgerReplica replica, AccountSubmitters submitters, ILedgerOrderer orderer, NetworkClock clock)
    : IRenewalLedger
{
    private static readonly TimeSpan PauseAfterStalePlan = TimeSpan.FromMilliseconds(200);

    public long Position => replica.Position;

    public bool IsBehind => replica.IsBehind;

    public T Read<T>(Func<LedgerMachine, T> read) => replica.Read(read);

    public Task CatchUpAsync(CancellationToken cancellationToken) => replica.RequireCaughtUpAsync(cancellationToken);

    public Task NextMove() => replica.NextMove();

    public async Task SubmitAsync(
        Ed25519Account sender, TransactionBuilder commands, PaymentFence? fence, CancellationToken cancellationToken)
    {
        try
        {
            await submitters.For(sender)
                .SubmitAsync(commands, signed => orderer.SubmitAsync(signed with { Fence = fence }), cancellationToken);
        }
        catch (LedgerRefusedException ex) when (ex.Reason == SubmissionRefusals.StalePlan)
        {
            // Pause before the caller plans again, because the competing payment may not be in a block yet.
            await Task.Delay(PauseAfterStalePlan, clock.Underlying, cancellationToken);
            throw;
        }
    }
}
