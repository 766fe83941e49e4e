using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Runtime.Replication;
using Walrus.Network.Tests.Hosting.Silos;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;
using Walrus.Support.Stores;

namespace Walrus.Network.Tests.Runtime.Replication;

/// <summary>Tests an orderer whose journal is slow, full, unreachable or locked by another process.</summary>
public sealed class LedgerOrderingTests : IAsyncLifetime
{
    private static readonly KeyRing Keys = new(folder: null, seed: 7);
    private static readonly LedgerSequencerOptions Options = new() { CatchUpWait = TimeSpan.FromMilliseconds(50) };
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly HinderedJournal _journal = new();
    private readonly Warnings _warnings = new();
    private readonly LedgerFounding _founding = new(SmallNetwork.Found(Keys), new BlsAggregateVerifier());
    private readonly NetworkClock _clock = new(TimeProvider.System, DateTimeOffset.UtcNow);
    private readonly LedgerReplica _replica;

    public LedgerOrderingTests() => _replica = new LedgerReplica(_journal, _founding, _clock, logger: _warnings);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _replica.Dispose();
        await _journal.DisposeAsync();
    }

    [Fact]
    public async Task Callers_time_out_quickly_while_the_orderer_is_catching_up()
    {
        TaskCompletionSource read = new();
        _journal.BeforeAcquire = () => read.Task;
        await using LedgerOrdering ordering = Start();
        TimeoutException notYet = await Assert.ThrowsAsync<TimeoutException>(ordering.GetAsync);
        Assert.Contains("catching up", notYet.Message, StringComparison.Ordinal);
        Assert.Null(_replica.Trouble);
        read.SetResult();
        Assert.True((await ReadyAsync(ordering)).Head >= 1);
    }

    [Fact]
    public async Task Failing_journal_is_retried_until_it_recovers()
    {
        bool isAway = true;
        int tries = 0;
        _journal.BeforeAcquire = () =>
        {
            tries++;
            return isAway ? throw new IOException("The database is away.") : Task.CompletedTask;
        };
        await using LedgerOrdering ordering = Start();
        await Until("the first try failed", () => _replica.Trouble is not null);
        TimeoutException notYet = await Assert.ThrowsAsync<TimeoutException>(ordering.GetAsync);
        Assert.Contains("The database is away.", notYet.Message, StringComparison.Ordinal);
        Assert.Contains("The database is away.", _replica.Trouble, StringComparison.Ordinal);
        isAway = false;
        LedgerSequencer sequencer = await ReadyAsync(ordering);
        Assert.InRange(tries, 2, int.MaxValue);
        Assert.Null((await sequencer.SubmitAsync(Pay(nonce: 0))).Refusal);
        Assert.Null(_replica.Trouble);
        Assert.Single(_warnings.Lines, static line => line.Contains("away", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_follower_that_failed_is_not_stalled_once_its_own_process_orders()
    {
        _replica.Following.Fail(new IOException("The database is away."));
        await using LedgerOrdering ordering = Start();
        LedgerSequencer sequencer = await ReadyAsync(ordering);
        Assert.Null(_replica.Trouble);

        // A query that began before the takeover may fail after it.
        _replica.Following.Fail(new IOException("The database is away."));
        Assert.Null((await sequencer.SubmitAsync(Pay(nonce: 0))).Refusal);
        Assert.Null(_replica.Trouble);
    }

    [Fact]
    public async Task Full_disk_rejects_submissions_and_is_logged_once_until_space_is_freed()
    {
        await using LedgerOrdering ordering = Start();
        LedgerSequencer sequencer = await ReadyAsync(ordering);
        _journal.BeforeAppend = static () => throw new JournalFullException("the test");
        for (int i = 0; i < 3; i++)
            Assert.Equal(SubmissionRefusals.JournalFull, (await sequencer.SubmitAsync(Pay(nonce: 0))).Refusal);
        Assert.Contains("full", _replica.Trouble, StringComparison.Ordinal);
        Assert.Single(_warnings.Lines);
        _journal.BeforeAppend = static () => Task.CompletedTask;
        Assert.Null((await sequencer.SubmitAsync(Pay(nonce: 0))).Refusal);
        Assert.Null(_replica.Trouble);
        Assert.Equal(2, _warnings.Lines.Count);
        Assert.Same(sequencer, await ordering.GetAsync());
    }

    [Fact]
    public async Task Orderer_restarts_after_an_append_with_an_unknown_outcome()
    {
        await using LedgerOrdering ordering = Start();
        LedgerSequencer first = await ReadyAsync(ordering);
        _journal.BeforeAppend = static () => throw new JournalUnknownOutcomeException(1);
        await Assert.ThrowsAsync<JournalUnknownOutcomeException>(() => first.SubmitAsync(Pay(nonce: 0)));
        _journal.BeforeAppend = static () => Task.CompletedTask;
        await first.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        LedgerSequencer second = first;
        await Until("the orderer has restarted", async () => (second = await ReadyAsync(ordering)) != first);
        Assert.Null((await second.SubmitAsync(Pay(nonce: 0))).Refusal);
    }

    [Fact]
    public async Task Orderer_stops_quietly_when_another_process_holds_the_journal_lock()
    {
        _journal.BeforeAcquire = static () => throw new JournalLockedException("the test");
        await using LedgerOrdering ordering = Start();
        await ordering.Completion.WaitAsync(Cancel);
        await Assert.ThrowsAsync<OperationCanceledException>(ordering.GetAsync);
        Assert.Null(_replica.Trouble);
        Assert.Empty(_warnings.Lines);
    }

    [Fact]
    public async Task Orderer_steps_down_and_fails_fast_while_its_journal_is_unresponsive()
    {
        FakeTimeProvider time = new();
        JournalProbe probe = new(_journal, time, hasPeers: static () => true);
        TaskCompletionSource asked = new(), answered = new();
        await using (LedgerOrdering first = Start(probe))
        {
            LedgerSequencer sequencer = await ReadyAsync(first);
            _journal.BeforeAppend = static () => throw new JournalUnknownOutcomeException(1);
            _journal.BeforeRead = () => Task.WhenAll(Task.FromResult(asked.TrySetResult()), answered.Task);
            await Assert.ThrowsAsync<JournalUnknownOutcomeException>(() => sequencer.SubmitAsync(Pay(nonce: 0)));
            await asked.Task;
            await Until(
                "the orderer has left",
                () =>
                {
                    time.Advance(TimeSpan.FromSeconds(3));
                    return first.Completion.IsCompleted;
                });
        }

        // The probe's clock no longer advances.
        await using (LedgerOrdering second = Start(probe))
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(second.GetHeadAsync);
            await second.Completion;
        }

        _journal.BeforeAppend = static () => Task.CompletedTask;
        answered.SetResult();
        await Until("the journal answers", () => probe.FindFailureAsync(Cancel) is { IsCompleted: true, Result: null });
        await using LedgerOrdering third = Start(probe);
        Assert.Null((await (await ReadyAsync(third)).SubmitAsync(Pay(nonce: 0))).Refusal);
    }

    [Fact]
    public async Task Orderer_never_steps_down_if_no_other_process_can_take_over()
    {
        _journal.BeforeRead = static () => throw new IOException("The database is away.");
        Assert.Null(await new JournalProbe(_journal, TimeProvider.System, hasPeers: static () => false).FindFailureAsync(Cancel));
        Assert.NotNull(await new JournalProbe(_journal, TimeProvider.System, hasPeers: static () => true).FindFailureAsync(Cancel));
    }

    /// <summary>Orleans does not call OnDeactivateAsync if it deactivates a grain before the grain has taken its first call.</summary>
    [Fact]
    public async Task Grain_that_is_dropped_during_its_activation_leaves_no_orderer_behind()
    {
        await CreateGrain().OnActivateAsync(Cancel);

        LedgerGrain next = CreateGrain();
        await next.OnActivateAsync(Cancel);
        Assert.Null((await next.SubmitAsync(new LedgerSubmission(Pay(nonce: 0)))).Refusal);
        await next.OnDeactivateAsync(new DeactivationReason(DeactivationReasonCode.ShuttingDown, "The test ends."), Cancel);

        await _replica.TakeTurnAsync(Cancel).WaitAsync(Patience, Cancel);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Journal_that_fails_while_it_is_released_does_not_block_the_next_orderer(bool hasLed)
    {
        _journal.AfterRelease = static () => throw new IOException("The disk fails.");
        if (!hasLed)
            _journal.BeforeAcquire = static () => throw new IOException("The database is away.");
        await Assert.ThrowsAsync<IOException>(async () => await (await _replica.LeadAsync(_founding, Cancel)).DisposeAsync());

        (_journal.AfterRelease, _journal.BeforeAcquire) = (static () => { }, static () => Task.CompletedTask);
        await using LedgerOrdering next = Start();
        Assert.Null((await (await ReadyAsync(next).WaitAsync(Patience, Cancel)).SubmitAsync(Pay(nonce: 0))).Refusal);
    }

    [Fact]
    public async Task Submitter_logs_why_its_calls_to_the_orderer_fail()
    {
        await using (LedgerOrdering founder = Start())
            await ReadyAsync(founder);
        FakeTimeProvider time = new();
        using Ed25519Account account = Keys.Account(NetworkFounder.DevelopmentAccount);
        AccountSubmitter submitter = new(account, new BrokenOrderer(time), _replica, new NetworkClock(time));

        await Assert.ThrowsAsync<LedgerSilentException>(
            () => submitter.SubmitAsync(new TransactionBuilder().Add(new BurnWal(1)), Cancel));

        Assert.Equal("The ledger waits: its orderer is unreachable.", _replica.Trouble);
        Assert.Equal(
            "The ledger waits: its orderer is unreachable. The last call failed with InvalidOperationException: No silo takes it.",
            Assert.Single(_warnings.Lines));
    }

    private LedgerGrain CreateGrain() => new(
        _journal, _founding, _replica, _clock, Options with { CatchUpWait = Patience }, new TransactionPool(_replica, _clock, Options),
        new LocalSilo(SiloAddress.New(IPAddress.Loopback, port: 1, generation: 1)), NullLogger<LedgerGrain>.Instance);

    private LedgerOrdering Start(JournalProbe? probe = null) =>
        LedgerOrdering.Start(_journal, _founding, _replica, _clock, Options, NullLogger.Instance, probe);

    private static async Task<LedgerSequencer> ReadyAsync(LedgerOrdering ordering)
    {
        while (true)
        {
            try
            {
                return await ordering.GetAsync();
            }
            catch (TimeoutException)
            {
                Cancel.ThrowIfCancellationRequested();
            }
        }
    }

    private byte[] Pay(ulong nonce)
    {
        using Ed25519Account sender = Keys.Account(NetworkFounder.DevelopmentAccount);
        return new TransactionBuilder().Add(new TransferWal(Address.Parse("0x5001"), 1))
            .Sign(_founding.Genesis.ComputeNetworkId(), sender, nonce, new Epoch(2)).ToBytes();
    }

    /// <summary>Fails each call after a minute on its clock.</summary>
    private sealed class BrokenOrderer(FakeTimeProvider time) : ILedgerOrderer
    {
        public Task StartAsync(CancellationToken cancellation) => Task.CompletedTask;

        public Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
        {
            time.Advance(TimeSpan.FromMinutes(1));
            throw new InvalidOperationException("No silo takes it.");
        }

        public Task<long> AdvanceClockAsync(TimeSpan by) => throw new NotSupportedException();
    }
}
