using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Grains.Epochs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Grains.Epochs;

/// <summary>Tests how long a process waits for nodes to attest before it raises the alarm. The ledger has no running nodes.</summary>
public sealed class SyncPatienceTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly KeyRing Keys = new(folder: null, seed: 69);

    private readonly MemoryLedgerJournal _journal = new();
    private readonly NetworkClock _clock = new(TimeProvider.System, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private LedgerReplica _replica = null!;
    private LedgerSequencer _sequencer = null!;
    private AccountSubmitters _submitters = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        LedgerFounding founding = new(SmallNetwork.Found(Keys), new BlsAggregateVerifier());
        _replica = new LedgerReplica(_journal, founding, _clock);
        _sequencer = await LedgerSequencer.StartAsync(
            founding, _replica, _clock, new LedgerSequencerOptions(), NullLogger.Instance, Cancel);
        _submitters = new AccountSubmitters(
            new ProcessAccount(Keys.Account(NetworkFounder.GatewayAccount)), new Orderer(_sequencer), _replica, _clock);
    }

    public async ValueTask DisposeAsync()
    {
        await _sequencer.DisposeAsync();
        _replica.Dispose();
        await _journal.DisposeAsync();
    }

    [Fact]
    public async Task First_sync_timeout_is_measured_from_the_start_of_the_network()
    {
        OverdueSync sync = Watch();
        DateTimeOffset begin = _clock.GetUtcNow();
        Assert.Equal(begin + Hour, sync.FindDue());
        await _sequencer.AdvanceClockAsync(Hour);
        await sync.RaiseAsync();
        Assert.Equal(begin + 2 * Hour, sync.FindDue());

        // Another attestation makes the alarm due immediately, and a quorum ends the sync.
        await AttestAsync(0);
        Assert.Equal(begin + Hour, sync.FindDue());
        await AttestAsync(1, 2);
        Assert.Null(sync.FindDue());
    }

    [Fact]
    public async Task Nodes_get_a_minute_to_attest_after_their_process_restarts()
    {
        await AttestAsync(0, 1, 2);
        await _sequencer.AdvanceClockAsync(Hour);
        await _submitters.Operator.SubmitAsync(new TransactionBuilder().Add(new VotingEnd()).Add(new InitiateEpochChange()), Cancel);
        Assert.Equal(_clock.GetUtcNow() + Hour, Watch().FindDue());
        await _sequencer.AdvanceClockAsync(5 * Hour);
        Assert.Equal(_clock.GetUtcNow() + TimeSpan.FromMinutes(1), Watch().FindDue());
    }

    private OverdueSync Watch() => new(_replica, _submitters, _clock, NullLogger.Instance);

    private async Task AttestAsync(params int[] nodes)
    {
        (NetworkId network, Epoch epoch) = _replica.Read(static machine => (machine.Network, machine.Epoch));
        foreach (int node in nodes)
        {
            await _submitters.For(Keys.Account(NetworkFounder.NodeName(node)))
                .SubmitAsync(new TransactionBuilder().Add(new EpochSyncDone(Genesis.NodeId(network, node), epoch)), Cancel);
        }
    }

    private sealed class Orderer(LedgerSequencer sequencer) : ILedgerOrderer
    {
        public Task StartAsync(CancellationToken cancellation) => Task.CompletedTask;

        public Task<SubmissionReply> SubmitAsync(LedgerSubmission submission) => sequencer.SubmitAsync(submission.SignedTransaction);

        public Task<long> AdvanceClockAsync(TimeSpan by) => sequencer.AdvanceClockAsync(by);
    }
}
