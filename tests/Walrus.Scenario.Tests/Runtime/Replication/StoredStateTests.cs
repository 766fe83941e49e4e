using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Files;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Stores;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.State;
using Walrus.Storage.Devices;
using Walrus.Support.Ledgers;

namespace Walrus.Scenario.Tests.Runtime.Replication;

/// <summary>Verifies that startup opens the store and replays the end of the journal, and that an unusable store is rebuilt.</summary>
public sealed class StoredStateTests : IDisposable
{
    private readonly LedgerDisks _disks = new(Directory.CreateTempSubdirectory("walrus-state-").FullName);

    private string Store => Path.Combine(_disks.State, "store");

    public void Dispose() => Directory.Delete(_disks.State, recursive: true);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Memory_and_RocksDB_stores_produce_the_same_state_across_crashes(int seed)
    {
        Random random = new(seed);
        StateFolder folder = new(_disks.State, isExpected: false);
        new StoreComparison(RandomHistory.Create(seed), Clear, Crash).Run(seed);
        folder.Dispose();

        IStateStore Clear()
        {
            folder.Clear();
            return folder.Options.Store;
        }

        IStateStore Crash(IStateStore store)
        {
            // A flush in the background may or may not finish.
            folder.Flush(wait: random.Next(2) == 0);
            folder.Dispose();
            folder = new StateFolder(_disks.State, isExpected: true);
            return folder.Options.Store;
        }
    }

    [Fact]
    public async Task Clean_shutdown_writes_no_snapshot_and_needs_no_replay()
    {
        Bytes32 hash = await RunAsync(_disks, blocks: 20);
        Assert.Empty(await _disks.Snapshots.ListAsync());
        await using DiskProcess again = await DiskProcess.StartAsync(_disks);
        Assert.Equal((0, hash), (again.Replica.Executed, again.Hash));
        Assert.Empty(again.Log.Lines);
    }

    [Fact]
    public async Task Restart_after_a_power_failure_replays_few_blocks_and_loses_no_events()
    {
        (LedgerDisks after, Bytes32 hash) = await LosePowerAsync(blocks: StoredState.MaxUnsavedBlocks + 30);
        await using DiskProcess again = await DiskProcess.StartAsync(after);
        await again.OrderAsync(blocks: 0);
        Assert.Empty(again.Log.Lines);
        Assert.InRange(again.Replica.Executed, 30, 40);
        Assert.Equal(hash, again.Hash);
        Assert.Equal(default, again.Events.Start);
        Assert.Equal(again.Replica.Read(static machine => machine.NextEventPosition), again.Events.Next);
    }

    [Theory]
    [InlineData("deleted", "has no store")]
    [InlineData("*.sst", "is damaged")]
    [InlineData("MANIFEST-*", "is damaged")]
    [InlineData("CURRENT", "is damaged")]
    [InlineData("too new", "unknown format")]
    [InlineData("half saved", "interrupted")]
    [InlineData("other network", "network")]
    [InlineData("other history", "does not have its head block")]
    [InlineData("ahead", "the journal has fewer")]
    public async Task An_unusable_store_is_rebuilt_from_the_newest_snapshot(string fault, string reason)
    {
        await using (DiskProcess old = await DiskProcess.StartAsync(_disks, inMemory: true))
            await old.OrderAsync(blocks: 10);
        Bytes32 hash = await RunAsync(_disks, blocks: 5);
        await SpoilAsync(fault);

        await using (DiskProcess rebuilt = await DiskProcess.StartAsync(_disks))
        {
            Assert.Equal((5, hash), (rebuilt.Replica.Executed, rebuilt.Hash));
            Assert.Contains(reason, rebuilt.Log.Lines.First(), StringComparison.Ordinal);
            Assert.Equal("The ledger's state is ready at block 15.", rebuilt.Log.Lines.Last());
        }

        await using DiskProcess again = await DiskProcess.StartAsync(_disks);
        Assert.Equal((0, hash), (again.Replica.Executed, again.Hash));
    }

