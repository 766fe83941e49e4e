using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Grains.Accounts;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Network.Tests.Runtime.Replication;

public sealed class AccountSubmitterTests
{
    private const int Payments = 24;
    private static readonly Address Receiver = Address.Parse("0x5100");

    [Fact]
    public async Task Lost_transaction_does_not_prevent_later_transactions_from_being_applied()
    {
        await using Ledger ledger = await Ledger.StartAsync();
        // The first sender learns that its transaction was lost only after all later transactions have been rejected.
        TaskCompletionSource refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int calls = 0, refusals = 0;
        ledger.Orderer.Submit = async submission =>
        {
            if (Interlocked.Increment(ref calls) == 1)
            {
                await refused.Task;
                throw new TimeoutException("lost");
            }

            SubmissionReply reply = await ledger.Sequencer.SubmitAsync(submission.SignedTransaction);
            if (reply.Refusal == Reason.EWrongNonce && Interlocked.Increment(ref refusals) == Payments - 1)
                refused.SetResult();
            return reply;
        };
        await ledger.PayAsync(Payments);
        Assert.True(refusals >= Payments - 1);
    }

    [Fact, Scenario]
    public async Task Delayed_transaction_loses_its_nonce_and_is_applied_later()
    {
        await using Ledger ledger = await Ledger.StartAsync();
        TaskCompletionSource others = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int calls = 0, applied = 0;
        ledger.Orderer.Submit = async submission =>
        {
            if (Interlocked.Increment(ref calls) == 1)
                await others.Task;
            SubmissionReply reply = await ledger.Sequencer.SubmitAsync(submission.SignedTransaction);
            if (reply.Effects is not null && Interlocked.Increment(ref applied) == Payments - 1)
                others.SetResult();
            return reply;
        };
        await ledger.PayAsync(Payments, areEqual: false);
    }

    [Theory, Scenario]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    [InlineData(4, false)]
    public async Task Each_transaction_is_applied_once_despite_lost_calls(int seed, bool areEqual)
    {
        await using Ledger ledger = await Ledger.StartAsync();
        Random dice = new(seed);
        ledger.Orderer.Submit = async submission =>
        {
            int loss;
            lock (dice)
                loss = dice.Next(6);
            if (loss == 0)
                throw new TimeoutException("lost on the way there");
            SubmissionReply reply = await ledger.Sequencer.SubmitAsync(submission.SignedTransaction);
            return loss == 1 ? throw new TimeoutException("lost on the way back") : reply;
        };
        await ledger.PayAsync(Payments, areEqual);
    }

