using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Stores;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Stores;

/// <summary>Checks that a ledger in a store gives exactly the same results as a ledger in memory.</summary>
public sealed class StoredLedgerTests
{
    [Fact, Scenario]
    public void A_stored_ledger_matches_the_in_memory_ledger_for_random_histories()
    {
        HashSet<Section> reached = [.. Enumerable.Range(0, 6).SelectMany(static seed => Compare(RandomHistory.Create(seed), seed))];

        Assert.Empty(Enum.GetValues<Section>().Except(reached));
    }

    [Fact]
    [Suite(Suite.Simulations)]
    public void A_stored_ledger_matches_the_in_memory_ledger_for_twenty_longer_histories() =>
        Assert.All(Enumerable.Range(100, 20), static seed => Compare(RandomHistory.Create(seed, epochs: 12), seed));

    [Fact, Scenario]
    public void Storage_challenges_match_the_in_memory_ledger()
    {
        ChallengeBench bench = new(Make.Genesis(epochMs: TestLedger.DayMs).With(GovernedParameter.ChallengeRounds, 3).WithNewRules());
        for (int epoch = 0; epoch < 4; epoch++)
        {
            bench.Store(blobs: 5);
            bench.Hold(round: 0, [.. bench.Committee.Members.Select(static member => member.Node)]);
            Assert.NotEmpty(bench.Machine.ChallengedBlobs(round: 0)!);
            bench.End();
        }

        for (int seed = 0; seed < 8; seed++)
            Compare(bench.Ledger, seed);
    }

    [Fact]
    public void The_stored_map_handles_long_common_prefixes_and_deletes_unused_pages()
    {
        MemoryStateStore store = new();
        StoreSession session = StoredHead.BeginNew(new StoreOptions(store) { CacheBytes = 0 });
        (SparseMerkleMap expected, SparseMerkleMap actual) = (SparseMerkleMap.Empty, SparseMerkleMap.Open(session));
        Bytes32[] keys = [.. Enumerable.Range(0, 256).Select(OneBit).Append(default).Order()];
        Random random = new(1);
        for (ulong round = 0; round < 100; round++)
            Change([.. keys.Where(_ => random.Next(20) == 0).Select(key => RandomChange(key, round))]);

        Change([.. keys.Select(static key => new SparseMerkleChange(key, null))]);

        Assert.Empty(store.In(Section.AvailabilityPages));

        SparseMerkleChange RandomChange(Bytes32 key, ulong value) => new(key, random.Next(3) == 0 ? Make.Bytes(value) : null);

        void Change(List<SparseMerkleChange> changes)
        {
            (expected, actual) = (expected.With(changes), actual.With(changes).Commit());
            session.Save();
            Assert.Equal(expected.Root, actual.Root);
            Bytes32 key = keys[random.Next(keys.Length)];
            Assert.Equal(BcsFormat.ToBytes(expected.Prove(key)), BcsFormat.ToBytes(actual.Prove(key)));
        }

        static Bytes32 OneBit(int bit) => new([.. Enumerable.Range(0, 32).Select(i => (byte)(i == bit / 8 ? 1 << bit % 8 : 0))]);
    }

    [Fact]
    public void Certified_bytes_count_each_blob_once_until_it_expires()
    {
        TestLedger ledger = new();
        LedgerMachine stored = ledger.CopyTo(new MemoryStateStore());
        ledger.Store(ledger.Developer, root: 1, epochs: 2);
        ledger.Store(ledger.Treasury, root: 1, epochs: 1);
        ledger.Register(ledger.Developer, root: 2);
        BlobObject burned = ledger.Store(ledger.Developer, root: 3, epochs: 1);
        ledger.Ok(ledger.Developer, new BurnBlob(burned.Id));

        foreach (ulong bytes in (ulong[])[2000, 1000, 0])
        {
            Assert.Equal((bytes, bytes), (ledger.Machine.CertifiedBytes, stored.Follow(ledger).CertifiedBytes));
            ledger.NextEpoch();
        }
    }

    /// <summary>Compares the two ledgers across simulated crashes, and returns the sections that had entries at a crash.</summary>
    private static HashSet<Section> Compare(TestLedger history, int seed)
    {
        HashSet<Section> reached = [];
        Random random = new(seed);
        new StoreComparison(history, static () => new MemoryStateStore(), store => Crash((MemoryStateStore)store)).Run(seed);
        return reached;

        MemoryStateStore Crash(MemoryStateStore store)
        {
            reached.UnionWith(store.Entries.Select(static entry => (Section)entry.Key[0]));
            return store.Lose(batches: random.Next(2) * random.Next(30));
        }
    }
}
