using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Messages;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Runtime.Replication;

public sealed class LedgerSequencerTests
{
    private static readonly DateTimeOffset Begin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Second_writer_on_the_same_journal_is_fenced_off()
    {
        await using MemoryLedgerJournal journal = new();
        await using LedgerSequencer first = await StartAsync(journal, seed: 1);
        await using LedgerSequencer second = await StartAsync(journal, seed: 1);
        await first.AdvanceClockAsync(TimeSpan.FromSeconds(1));
        await Assert.ThrowsAsync<JournalConflictException>(() => second.AdvanceClockAsync(TimeSpan.FromSeconds(1)));
        await Assert.ThrowsAsync<JournalConflictException>(() => second.Completion);
        long head = await first.AdvanceClockAsync(TimeSpan.FromSeconds(1));
        Assert.Equal(head, await journal.GetHeadAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task New_sequencer_resumes_at_the_end_of_the_journal()
    {
        await using MemoryLedgerJournal journal = new();
        long head;
        await using (LedgerSequencer first = await StartAsync(journal, seed: 2))
            head = await first.AdvanceClockAsync(TimeSpan.FromHours(5));
        await using LedgerSequencer second = await StartAsync(journal, seed: 2);
        Assert.Equal(head, second.Head);
        Assert.True(await second.AdvanceClockAsync(TimeSpan.FromSeconds(1)) > head);
    }

    [Fact]
    public async Task Journal_from_another_network_is_rejected()
    {
        await using MemoryLedgerJournal journal = new();
        await using LedgerSequencer first = await StartAsync(journal, seed: 3);
        await Assert.ThrowsAsync<WrongNetworkException>(() => StartAsync(journal, seed: 4));
    }

    [Fact]
    public async Task Sequencer_releases_the_journal_lock_if_it_fails_to_start()
    {
        await using MemoryLedgerJournal memory = new();
        await using UnreadableJournal journal = new(memory);
        await Assert.ThrowsAsync<IOException>(() => StartAsync(journal, seed: 5));
        Assert.False(journal.IsLocked);
    }

    [Fact]
    public async Task Sequencer_asks_the_witnesses_under_the_lock_and_writes_nothing_if_they_object()
    {
        await using MemoryLedgerJournal memory = new();
        await using UnreadableJournal journal = new(memory);

        IOException refusal = await Assert.ThrowsAsync<IOException>(() => StartAsync(journal, seed: 6, new ObjectingWitnesses(journal)));

        Assert.Equal(ObjectingWitnesses.Objection, refusal.Message);
        Assert.Equal(0, await memory.GetHeadAsync(TestContext.Current.CancellationToken));
        Assert.False(journal.IsLocked);
    }

    private static Task<LedgerSequencer> StartAsync(ILedgerJournal journal, ulong seed, IJournalWitnesses? witnesses = null)
    {
        LedgerFounding founding = new(SmallNetwork.Found(new KeyRing(folder: null, seed)), new BlsAggregateVerifier());
        NetworkClock clock = new(TimeProvider.System, Begin);
        return LedgerSequencer.StartAsync(
            founding, new LedgerReplica(journal, founding, clock, witnesses: witnesses), clock, new LedgerSequencerOptions(),
            NullLogger.Instance, TestContext.Current.CancellationToken);
    }

    private sealed class ObjectingWitnesses(UnreadableJournal journal) : IJournalWitnesses
    {
        public const string Objection = "The database lacks a record.";

        public Task ConfirmAsync(CancellationToken cancellationToken) =>
            journal.IsLocked ? Task.FromException(new IOException(Objection)) : Task.CompletedTask;
    }

    private sealed class UnreadableJournal(ILedgerJournal inner) : ILedgerJournal
    {
        public bool IsLocked { get; private set; }

        public ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default)
        {
            IsLocked = true;
            return inner.AcquireWriterAsync(cancellationToken);
        }

        public ValueTask ReleaseWriterAsync()
        {
            IsLocked = false;
            return inner.ReleaseWriterAsync();
        }

        public IAsyncEnumerable<JournalRecord> ReadAsync(long from, CancellationToken cancellationToken = default) =>
            throw new IOException("The disk is away.");

        public ValueTask<long> AppendAsync(
            long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records, CancellationToken cancellationToken = default) =>
            inner.AppendAsync(expectedPosition, records, cancellationToken);

        public ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default) => inner.GetHeadAsync(cancellationToken);

        public ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default) =>
            inner.WaitForAppendAsync(position, cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
