using System.Globalization;
using Walrus.Core.Identifiers;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Snapshots;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests;

/// <summary>
/// Kills a real process at each listed point between receiving data and acknowledging it as durable. No acknowledged data may be lost, no
/// unwritten data may appear, and the next process must be able to continue.
/// </summary>
public sealed class KillPointTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    /// <summary>The operations before which the process is killed. In each case, the previous operation has completed.</summary>
    public static IEnumerable<ITheoryDataRow> Points => new TheoryData<string, string, DeviceOperationKind, int>
    {
        { "lock not taken", "store", DeviceOperationKind.Lock, 1 },
        { "store has no identity yet", "store", DeviceOperationKind.Write, 1 },
        { "received, no segment for it yet", "store", DeviceOperationKind.Create, 2 },
        { "received, not appended", "store", DeviceOperationKind.Write, 4 },
        { "appended, not synced", "store", DeviceOperationKind.Sync, 3 },
        { "segment full, next not created", "store", DeviceOperationKind.Create, 3 },
        { "next segment created, its header not written", "store", DeviceOperationKind.Write, 5 },
        { "its header written, not appended to", "store", DeviceOperationKind.Write, 6 },
        { "appended to it, not synced", "store", DeviceOperationKind.Sync, 4 },
        { "synced, its name not", "store", DeviceOperationKind.SyncNames, 3 },
        { "acknowledged, next not appended", "store", DeviceOperationKind.Write, 7 },
        { "live records read, not copied", "rewriting", DeviceOperationKind.Write, 1 },
        { "copied, not synced", "rewriting", DeviceOperationKind.Sync, 1 },
        { "synced, old segment not removed", "rewriting", DeviceOperationKind.Delete, 1 },
        { "old segment removed, next not copied", "rewriting", DeviceOperationKind.Write, 2 },
        { "next copied, not synced", "rewriting", DeviceOperationKind.Sync, 2 },
        { "next not removed", "rewriting", DeviceOperationKind.Delete, 2 },
        { "journal not created", "journal", DeviceOperationKind.Create, 1 },
        { "its header not written", "journal", DeviceOperationKind.Write, 1 },
        { "its header not synced", "journal", DeviceOperationKind.Sync, 1 },
        { "its name not synced", "journal", DeviceOperationKind.SyncNames, 1 },
        { "received, not appended", "journal", DeviceOperationKind.Write, 5 },
        { "appended, not synced", "journal", DeviceOperationKind.Sync, 4 },
        { "synced, head not written", "journal", DeviceOperationKind.Write, 6 },
        { "segment full, next not created", "journal", DeviceOperationKind.Create, 3 },
        { "next segment created, its header not written", "journal", DeviceOperationKind.Write, 7 },
        { "its header not synced", "journal", DeviceOperationKind.Sync, 5 },
        { "its name not synced", "journal", DeviceOperationKind.SyncNames, 3 },
        { "next segment begun, not appended to", "journal", DeviceOperationKind.Write, 8 },
        { "appended to it, not synced", "journal", DeviceOperationKind.Sync, 6 },
        { "snapshot not begun", "snapshots", DeviceOperationKind.Create, 3 },
        { "snapshot begun", "snapshots", DeviceOperationKind.Write, 8 },
        { "snapshot written, not synced", "snapshots", DeviceOperationKind.Sync, 3 },
        { "snapshot synced, not renamed", "snapshots", DeviceOperationKind.Rename, 3 },
        { "snapshot renamed, name not synced", "snapshots", DeviceOperationKind.SyncNames, 3 },
        { "name synced, oldest not dropped", "snapshots", DeviceOperationKind.Delete, 4 },
    };

    [Theory, Scenario]
    [MemberData(nameof(Points))]
    internal async Task Acknowledged_data_survives_a_kill_at_each_point(string point, string subject, DeviceOperationKind kind, int count)
    {
        string[] said = await SecondProcess.RunUntilKilledAsync(_folder.Path, new KillPoint(subject, kind, count), Cancel);
        TestContext.Current.SendDiagnosticMessage($"{subject}, {point}: {said.Length} acknowledged");
        Assert.Equal(Enumerable.Range(0, said.Length), said.Select(line => int.Parse(line, CultureInfo.InvariantCulture)));
        await (subject switch
        {
            "store" => CheckStoreAsync(said.Length),
            "rewriting" => CheckRewritingAsync(),
            "journal" => CheckJournalAsync(said.Length),
            _ => CheckSnapshotsAsync(said.Length),
        });
    }

    private async Task CheckStoreAsync(int acknowledged)
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(_folder.Path, KillPointWriter.StoreOptions, Cancel);
        int held = 0;
        while (await Bytes.TakeAsync(store.ReadSliverAsync(Bytes.Key(1, held), Cancel)) is { } bytes)
            Assert.Equal(KillPointWriter.PayloadOf(held++), bytes);
        Assert.InRange(held, acknowledged, acknowledged + 1);
        Assert.Equal(
            (2 * held, 0, 0), (store.GetStatistics().Slivers, store.GetStatistics().DamagedRecords, store.GetStatistics().IndexRebuilds));
        Assert.True(await store.PutSliverAsync(Bytes.Key(1, held), KillPointWriter.PayloadOf(held), Cancel));
        await store.FlushAsync(Cancel);
    }

    private async Task CheckRewritingAsync()
    {
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(_folder.Path, KillPointWriter.RewritingOptions, Cancel);
        Assert.Equal((0, 0), (store.GetStatistics().DamagedRecords, store.GetStatistics().IndexRebuilds));
        for (int i = 0; i < KillPointWriter.RewrittenBlobs; i++)
        {
            byte[]? held = await Bytes.TakeAsync(store.ReadSliverAsync(KillPointWriter.KeyOf(i), Cancel));
            Assert.Equal(KillPointWriter.LivesOn(i) ? Bytes.Random(i, 1000) : null, held);
            Assert.Equal(KillPointWriter.LivesOn(i) ? new Epoch(9) : null, store.FindEnd(KillPointWriter.KeyOf(i).Blob));
        }
        await store.RewriteAsync(Cancel);
        Assert.Equal(KillPointWriter.RewrittenBlobs / 20, store.GetStatistics().Slivers);
        Assert.InRange(store.GetStatistics().Segments, 1, 2);
    }

    private async Task CheckJournalAsync(int acknowledged)
    {
        await using var journal = new LocalLedgerJournal(_folder.Path, KillPointWriter.JournalOptions);
        long head = await journal.AcquireWriterAsync(Cancel);
        Assert.InRange(head, acknowledged, acknowledged + 1);
        await journal.AppendAsync(head, [KillPointWriter.PayloadOf((int)head)], Cancel);
        int read = 0;
        await foreach (JournalRecord record in journal.ReadAsync(0, Cancel))
            Assert.Equal(KillPointWriter.PayloadOf(read++), record.Bytes.ToArray());
        Assert.Equal(head + 1, read);
    }

    private async Task CheckSnapshotsAsync(int acknowledged)
    {
        var snapshots = new LocalLedgerSnapshots(_folder.Path);
        IReadOnlyList<long> positions = await snapshots.ListAsync(Cancel);
        Assert.InRange(positions[0], acknowledged - 1, acknowledged);
        foreach (long position in positions)
        {
            await foreach (ReadOnlyMemory<byte> frame in snapshots.ReadAsync(position, Cancel))
                Assert.Equal(KillPointWriter.PayloadOf((int)position), frame.ToArray());
        }
        await snapshots.WriteAsync(100, [KillPointWriter.PayloadOf(100)], Cancel);
        Assert.Equal(100, (await snapshots.ListAsync(Cancel))[0]);
    }
}
