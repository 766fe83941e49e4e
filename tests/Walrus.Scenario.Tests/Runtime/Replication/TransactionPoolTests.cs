using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Runtime.Simulation;
using Walrus.Storage.Journals;

namespace Walrus.Scenario.Tests.Runtime.Replication;

/// <summary>Tests a small pool on a ledger whose blocks are written by the test.</summary>
public sealed class TransactionPoolTests : IAsyncLifetime
{
    private static readonly Ed25519Account Ann = Cast.Stranger(0), Bob = Cast.Stranger(1), Eve = Cast.Stranger(2);

    private readonly FakeTimeProvider _time = new();
    private readonly MemoryLedgerJournal _journal = new();
    private readonly LedgerFounding _founding = new(Cast.GenesisWith(TimeSpan.FromHours(1), isOpen: true), new BlsAggregateVerifier());
    private readonly LedgerReplica _replica;
    private readonly TransactionPool _pool;
    private JournalWriter _writer = null!;

    public TransactionPoolTests()
    {
        NetworkClock clock = new(_time);
        _replica = new LedgerReplica(_journal, _founding, clock);
        _pool = new TransactionPool(_replica, clock, new() { TransactionsPerBlock = 4, QueueLength = 16, EarlyPerAccount = 8 });
    }

    public async ValueTask InitializeAsync() => _writer = await _replica.LeadAsync(_founding, TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _writer.DisposeAsync();
        _replica.Dispose();
        await _journal.DisposeAsync();
    }

    [Fact]
    public void Accounts_alternate_in_a_block_and_a_nonce_gap_blocks_later_transactions()
    {
        Forward(Ann, 0, 1, 2, 3, 4, 5);
        Forward(Bob, 0, 2);

        Assert.Equal([(Ann.Address, 0ul), (Bob.Address, 0ul), (Ann.Address, 1ul), (Ann.Address, 2ul)], Selected());
    }

    [Fact]
    public async Task Local_transactions_with_the_same_nonce_both_wait_for_the_ledger_to_decide()
    {
        Task<SubmissionReply> first = Submit(Sign(Ann, 0)), rival = Submit(Sign(Ann, 0, amount: 2));
        Assert.Equal([Sign(Ann, 0).Digest], _pool.SelectBlock(1 << 20).Select(static signed => signed.Digest));
        _pool.Settle();
        Assert.False(first.IsCompleted || rival.IsCompleted);

        await DecideAsync(Sign(Ann, 0, amount: 2));

        Assert.NotNull((await rival).Effects);
        Assert.Equal(Reason.EWrongNonce, (await first).Refusal);
        Assert.Equal(0, _pool.Count);
    }

    [Fact]
    public void Only_one_forwarded_transaction_is_kept_per_nonce()
    {
        Assert.True(_pool.AddForwarded(Sign(Ann, 0)));
        Assert.False(_pool.AddForwarded(Sign(Ann, 0, amount: 2)));
        Assert.Equal(1, _pool.Count);
    }

    [Fact]
    public async Task Transactions_behind_a_nonce_gap_are_limited_per_account_and_eventually_rejected()
    {
        Task<SubmissionReply>[] early = [.. Enumerable.Range(1, 9).Select(nonce => Submit(Sign(Ann, (ulong)nonce)))];
        Assert.Equal(SubmissionRefusals.ResourceExhausted, (await early[^1]).Refusal);
        Assert.DoesNotContain(early[..^1], static reply => reply.IsCompleted);

        _time.Advance(TimeSpan.FromSeconds(10));
        _pool.Settle();

        Assert.All(await Task.WhenAll(early[..^1]), static reply => Assert.Equal(Reason.EWrongNonce, reply.Refusal));
    }

    [Fact]
    public async Task Already_decided_transactions_do_not_count_toward_the_nonce_gap_limit()
    {
        Forward(Ann, 0, 1, 2, 3, 4, 5, 6, 7, 8);
        await WriteAsync([.. Enumerable.Range(0, 9).Select(nonce => Sign(Ann, (ulong)nonce))]);

        Assert.False(Submit(Sign(Ann, 10)).IsCompleted);
    }

    [Fact]
    public void Full_pool_evicts_transactions_behind_a_gap_and_then_from_the_longest_queue()
    {
        Forward(Eve, 1, 2);
        Forward(Ann, [.. Enumerable.Range(0, 14).Select(static nonce => (ulong)nonce)]);
        Forward(Bob, 0);
        Assert.Equal((15, 15), (_pool.Count, Ready().Count));

        Forward(Bob, 1, 2);

        Assert.Equal((12, 3), (Ready().Count(Ann.Address.Equals), Ready().Count(Bob.Address.Equals)));
    }

    [Fact]
    public void Forwarded_transactions_never_evict_local_transactions()
    {
        Task<SubmissionReply>[] own = [.. Enumerable.Range(0, 16).Select(nonce => Submit(Sign(Ann, (ulong)nonce)))];
        Forward(Eve, [.. Enumerable.Range(0, 40).Select(static nonce => (ulong)nonce)]);

        Assert.DoesNotContain(own, static reply => reply.IsCompleted);
    }

    [Fact]
    public async Task Evicted_transaction_that_was_already_sent_times_out_instead_of_being_rejected()
    {
        Task<SubmissionReply>[] own = [.. Enumerable.Range(0, 16).Select(nonce => Submit(Sign(Ann, (ulong)nonce)))];
        _pool.Read(static accounts => accounts.Single().Last().LeftAt = 1);

        Task<SubmissionReply> newcomer = Submit(Sign(Bob, 0));

        await Assert.ThrowsAsync<TimeoutException>(() => own[15]);
        Assert.Equal(SubmissionRefusals.ResourceExhausted, (await own[14]).Refusal);
        Assert.False(newcomer.IsCompleted);

        Task<SubmissionReply> resent = Submit(Sign(Ann, 15));
        Assert.False(Submit(Sign(Bob, 1)).IsCompleted);
        await Assert.ThrowsAsync<TimeoutException>(() => resent);
    }

