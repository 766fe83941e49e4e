using Walrus.Gateway.Blobs.Renewing;
using Walrus.Gateway.Collections;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Pool;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Support.Gateway.Blobs.Renewing;

/// <summary>
/// A real ledger that receives transactions in random order on a single thread. Nonces are assigned on arrival, so they cannot prevent a
/// duplicate payment.
/// </summary>
internal sealed class SimulatedLedger(TestLedger ledger, Random random) : SynchronizationContext, IRenewalLedger
{
    private readonly Queue<Action> _continuations = new();
    private readonly List<Submission> _pending = [];
    private readonly PaymentFences _fences = new();
    private TaskCompletionSource _moved = new();

    private sealed record Submission(Ed25519Account Sender, TransactionBuilder Commands, PaymentFence? Fence, TaskCompletionSource Reply);

    public long Position => (long)ledger.Machine.Head.Height;

    public bool IsBehind => false;

    public int Submitted { get; private set; }

    public int MostAtOnce { get; private set; }

    public int LostRaces { get; private set; }

    /// <summary>Creates a gateway's renewer, which signs with accounts that it derives from the given account.</summary>
    public KeptBlobRenewer CreateRenewer(RenewalService service, Ed25519Account account) =>
        new(this, service, new ProcessAccount(account));

    public T Read<T>(Func<LedgerMachine, T> read) => read(ledger.Machine);

    public Task CatchUpAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task NextMove() => _moved.Task;

    public Task SubmitAsync(Ed25519Account sender, TransactionBuilder commands, PaymentFence? fence, CancellationToken cancellationToken)
    {
        _fences.StartBlock(Position);
        Submission submission = new(sender, commands, fence, new TaskCompletionSource());
        _pending.Add(submission);
        Submitted++;
        MostAtOnce = Math.Max(MostAtOnce, _pending.Count);
        return submission.Reply.Task.WaitAsync(cancellationToken);
    }

    public override void Post(SendOrPostCallback d, object? state) => _continuations.Enqueue(() => d(state));

    /// <summary>
    /// Executes transactions until the work completes. Transactions that the work has abandoned stay pending and arrive later.
    /// </summary>
    public T Run<T>(Func<Task<T>> start)
    {
        SynchronizationContext? outer = Current;
        SetSynchronizationContext(this);
        try
        {
            Task<T> work = start();
            while (!work.IsCompleted)
            {
                if (_continuations.TryDequeue(out Action? next))
                    next();
                else
                    OrderOne();
            }

            return work.GetAwaiter().GetResult();
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }

    private void OrderOne()
    {
        Assert.True(_pending.Count > 0, "A gateway waits for a transaction that has lost its race.");
        Submission next = _pending[random.Next(_pending.Count)];
        _pending.Remove(next);
        if (next.Fence is { } fence && !_fences.TryPass(next.Sender.Address, fence.Blob, fence.PlannedAt))
        {
            next.Reply.SetException(new LedgerRefusedException(SubmissionRefusals.StalePlan));
            return;
        }

        LedgerMachine machine = ledger.Machine;
        Account sender = machine.FindAccount(next.Sender.Address)!;
        SignedTransaction signed = next.Commands.Sign(machine.Network, next.Sender, sender.Nonce, machine.Epoch);
        TransactionOutcome outcome = ledger.Outcome(signed);
        _fences.StartBlock(Position);

        // As in a real pool, a signer whose renewal lost the race gets no reply.
        bool isSigner = sender.Balance == 1 && signed.Transaction.Commands[0] is RenewSharedBlob or ExtendSharedBlob;
        if (outcome.Effects is null && isSigner)
            LostRaces++;
        else if ((outcome.RefusalReason ?? outcome.Effects!.Status.AbortReason) is { } reason)
            next.Reply.SetException(new LedgerRefusedException(reason));
        else
            next.Reply.SetResult();
        Interlocked.Exchange(ref _moved, new TaskCompletionSource()).SetResult();
    }
}
