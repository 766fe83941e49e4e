using Walrus.Ledger.Stores;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Support;

/// <summary>Creates store-backed replicas of a test ledger, with a minimal cache.</summary>
internal static class StoreBench
{
    public static LedgerMachine CopyTo(this TestLedger ledger, IStateStore store) => LedgerMachine.Restore(
        ledger.Machine.Genesis, FakeBls.Certificates, Uncached(store),
        StoreComparison.TakeSnapshot(ledger.Machine).Select(static frame => (ReadOnlyMemory<byte>)frame), out _, StoreComparison.Options);

    public static LedgerMachine OpenOn(this TestLedger ledger, IStateStore store) =>
        LedgerMachine.Open(ledger.Machine.Genesis, FakeBls.Certificates, Uncached(store), StoreComparison.Options);

    public static LedgerMachine Follow(this LedgerMachine replica, TestLedger ledger)
    {
        while (replica.Head.Height < ledger.Machine.Head.Height)
            replica.Apply(ledger.Blocks[(int)replica.Head.Height]);
        return replica;
    }

    public static IEnumerable<StateEntry> In(this MemoryStateStore store, Section section) =>
        store.Entries.Where(entry => entry.Key[0] == (byte)section);

    private static StoreOptions Uncached(IStateStore store) => new(store) { CacheBytes = 0 };
}
