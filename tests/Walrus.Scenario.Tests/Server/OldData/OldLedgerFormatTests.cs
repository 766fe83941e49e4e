using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Hosting.Stores;
using Walrus.Ledger;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Snapshots;
using Walrus.Runtime.Replication.State;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Journals;
using Walrus.Storage.Snapshots;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Reads each ledger format of earlier releases directly with its own reader. A server would silently rebuild an unreadable snapshot, event
/// log or checkpoint, which would hide an incompatibility.
/// </summary>
public sealed class OldLedgerFormatTests(PostgresServer postgres)
{
    private static readonly CertificateVerifier Certificates = new(new BlsAggregateVerifier());

    [Theory]
    [InlineData("v1")]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task A_journal_with_several_segments_has_the_same_entries_as_its_source(string version)
    {
        using OldNetwork files = await OldNetwork.UnpackAsync(version, OldNetwork.Files),
            network = await OldNetwork.UnpackAsync(version, OldNetwork.Stopped);
        Assert.True(Directory.GetFiles(LedgerOf(files), "*.journal").Length > 2);
        await using LocalLedgerJournal segmented = new(LedgerOf(files)), whole = new(LedgerOf(network));
        List<JournalEntry> entries = await EntriesAsync(segmented);
        Assert.Equal(entries.Count, await segmented.AcquireWriterAsync());
        Assert.Equal((await EntriesAsync(whole)).Select(BcsFormat.ToBytes), entries.Select(BcsFormat.ToBytes));
    }

    [Theory]
    [InlineData("v1")]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    [Needs(Tool.Postgres)]
    public async Task An_old_PostgreSQL_journal_can_be_read_and_appended_to(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Postgres);
        string database = await postgres.CreateDatabaseAsync($"old_journal_{version}");
        await postgres.LoadAsync(database, network.Dump);
        await using PostgresLedgerJournal journal = new(database);
        List<JournalEntry> entries = await EntriesAsync(journal);
        Genesis genesis = BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(network.GenesisFile));
        Assert.Equal(NetworkId.Of(genesis), NetworkId.Of(Assert.IsType<JournalEntry.Founding>(entries[0]).Genesis));
        long head = await journal.AcquireWriterAsync();
        Assert.Equal(entries.Count, head);
        Assert.Equal(head + 1, await journal.AppendAsync(head, [BcsFormat.ToBytes(entries[^1])]));
    }

    [Theory]
    [InlineData("v1")]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    public async Task The_snapshot_and_the_event_log_match_the_replayed_journal(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Stopped);
        await using LocalLedgerJournal journal = new(LedgerOf(network));
        List<JournalEntry> entries = await EntriesAsync(journal);
        Genesis genesis = Assert.IsType<JournalEntry.Founding>(entries[0]).Genesis;
        LocalLedgerSnapshots snapshots = new(Path.Combine(LedgerOf(network), "snapshots"));
        long position = Assert.Single(await snapshots.ListAsync());
        LedgerMachine restored = LedgerMachine.Restore(genesis, Certificates, snapshots.ReadAsync(position).ToBlockingEnumerable(), out _);
        Assert.Equal(entries.Count, position);
        await AssertMatchesJournalAsync(network, restored, entries);
    }

    /// <summary>From release 1.2 on, a server that stops saves its store instead of a snapshot.</summary>
    [Theory]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task The_ledgers_store_and_the_event_log_match_the_journal(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Stopped);
        await using LocalLedgerJournal journal = new(LedgerOf(network));
        List<JournalEntry> entries = await EntriesAsync(journal);
        Genesis genesis = Assert.IsType<JournalEntry.Founding>(entries[0]).Genesis;
        using StateFolder folder = new(Path.Combine(LedgerOf(network), "state"), isExpected: true);
        Assert.Null(folder.Loss);

        SnapshotHeader note = BcsFormat.FromBytes<SnapshotHeader>(folder.Options.Store.Find(StoredState.NoteKey)!);
        Assert.Equal((ulong)entries.Count, note.JournalPosition);
        await AssertMatchesJournalAsync(network, LedgerMachine.Open(genesis, Certificates, folder.Options), entries);
    }

    [Theory]
    [InlineData("v1")]
    [InlineData("v2")]
    [InlineData("v3")]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task Signed_handovers_and_the_newest_checkpoint_verify_from_the_genesis(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Postgres);
        CommitteeRoster first = CommitteeRoster.First(BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(network.GenesisFile)));
        Dictionary<Epoch, CommitteeRoster> committees = new() { [first.Epoch] = first };
        await using LocalCheckpointStore store = new(Path.Combine(network.Data, "checkpoints"));
        Assert.NotEmpty(store.ListHandovers());
        foreach (Epoch epoch in store.ListHandovers().Order())
        {
            CommitteeHandover handover = BcsFormat.FromBytes<CommitteeHandover>(await store.FindHandoverAsync(epoch));
            handover.Verify(committees[epoch], Certificates);
            committees[handover.Next.Epoch] = handover.Next;
        }

        Checkpoint newest = BcsFormat.FromBytes<Checkpoint>(await store.FindNewestAsync());
        newest.Verify(committees[newest.Header.Epoch], Certificates);
    }

    private static async Task AssertMatchesJournalAsync(OldNetwork network, LedgerMachine restored, List<JournalEntry> entries)
    {
        Genesis genesis = restored.Genesis;
        LedgerMachine executed = new(genesis, Certificates);
        foreach (JournalEntry.Appended appended in entries.OfType<JournalEntry.Appended>())
            executed.Apply(appended.Block);
        Assert.Equal(executed.Head, restored.Head);

        await using LocalEventLog events = new(Path.Combine(LedgerOf(network), "events"), NetworkId.Of(genesis).Bytes);
        await events.GoOnFromAsync(new EventLogStart(restored.NextEventPosition, restored.Head.Height + 1));
        Assert.Equal(default, events.Start);
        ulong next = 0;
        await foreach (EventRun run in events.ReadAsync(0))
            next = run.End;
        Assert.Equal(executed.NextEventPosition, next);
    }

    private static string LedgerOf(OldNetwork network) => Path.Combine(network.Data, "ledger");

    private static async Task<List<JournalEntry>> EntriesAsync(ILedgerJournal journal)
    {
        List<JournalEntry> entries = [];
        await foreach (JournalRecord record in journal.ReadAsync(0))
            entries.Add(BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span));
        return entries;
    }
}
