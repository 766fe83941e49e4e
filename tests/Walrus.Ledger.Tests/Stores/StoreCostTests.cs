using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Stores;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Stores;

/// <summary>Checks that the number of store reads and writes stays nearly the same when the ledger is ten times larger.</summary>
public sealed class StoreCostTests
{
    [Fact, Scenario]
    public void Store_reads_for_common_operations_barely_grow_with_the_number_of_blobs()
    {
        Dictionary<string, long> small = CountReads(blobs: 300), large = CountReads(blobs: 3000);

        // The larger availability map is a page or two deeper.
        Assert.All(large, step => Assert.InRange(step.Value, 1, small[step.Key] + 6));
    }

    [Fact, Scenario]
    public void A_change_in_a_pool_neither_reads_nor_writes_its_other_blobs() => Assert.Equal(ChangePool(130), ChangePool(1300));

    [Fact]
    public void The_cache_keeps_recently_used_values_and_evicts_the_rest()
    {
        ValueCache<int, string> cache = new(capacityBytes: 100_000);
        for (int key = 0; key < 1000; key++)
        {
            cache.Set(key, "value", encodedLength: 250, items: 0);
            Assert.True(cache.TryFind(0, out _));
        }

        Assert.InRange(Enumerable.Range(0, 1000).Reverse().Count(key => cache.TryFind(key, out _)), 40, 100);
    }

    [Fact]
    public void A_large_pool_stays_cached_until_it_is_unused_for_an_epoch()
    {
        TestLedger ledger = new();
        ObjectId pool = FillPool(ledger, blobs: 130);
        MemoryStateStore store = new();
        LedgerMachine machine = ledger.CopyTo(store);

        Assert.Equal((true, false, false, true), (IsReadAfter(epochs: 0), IsReadAfter(1), IsReadAfter(1), IsReadAfter(2)));

        bool IsReadAfter(int epochs)
        {
            ledger.PassEpochs(epochs);
            machine.Follow(ledger);
            long before = store.Reads;
            Assert.Equal(130, machine.FindStoragePool(pool)!.Blobs.Count);
            return store.Reads > before;
        }
    }

    [Fact]
    public void A_new_pool_does_not_rewrite_other_pools_with_the_same_end_epoch()
    {
        TestLedger ledger = new();
        MemoryStateStore store = new();
        LedgerMachine machine = ledger.CopyTo(store);
        HashSet<long> costs = [];
        for (int pools = 0; pools < 20; pools++)
        {
            long before = store.WrittenBytes;
            FillPool(ledger, blobs: 0);
            machine.Follow(ledger);
            costs.Add(store.WrittenBytes - before);
        }

        Assert.Single(costs);
    }

    [Fact]
    public void Finding_the_size_of_a_blob_reads_only_one_copy()
    {
        TestLedger ledger = FeeBench.Closed();
        ledger.StoreAll(Enumerable.Repeat(1UL, 50), epochs: 3);
        MemoryStateStore store = new();
        LedgerMachine machine = ledger.CopyTo(store);
        long before = store.Reads;

        Assert.Equal(1000UL, machine.FindSize(Make.Blob(1, 1000)));

        Assert.Equal(2, store.Reads - before);
    }

    private static ObjectId FillPool(TestLedger ledger, ulong blobs)
    {
        ObjectId pool = ledger.CreatePool(ledger.Developer, capacity: (blobs + 1) * 100_000, epochs: 10).Id;
        for (ulong root = 1; root <= blobs; root++)
            ledger.RegisterPooled(ledger.Developer, pool, root);
        return pool;
    }

    private static Dictionary<string, long> CountReads(int blobs)
    {
        TestLedger ledger = FeeBench.Closed();
        List<ObjectId> ids = ledger.StoreAll(Enumerable.Range(1, blobs).Select(static root => (ulong)root), epochs: 3);
        ledger.SwitchOnOpenNetwork();
        MemoryStateStore store = new();
        LedgerMachine machine = ledger.CopyTo(store);
        Assert.InRange(store.LargestBatch, 1, 8300);
        Dictionary<string, long> reads = [];
        Count("open", () => machine = ledger.OpenOn(store));
        Count("proof", () => machine.ProveAvailability(Make.Blob(1, 1000)));
        Count("owner's page", () => machine.OwnedObjects(FeeBench.Stranger.Address, ids.Min()).Take(10).ToList());
        Count("reservations", () => machine.OwnedReservations(FeeBench.Stranger.Address).ToList());
        Count("newest", () => machine.NewestBlobs(10));
        Count("store", () => ledger.Store(ledger.Developer, root: 0, epochs: 5));

        foreach (ObjectId[] batch in ids.Chunk(50))
            ledger.Ok(FeeBench.Stranger, batch.Select(static id => new ExtendBlob(id, 5)));
        ledger.EndVoting();
        ledger.NowMs += FeeBench.DayMs;
        Assert.Equal(blobs, machine.Follow(ledger).State.Fees.Renewed.Count());
        Assert.Empty(ledger.Machine.Prepare([ledger.Sign(ledger.Treasury, new InitiateEpochChange())], ledger.NowMs)
            .Draft.State.Blobs.ChangedKeys);
        Count("epoch change", () => ledger.Ok(ledger.Treasury, new InitiateEpochChange()));
        Assert.Equal(ledger.Machine.StateHash(), machine.StateHash());
        Count("sweep of past marks", () => ledger.Produce());

        for (int block = 0; block < blobs / 256; block++)
            ledger.Produce();
        machine.Follow(ledger);
        Assert.Empty(store.In(Section.RenewalMarks).Concat(store.In(Section.MarkQueue)));
        return reads;

        void Count(string name, Func<object> step)
        {
            long before = store.Reads;
            step();
            machine.Follow(ledger);
            reads[name] = store.Reads - before;
        }
    }

    private static (long Reads, long WrittenBytes) ChangePool(ulong blobs)
    {
        TestLedger ledger = new();
        ObjectId pool = FillPool(ledger, blobs);
        MemoryStateStore store = new();
        LedgerMachine machine = ledger.CopyTo(store);
        Assert.NotNull(machine.FindStoragePool(pool));
        (long reads, long written) = (store.Reads, store.WrittenBytes);

        ledger.Register(ledger.Developer, root: 0);
        ledger.RegisterPooled(ledger.Developer, pool, root: 0);
        machine.Follow(ledger);

        (long, long) cost = (store.Reads - reads, store.WrittenBytes - written);
        Assert.Equal(ledger.Machine.StateHash(), ledger.OpenOn(store).StateHash());
        return cost;
    }
}