    [Fact]
    public async Task Corruption_found_by_a_query_stops_the_replica_until_the_store_is_rebuilt()
    {
        List<TransactionDigest> digests;
        await using (DiskProcess first = await DiskProcess.StartAsync(_disks))
            digests = await first.OrderAsync(blocks: 300);
        await using (DiskProcess damaged = await DiskProcess.StartAsync(_disks))
        {
            string file = Assert.Single(Directory.GetFiles(Store, "*.sst"));
            byte[] intact = await File.ReadAllBytesAsync(file);
            Overwrite(file, new byte[intact.Length]);
            Assert.Throws<StateStoreException>(() => KnowsAll(damaged));
            Overwrite(file, intact);
            await Assert.ThrowsAsync<StateStoreException>(() => damaged.Replica.ExecuteTask!);
            await Assert.ThrowsAsync<StateStoreException>(() => damaged.OrderAsync(blocks: 1));
        }

        await using DiskProcess rebuilt = await DiskProcess.StartAsync(_disks);
        Assert.Contains("is damaged", rebuilt.Log.Lines.First(), StringComparison.Ordinal);
        Assert.True(KnowsAll(rebuilt));

        bool KnowsAll(DiskProcess process) =>
            process.Replica.Read(machine => digests.All(digest => !machine.FindEffectsBytes(digest).IsEmpty));
    }

    [Fact]
    [LinuxOnly]
    public async Task A_full_disk_stops_the_replica_and_keeps_the_store()
    {
        await RunAsync(_disks, blocks: 5);
        await using (DiskProcess full = await DiskProcess.StartAsync(_disks))
        {
            string[] nextTables = [.. Enumerable.Range(1, 99).Select(number => Path.Combine(Store, $"{number:D6}.sst"))];
            FileSystemInfo[] links =
                [.. from table in nextTables where !File.Exists(table) select File.CreateSymbolicLink(table, "/dev/full")];
            await Assert.ThrowsAnyAsync<Exception>(() => full.OrderAsync(blocks: 10 * StoredState.MaxUnsavedBlocks));
            StateStoreException failure = await Assert.ThrowsAsync<StateStoreException>(() => full.Replica.ExecuteTask!);
            Assert.Contains("No space left", failure.Message, StringComparison.Ordinal);
            Array.ForEach(links, static link => link.Delete());
        }

        await using DiskProcess again = await DiskProcess.StartAsync(_disks);
        Assert.DoesNotContain(again.Log.Lines, static line => line.Contains("Rebuilding", StringComparison.Ordinal));
        Assert.Equal(await again.Journal.GetHeadAsync(), again.Replica.Position);
    }

    [Fact]
    public async Task Block_that_replays_to_a_different_header_is_not_written_or_signed()
    {
        await using DiskProcess process = await DiskProcess.StartAsync(_disks);
        await using JournalWriter writer = await process.Replica.LeadAsync(process.Founding, default);
        PreparedBlock good = writer.Machine.Prepare([], nowMs: 1);
        Block forged = new(good.Produced.Block.Header with { AvailabilityRoot = good.Parent.Hash }, []);
        PreparedBlock bad = new(good.Base, good.Parent, good.Draft, good.Availability, new ProducedBlock(forged, [], []));
        await Assert.ThrowsAsync<LedgerDivergedException>(() => writer.WriteAsync(bad, movedTo: null));
        await Assert.ThrowsAsync<LedgerDivergedException>(() => process.Replica.ExecuteTask!);
        Assert.Equal(1, await process.Journal.GetHeadAsync());
        Assert.Null(process.Replica.Headers.Find(1));
    }

    [Fact]
    public async Task Past_state_is_replayed_in_a_temporary_store()
    {
        Bytes32 then = await RunAsync(_disks, blocks: 3);
        await using DiskProcess process = await DiskProcess.StartAsync(_disks);
        await process.OrderAsync(blocks: 3);
        using LedgerPast past = new(process.Founding, process.Journal, process.Replica);
        string scratch = Path.Combine(_disks.State, "scratch");
        Assert.Equal((then, true), await past.ReadAsync(3, machine => (machine.StateHash(), Directory.Exists(scratch))));
        Assert.False(Directory.Exists(scratch));
    }