    [Fact]
    public void Higher_bid_replaces_a_waiting_transaction_and_cheaper_bids_are_evicted_first()
    {
        SignedTransaction higher = Sign(Bob, 0, new BurnWal(2), maxFee: 20 * Cast.Wal);
        Forward(Bob, 0);
        Assert.True(_pool.AddForwarded(higher));
        Assert.False(_pool.AddForwarded(Sign(Bob, 0)));

        for (ulong nonce = 0; nonce < 8; nonce++)
            _pool.AddForwarded(Sign(Eve, nonce, new BurnWal(1), maxFee: Cast.Wal));
        Forward(Ann, 0, 1, 2, 3, 4, 5, 6, 7);

        Assert.Equal((8, 6), (Ready().Count(Ann.Address.Equals), Ready().Count(Eve.Address.Equals)));
        Assert.Contains(higher, _pool.SelectBlock(1 << 20));
    }

    [Fact]
    public async Task Epoch_step_that_would_fail_is_rejected_without_blocking_its_nonce()
    {
        Assert.Equal(Reason.ENextCommitteeIsEmpty, (await Submit(Sign(Ann, 0, new InitiateEpochChange()))).Refusal);

        _pool.AddForwarded(Sign(Bob, 0, new InitiateEpochChange()));
        Assert.False(_pool.HasReady);
        Forward(Bob, 0);
        Assert.Equal([Sign(Bob, 0).Digest], _pool.SelectBlock(1 << 20).Select(static signed => signed.Digest));
    }

    [Fact]
    public async Task Forwarded_payment_that_is_resent_locally_prevents_a_second_payment()
    {
        _pool.Settle();
        PaymentFence fence = new(default, _replica.Position);
        Forward(Ann, 0);

        Assert.False(_pool.SubmitAsync(Sign(Ann, 0), fence).IsCompleted);
        Assert.Equal(SubmissionRefusals.StalePlan, (await _pool.SubmitAsync(Sign(Ann, 1), fence)).Refusal);
    }

    [Fact]
    public async Task Block_excludes_duplicate_epoch_steps_and_steps_that_would_abort()
    {
        await DecideAsync([.. Enumerable.Range(0, Cast.Operators).Select(index =>
            Sign(Cast.NodeOf(index).Account, 0, new EpochSyncDone(Genesis.NodeId(_writer.Machine.Network, index), new Epoch(1))))]);
        _time.Advance(TimeSpan.FromHours(1));
        await DecideAsync();
        foreach (int fresh in Enumerable.Range(100, 3))
            Assert.True(_pool.AddForwarded(Sign(Cast.Stranger(fresh), 0, new VotingEnd())));
        TransactionBuilder twice = new TransactionBuilder().Add(new VotingEnd()).Add(new VotingEnd());

        Assert.Single(_pool.SelectBlock(1 << 20, BlockBudget.PaidUnits));
        Assert.Equal(Reason.EDutyFailed, (await Submit(twice.Sign(_writer.Machine.Network, Ann, 0, new Epoch(2)))).Refusal);
    }

    [Fact]
    public void Proposer_limits_pairings_to_the_block_budget()
    {
        TransactionBuilder costly = new();
        for (int i = 0; i < 50; i++)
            costly.Add(new SetNextBlsKey(default(ObjectId), Cast.KeyOf("any").PublicKey, new byte[96]));
        foreach (ulong nonce in new ulong[] { 0, 1, 2 })
            _pool.AddForwarded(costly.Sign(_writer.Machine.Network, Ann, nonce, new Epoch(2)));

        Assert.Equal((3, 2), (_pool.SelectBlock(1 << 20).Count, _pool.SelectBlock(1 << 20, BlockBudget.PaidUnits).Count));
    }

    private SignedTransaction Sign(Ed25519Account account, ulong nonce, ulong amount = 1) => Sign(account, nonce, new BurnWal(amount));

    private SignedTransaction Sign(Ed25519Account account, ulong nonce, Command command, ulong? maxFee = null) =>
        new TransactionBuilder { MaxFee = maxFee }.Add(command).Sign(_writer.Machine.Network, account, nonce, new Epoch(2));

    private Task<SubmissionReply> Submit(SignedTransaction signed) => _pool.SubmitAsync(signed, fence: null);

    private void Forward(Ed25519Account account, params ulong[] nonces)
    {
        foreach (ulong nonce in nonces)
            _pool.AddForwarded(Sign(account, nonce));
        _time.Advance(TimeSpan.FromMilliseconds(1));
    }

    private IEnumerable<(Address, ulong)> Selected() =>
        _pool.SelectBlock(1 << 20).Select(static signed => (signed.Transaction.Sender, signed.Transaction.Nonce));

    private List<Address> Ready() => _pool.Read(static accounts =>
        accounts.SelectMany(static ready => ready).Select(static it => it.Signed.Transaction.Sender).ToList());

    private Task WriteAsync(SignedTransaction[] transactions) =>
        _writer.WriteAsync(_writer.Machine.Prepare(transactions, (ulong)_time.GetUtcNow().ToUnixTimeMilliseconds()), movedTo: null);

    private async Task DecideAsync(params SignedTransaction[] transactions)
    {
        await WriteAsync(transactions);
        _pool.Settle();
    }
}
