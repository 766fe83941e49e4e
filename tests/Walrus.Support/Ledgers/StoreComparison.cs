using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Stores;

namespace Walrus.Support.Ledgers;

/// <summary>
/// Replays a history both in memory and on a store with a tiny cache, with random crashes and restores, and checks that all queries return
/// the same results.
/// </summary>
/// <param name="history">The ledger whose blocks are replayed.</param>
/// <param name="createStore">Creates an empty store.</param>
/// <param name="crash">Reopens a store. It may lose any number of its last batches.</param>
internal sealed class StoreComparison(TestLedger history, Func<IStateStore> createStore, Func<IStateStore, IStateStore> crash)
{
    public static readonly LedgerOptions Options = new() { Possession = new FakeBls() };

    private LedgerMachine _expected = Make.Machine(history.Machine.Genesis);
    private LedgerMachine _actual = null!;
    private StoreOptions _store = null!;
    private byte[][]? _restoredFrom;

    public void Run(int seed)
    {
        Random random = new(seed);
        _store = new StoreOptions(createStore()) { CacheBytes = seed % 2 * 30_000 };
        Fill();
        while (_expected.Head.Height < history.Machine.Head.Height)
        {
            ApplyDuringSnapshot(blocks: random.Next(1, 40));
            Compare();
            switch (random.Next(8))
            {
                case 0:
                    Restore();
                    break;
                case < 5:
                    Crash();
                    break;
            }
        }

        Compare();
        Assert.Equal(history.Machine.StateHash(), _actual.StateHash());
        Assert.Empty(LedgerInvariants.Check(_actual));
    }

    public static byte[][] TakeSnapshot(LedgerMachine machine) => Finish(machine, machine.BeginSnapshot());

    private static byte[][] Finish(LedgerMachine machine, LedgerSnapshot snapshot)
    {
        byte[][] frames = [.. Make.Frames(snapshot)];
        machine.EndSnapshot();
        return frames;
    }

    private void Fill() => _actual = _restoredFrom?.Select(static frame => (ReadOnlyMemory<byte>)frame) is { } frames
        ? LedgerMachine.Restore(_expected.Genesis, FakeBls.Certificates, _store, frames, out _, Options)
        : LedgerMachine.Create(_expected.Genesis, FakeBls.Certificates, _store, Options);

    private void ApplyDuringSnapshot(int blocks)
    {
        (LedgerSnapshot expected, LedgerSnapshot actual) = (_expected.BeginSnapshot(), _actual.BeginSnapshot());
        foreach (Block block in history.Blocks.Skip((int)_expected.Head.Height).Take(blocks))
        {
            // Preparing a block and then discarding it must not change the state.
            Assert.Equal(block.Header, _actual.PrepareClaimed(block).Produced.Block.Header);
            ulong firstEvent = _expected.NextEventPosition;
            Same(machine => machine.Apply(block).Select(Hex));
            Same(machine => machine.Events(firstEvent, int.MaxValue).Select(Hex));
        }

        Same(machine => Finish(machine, machine == _actual ? actual : expected).Select(static frame => Convert.ToHexString(frame)));
    }

    private void Restore()
    {
        _restoredFrom = TakeSnapshot(_actual);
        _expected = Make.Restored(_expected.Genesis, _restoredFrom);
        _store = _store with { Store = createStore() };
        Fill();
    }

    private void Crash()
    {
        _store = _store with { Store = crash(_store.Store) };
        if (_store.Store.Find([(byte)Section.Head]) is null)
        {
            _store = _store with { Store = createStore() };
            Fill();
        }

        _actual = LedgerMachine.Open(_expected.Genesis, FakeBls.Certificates, _store, Options);
        while (_actual.Head.Height < _expected.Head.Height)
            _actual.Apply(history.Blocks[(int)_actual.Head.Height]);
    }

    private void Compare()
    {
        Same(static machine => new object[]
        {
            machine.Head, machine.CertifiedCount, machine.CertifiedBytes, machine.EligibleBlobs, machine.RecentStoragePrice,
            machine.CertifiedTotals(EncodingType.Compact), machine.CertifiedTotals(EncodingType.Balanced), machine.EncodedColumnBytes,
            machine.Published.Renewals.IsEmpty, machine.Published.Renewals.Count(machine.Epoch, machine.Epoch.Plus(2)),
        });
        Same(static machine => machine.Nodes().Select(node => machine.State.Names.Find(node.Name)));
        Same(static machine => machine.Published.Renewals.List(default, machine.Epoch.Plus(2)));
        Same(machine => history.Blocks.SelectMany(static block => block.Transactions)
            .Select(signed => Convert.ToHexString(machine.FindEffectsBytes(signed.Digest))));
        CompareBlobs();
        foreach (Address owner in history.Actors.Select(static account => account.Address))
        {
            CompareOwned(owner, after: null);
            CompareOwned(owner, _expected.OwnedObjects(owner).ElementAtOrDefault(3));
        }
    }

    private void CompareBlobs()
    {
        BlobId[] blobs = [.. _expected.State.Blobs.Sorted().Select(static entry => entry.Key), Make.Blob(77, 77)];
        Same(machine => blobs.Select(machine.ProveAvailability).Select(Hex));
        Same(machine => blobs.Select(blob => (machine.FindEnd(blob), machine.IsEligible(blob), machine.FindSharedCopy(blob)?.Id)));
        Same(machine => blobs.SelectMany(blob => machine.RegistrationsOf(blob))
            .Select(static copy => (copy.Size, copy.Attributes?.Find("key0"))));
        Same(machine => blobs.SelectMany(blob => machine.CertifiedBlobs(blob, 2)));
        Same(static machine => machine.CertifiedBlobs(after: null, int.MaxValue));
        Same(static machine => machine.NewestBlobs(int.MaxValue));
        Same(static machine => machine.ColumnBlobs(0, int.MaxValue));
        Same(static machine => machine.CertifiedBlobs(0UL, int.MaxValue).SelectMany(
            blob => machine.CertifiedBlobs(blob.Position, 2).Concat(machine.NewestBlobs(blob.Position, 2))));
        Same(static machine => machine.ChallengedBlobs(round: 0) ?? []);
    }

    private void CompareOwned(Address owner, ObjectId? after)
    {
        Same(machine => machine.OwnedObjects(owner, after));
        Same(machine => machine.OwnedReservations(owner));
        Same(machine => machine.Published.CollectionsKeptBy(owner, after));
        Same(machine => IndexesOf(machine.Published).SelectMany(index => index.List(owner, after).Concat(index.List(null, after))));

        static ObjectIndex[] IndexesOf(PublishedObjects all) => [all.Collections, all.Sites, all.SitesAndKept, all.Snapshots];
    }

    private void Same<T>(Func<LedgerMachine, IEnumerable<T>> query) =>
        Assert.Equal(query(_expected).ToList(), query(_actual).ToList(), EqualityComparer<T>.Default);

    private static string Hex<T>(T value) where T : IBcs<T> => Convert.ToHexString(BcsFormat.ToBytes(value));
}