    [Fact]
    public async Task Past_state_query_is_rejected_if_the_snapshot_is_too_large()
    {
        await using (DiskProcess old = await DiskProcess.StartAsync(_disks, inMemory: true))
            await old.OrderAsync(blocks: 1);
        await using DiskProcess process = await DiskProcess.StartAsync(_disks);
        await _disks.Snapshots.WriteAsync(2, [await _disks.Snapshots.ReadAsync(2).FirstAsync(), new byte[64 << 20]]);
        using LedgerPast past = new(process.Founding, process.Journal, process.Replica, _disks.Snapshots);
        await Assert.ThrowsAsync<LedgerPastException>(() => past.ReadAsync(1, static machine => machine.Epoch));
    }

    [Fact]
    public void A_large_ledger_does_not_fall_back_to_memory()
    {
        DataFolder blocked = new(_disks.State);
        Directory.CreateDirectory(blocked.Ledger);
        File.WriteAllText(blocked.State, "in the way");
        Assert.NotNull(StateFolder.TryOpen(blocked).Obstacle);
        string snapshots = Directory.CreateDirectory(blocked.Snapshots).FullName;
        using (FileStream snapshot = File.Create(Path.Combine(snapshots, "snapshot")))
            snapshot.SetLength(300 << 20);
        Assert.ThrowsAny<IOException>(() => StateFolder.TryOpen(blocked));
    }

    [Fact]
    public void Second_process_cannot_open_a_locked_store()
    {
        using StateFolder first = new(_disks.State, isExpected: false);
        Assert.Throws<DeviceLockedException>(() => new StateFolder(_disks.State, isExpected: true));
    }

    [Fact]
    public void Slow_startup_logs_its_progress()
    {
        FakeTimeProvider time = new();
        Warnings log = new();
        StartProgress progress = new(log, time);
        progress.Begin(journalHead: 90);
        time.Advance(StartProgress.Interval);
        progress.Loading(height: 7, entries: 2048);
        time.Advance(StartProgress.Interval);
        progress.Replayed(40);
        progress.Replayed(41);
        Assert.Equal(
            ["Loading the ledger's snapshot of block 7: 2048 entries so far.", "Replayed the ledger's journal up to entry 40 of 90."],
            log.Lines);
    }

    private static async Task<Bytes32> RunAsync(LedgerDisks disks, int blocks, ulong amount = 1)
    {
        await using DiskProcess process = await DiskProcess.StartAsync(disks);
        await process.OrderAsync(blocks, amount);
        return process.Hash;
    }

    private static void Overwrite(string file, byte[] bytes, long offset = 0)
    {
        using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        RandomAccess.Write(handle, bytes, offset);
    }

    /// <summary>Simulates the worst-case power failure: the store's last save reached the disk, but no unsynced data did.</summary>
    private async Task<(LedgerDisks Disks, Bytes32 Hash)> LosePowerAsync(int blocks)
    {
        await using DiskProcess process = await DiskProcess.StartAsync(_disks);
        await process.OrderAsync(StoredState.MaxUnsavedBlocks);
        process.State.Flush(wait: true);
        await process.OrderAsync(blocks - StoredState.MaxUnsavedBlocks);
        process.Replica.Fail(new IOException("The power is off."));
        return (_disks with { Journal = process.Synced.Journal.Copy(), Events = process.Synced.Events.Copy() }, process.Hash);
    }

    private async Task SpoilAsync(string fault)
    {
        switch (fault)
        {
            case "deleted":
                Directory.Delete(_disks.State, recursive: true);
                break;
            case "too new":
                ChangeNote(offset: 0);
                break;
            case "half saved":
                ChangeNote(offset: 30);
                break;
            case "other network":
                await RunAsync(new LedgerDisks(_disks.State) { Network = 2 }, blocks: 15);
                break;
            case "other history":
                await RunAsync(new LedgerDisks(_disks.State), blocks: 15, amount: 2);
                break;
            case "ahead":
                await RunAsync(new LedgerDisks(_disks.State) { Journal = _disks.Journal.Copy() }, blocks: 1);
                break;
            default:
                Array.ForEach(Directory.GetFiles(Store, fault), static file => Overwrite(file, [0xAA, 0xAA], offset: 10));
                break;
        }
    }

    private void ChangeNote(int offset)
    {
        using StateFolder folder = new(_disks.State, isExpected: true);
        byte[] note = folder.Options.Store.Find(StoredState.NoteKey)!;
        note[offset] ^= 0x40;
        folder.Options.Store.Write([new StateChange(StoredState.NoteKey, note)]);
        folder.Flush(wait: true);
    }
}