    [Fact]
    public async Task Resent_transaction_that_waits_for_an_earlier_nonce_gets_the_same_reply()
    {
        await using Ledger ledger = await Ledger.StartAsync(TimeSpan.FromMinutes(5));
        Task<SubmissionReply> early = ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 1));
        Task<SubmissionReply> again = ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 1));
        Assert.Equal(Reason.EWrongNonce, (await ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 1, amount: 2))).Refusal);
        Assert.False(early.IsCompleted || again.IsCompleted);
        Assert.Null((await ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 0))).Refusal);
        Assert.NotNull((await early).Effects);
        Assert.Equal((await early).Effects, (await again).Effects);
        Assert.Equal(2ul, ledger.Received);
    }

    [Fact]
    public async Task Processes_that_share_an_account_take_different_nonces()
    {
        await using Ledger ledger = await Ledger.StartAsync(TimeSpan.FromMinutes(5));
        TaskCompletionSource allSigned = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int calls = 0;
        ledger.Orderer.Submit = async submission =>
        {
            if (Interlocked.Increment(ref calls) == Payments)
                allSigned.SetResult();
            await allSigned.Task;
            return await ledger.Sequencer.SubmitAsync(submission.SignedTransaction);
        };
        await ledger.PayAsync(Payments, grain: new AccountGrain(new NetworkClock(new FakeTimeProvider())));
        Assert.Equal(Payments, calls);
    }

    [Fact]
    public async Task Payments_succeed_when_the_account_grain_is_unreachable()
    {
        await using Ledger ledger = await Ledger.StartAsync();
        ledger.Orderer.Submit = submission => ledger.Sequencer.SubmitAsync(submission.SignedTransaction);
        await ledger.PayAsync(Payments, areEqual: false, new LostGrain());
    }

    [Fact]
    public async Task Submitter_guesses_nonces_while_the_account_grain_is_slow_until_a_guess_is_wrong()
    {
        await using Ledger ledger = await Ledger.StartAsync();
        ledger.Orderer.Submit = submission => ledger.Sequencer.SubmitAsync(submission.SignedTransaction);
        DistantGrain grain = new();
        AccountSubmitter submitter = ledger.CreateSubmitter(grain);
        TransactionBuilder payment = new TransactionBuilder().Add(new TransferWal(Receiver, 1));

        await submitter.SubmitOnceAsync(payment, ledger.Orderer.Submit);
        grain.Lease.SetResult(1);
        Assert.Equal(1ul, await grain.Released.Task);

        grain.Lease = new();
        Task second = submitter.SubmitOnceAsync(payment, ledger.Orderer.Submit);
        await Assert.ThrowsAsync<TimeoutException>(
            () => second.WaitAsync(TimeSpan.FromMilliseconds(200), TestContext.Current.CancellationToken));
        grain.Lease.SetResult(1);
        await second;
        Assert.Equal(2ul, ledger.Received);
    }

    [Fact]
    public async Task Stores_do_without_an_account_grain_that_a_frozen_process_blocks()
    {
        await using Ledger ledger = await Ledger.StartAsync(TimeSpan.FromMinutes(5));
        DistantGrain grain = new();
        AccountSubmitter submitter = ledger.CreateSubmitter(grain, hasFrozenPeer: true);

        await Task.WhenAll(Enumerable.Range(1, 3).Select(amount => submitter.SubmitOnceAsync(
            new TransactionBuilder().Add(new TransferWal(Receiver, (ulong)amount)),
            submission => ledger.Sequencer.SubmitAsync(submission.SignedTransaction))));

        Assert.Equal(6ul, ledger.Received);
        grain.Lease.SetResult(9);
        Assert.Equal(9ul, await grain.Released.Task);
    }

    [Fact]
    public async Task Nonces_that_a_frozen_process_has_leased_do_not_block_the_account()
    {
        await using Ledger ledger = await Ledger.StartAsync(TimeSpan.FromMinutes(5));
        ledger.Orderer.Submit = submission => ledger.Sequencer.SubmitAsync(submission.SignedTransaction);
        AccountGrain grain = new(new NetworkClock(new FakeTimeProvider()));
        ulong[] leased = [await grain.LeaseNonceAsync(0), await grain.LeaseNonceAsync(0)];

        await ledger.CreateSubmitter(grain, hasFrozenPeer: true)
            .SubmitAsync(new TransactionBuilder().Add(new TransferWal(Receiver, 5)), TestContext.Current.CancellationToken);

        Assert.Equal(Reason.EWrongNonce, (await ledger.Sequencer.SubmitAsync(ledger.Sign(leased[1]))).Refusal);
        Assert.Equal(5ul, ledger.Received);
    }

    [Fact]
    public void Released_or_expired_nonce_is_reused_by_the_next_lease()
    {
        FakeTimeProvider time = new();
        NonceLeases leases = new(time);
        Assert.Equal([7ul, 8ul, 9ul], [leases.Lease(7), leases.Lease(7), leases.Lease(3)]);
        leases.Release(8);
        time.Advance(NonceLeases.Duration / 2);
        Assert.Equal(8ul, leases.Lease(7));
        time.Advance(NonceLeases.Duration / 2);
        Assert.Equal([7ul, 9ul], [leases.Lease(7), leases.Lease(7)]);
    }

    [Fact]
    public async Task Pending_payment_of_a_dead_leader_is_rejected_after_its_successor_pays()
    {
        await using Ledger ledger = await Ledger.StartAsync(TimeSpan.FromMinutes(5));
        PaymentFence fence = new(default, ledger.Sequencer.Head);
        Task<SubmissionReply> dead = ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 1), fence);
        SubmissionReply paid = await ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 0), fence);
        Assert.Equal((SubmissionRefusals.StalePlan, 1ul), ((await dead).Refusal, ledger.Received));
        Assert.Equal(paid.Effects, (await ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 0), fence)).Effects);
        Assert.Equal(SubmissionRefusals.StalePlan, (await ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 1), fence)).Refusal);
        Assert.Null((await ledger.Sequencer.SubmitAsync(ledger.Sign(nonce: 1), fence with { PlannedAt = paid.Head })).Refusal);
    }

    [Fact]
    public void Payments_planned_before_the_oldest_remembered_payment_are_rejected()
    {
        PaymentFences fences = new(capacity: 1);
        fences.StartBlock(head: 5);
        Assert.False(fences.TryPass(Receiver, default, plannedAt: 4));
        Assert.True(fences.TryPass(Receiver, default, plannedAt: 5) && fences.TryPass(default, default, plannedAt: 5));
        fences.StartBlock(head: 6);
        Assert.False(fences.TryPass(Receiver, default, plannedAt: 5));
        Assert.True(fences.TryPass(Receiver, default, plannedAt: 6));
    }

    private sealed class DistantGrain : IAccountGrain
    {
        public TaskCompletionSource<ulong> Lease { get; set; } = new();

        public TaskCompletionSource<ulong> Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<ulong> LeaseNonceAsync(ulong ledgerNonce) => Lease.Task;

        public Task ReleaseNonceAsync(ulong nonce) => Task.FromResult(Released.TrySetResult(nonce));
    }

    private sealed class LostGrain : IAccountGrain
    {
        public Task<ulong> LeaseNonceAsync(ulong ledgerNonce) => throw new TimeoutException();

        public Task ReleaseNonceAsync(ulong nonce) => throw new TimeoutException();
    }

    /// <summary>An in-memory orderer, and a connection to it that lets the test drop calls.</summary>
    private sealed class Ledger : IAsyncDisposable
    {
        private readonly MemoryLedgerJournal _journal = new();
        private readonly KeyRing _keys = new(folder: null, seed: 6);
        private readonly NetworkClock _clock = new(TimeProvider.System, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        private readonly Genesis _genesis;
        private LedgerReplica _replica = null!;

        private Ledger() => _genesis = NetworkFounder.Found(
            new NetworkPlan
            {
                Shards = 10,
                Epoch = TimeSpan.FromHours(1),
                NodeUrls = [.. Enumerable.Range(0, 4).Select(static index => new Uri($"http://node-{index}.test"))],
                Capacity = 1L << 40,
                Development = true,
            },
            _keys);

        public LossyOrderer Orderer { get; } = new();

        public LedgerSequencer Sequencer { get; private set; } = null!;

        public ulong Received => _replica.Read(static machine => machine.FindAccount(Receiver)?.Balance ?? 0);

        private Ed25519Account Account => _keys.Account(NetworkFounder.GatewayAccount);

        public static async Task<Ledger> StartAsync(TimeSpan? earlyNonceWait = null)
        {
            Ledger ledger = new();
            LedgerFounding founding = new(ledger._genesis, new BlsAggregateVerifier());
            ledger._replica = new LedgerReplica(ledger._journal, founding, ledger._clock);
            ledger.Sequencer = await LedgerSequencer.StartAsync(
                founding, ledger._replica, ledger._clock,
                new LedgerSequencerOptions { EarlyNonceWait = earlyNonceWait ?? TimeSpan.FromMilliseconds(20) },
                NullLogger.Instance, TestContext.Current.CancellationToken);
            return ledger;
        }

        public AccountSubmitter CreateSubmitter(IAccountGrain? grain, bool hasFrozenPeer = false) => new(Account, Orderer, _replica, _clock)
        {
            Grain = grain,
            Silent = hasFrozenPeer ? new(static () => new TaskCompletionSource().Task, _clock) : SilentProcesses.None(_clock),
        };

        /// <summary>
        /// Makes concurrent payments and asserts that each is applied once. If a grain is given, two submitters share it.
        /// </summary>
        public async Task PayAsync(int payments, bool areEqual = true, IAccountGrain? grain = null)
        {
            AccountSubmitter[] submitters = [.. Enumerable.Range(0, grain is null ? 1 : 2).Select(_ => CreateSubmitter(grain))];
            ulong[] amounts = [.. Enumerable.Range(1, payments).Select(number => areEqual ? 1 : (ulong)number)];
            TransactionEffects[] effects = await Task.WhenAll(amounts
                .Select((amount, index) => submitters[index % submitters.Length].SubmitAsync(
                    new TransactionBuilder().Add(new TransferWal(Receiver, amount)), TestContext.Current.CancellationToken)));
            Assert.Equal(payments, effects.Select(static effect => effect.Digest).Distinct().Count());
            Assert.Equal(amounts.Aggregate(0ul, static (sum, amount) => sum + amount), Received);
        }

        public byte[] Sign(ulong nonce, ulong amount = 1) => new TransactionBuilder().Add(new TransferWal(Receiver, amount))
            .Sign(_genesis.ComputeNetworkId(), Account, nonce, new Epoch(1)).ToBytes();

        public async ValueTask DisposeAsync()
        {
            await Sequencer.DisposeAsync();
            _replica.Dispose();
            await _journal.DisposeAsync();
        }
    }

    private sealed class LossyOrderer : ILedgerOrderer
    {
        public Func<LedgerSubmission, Task<SubmissionReply>> Submit { get; set; } = null!;

        public Task StartAsync(CancellationToken cancellation) => Task.CompletedTask;

        public Task<SubmissionReply> SubmitAsync(LedgerSubmission submission) => Submit(submission);

        public Task<long> AdvanceClockAsync(TimeSpan by) => throw new NotSupportedException();
    }
}
