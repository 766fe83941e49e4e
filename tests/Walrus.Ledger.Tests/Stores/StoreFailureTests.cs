using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Stores;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Stores;

public sealed class StoreFailureTests
{
    private readonly TestLedger _ledger = new();
    private readonly MemoryStateStore _store = new();
    private readonly BlobObject _blob;

    public StoreFailureTests()
    {
        _blob = _ledger.Store(_ledger.Developer, root: 1, epochs: 3);
        _ledger.Store(_ledger.Developer, root: 2, epochs: 3);
        _ledger.CopyTo(_store);
    }

    [Fact]
    public void Any_failed_store_access_fails_the_block_and_leaves_the_store_unchanged()
    {
        SignedTransaction deletion = _ledger.Sign(_ledger.Developer, new DeleteBlob(_blob.Id));
        _ledger.Produce(deletion);
        for (int failing = 0; ; failing++)
        {
            MemoryStateStore store = _store.Copy();
            LedgerMachine machine = _ledger.OpenOn(store);
            int left = failing;
            // The rules would turn this exception into an abort if the store session did not wrap it.
            store.BeforeAccess = () => _ = left-- == 0 ? throw new OverflowException() : 0;

            Exception? failure = Record.Exception(() => machine.Produce([deletion], _ledger.NowMs));

            if (left >= 0)
            {
                Assert.True(failing > 5);
                Assert.Equal(_ledger.Machine.Head, machine.Head);
                return;
            }

            Assert.False(Assert.IsType<StateStoreException>(failure).NeedsRebuild);
            Assert.Same(_store.Entries, store.Entries);
        }
    }

    [Fact]
    public void A_failed_read_is_not_cached_as_a_missing_blob()
    {
        LedgerMachine machine = _ledger.OpenOn(_store);
        _store.BeforeAccess = static () => throw new IOException("Input/output error");

        Assert.Throws<StateStoreException>(() => machine.IsRegistered(_blob.BlobId));
        Assert.Throws<StateStoreException>(() => machine.CertifiedBlobs(after: null, 1));

        _store.BeforeAccess = null;
        Assert.True(machine.IsRegistered(_blob.BlobId));
    }

    [Fact]
    public void After_a_failed_write_every_call_throws_until_the_ledger_is_reopened()
    {
        LedgerMachine machine = _ledger.OpenOn(_store);
        Assert.True(machine.IsCertified(_blob.BlobId));
        _store.BeforeAccess = static () => throw new IOException("No space left on device");
        _ledger.Produce();

        Assert.Contains("No space left", Assert.Throws<StateStoreException>(() => machine.Follow(_ledger)).Message);

        _store.BeforeAccess = null;
        Assert.Throws<StateStoreException>(() => machine.FindBlob(_blob.BlobId));
        Assert.Throws<StateStoreException>(() => machine.Prepare([], _ledger.NowMs));
        Assert.Throws<StateStoreException>(() => machine.BeginSnapshot());
        Assert.Equal(_ledger.Machine.StateHash(), _ledger.OpenOn(_store).Follow(_ledger).StateHash());
    }

    [Fact]
    public void Opening_a_store_fails_if_it_is_empty_too_new_or_from_another_network()
    {
        NeedsRebuild("empty or incomplete", () => _ledger.OpenOn(new MemoryStateStore()));
        NeedsRebuild("belongs to network", () => new TestLedger(nodes: 5).OpenOn(_store));
        NeedsRebuild("has layout 200", () => Damaged(Section.Head, static head => [200, .. head[1..]]));
        NeedsRebuild("not empty", () => _ledger.CopyTo(_store));
    }

    [Fact]
    public void Damaged_and_missing_entries_are_reported()
    {
        NeedsRebuild("Governance is missing", () => Damaged(Section.Governance, static _ => null));
        NeedsRebuild("BlobInfo is damaged", () => Damaged(Section.Blobs, static value => value[..^1]).FindBlob(_blob.BlobId));
        NeedsRebuild("0 entries instead of 2", () => Damaged(Section.Blobs, static _ => null).StateHash());
        NeedsRebuild("0 of the 4 effects", () => StoreComparison.TakeSnapshot(Damaged(Section.Effects, static _ => null)));
        NeedsRebuild("availability map", () => Damaged(Section.AvailabilityPages, static _ => null).ProveAvailability(_blob.BlobId));
        NeedsRebuild("availability map", () => Damaged(Section.AvailabilityPages, static _ => [1, .. new byte[64]])
            .ProveAvailability(_blob.BlobId));
    }

    [Fact]
    public void A_store_cannot_be_opened_after_restoring_a_snapshot_with_a_wrong_hash()
    {
        MemoryStateStore store = new();
        ReadOnlyMemory<byte>[] frames = [.. StoreComparison.TakeSnapshot(_ledger.Machine)[..^1], new byte[32]];

        Assert.Throws<InvalidSnapshotException>(() => LedgerMachine.Restore(
            _ledger.Machine.Genesis, FakeBls.Certificates, new StoreOptions(store), frames, out _, StoreComparison.Options));

        Assert.NotEmpty(store.Entries);
        NeedsRebuild("incomplete", () => _ledger.OpenOn(store));
    }

    [Fact]
    public void A_restore_can_be_canceled_after_its_last_frame()
    {
        TestLedger ledger = FeeBench.Closed();
        ledger.StoreAll(Enumerable.Range(1, 500).Select(static root => (ulong)root), epochs: 3);
        using CancellationTokenSource stop = new();
        StoreOptions store = new(new MemoryStateStore()) { Progress = _ => stop.Token.ThrowIfCancellationRequested() };

        Assert.Throws<OperationCanceledException>(() =>
            LedgerMachine.Restore(ledger.Machine.Genesis, FakeBls.Certificates, store, Frames(), out _, StoreComparison.Options));

        NeedsRebuild("incomplete", () => ledger.OpenOn(store.Store));

        IEnumerable<ReadOnlyMemory<byte>> Frames()
        {
            foreach (byte[] frame in StoreComparison.TakeSnapshot(ledger.Machine))
                yield return frame;
            stop.Cancel();
        }
    }

    private static void NeedsRebuild(string reason, Func<object?> use)
    {
        StateStoreException failure = Assert.Throws<StateStoreException>(use);
        Assert.Contains(reason, failure.Message);
        Assert.True(failure.NeedsRebuild);
    }

    private LedgerMachine Damaged(Section section, Func<byte[], byte[]?> damage)
    {
        MemoryStateStore store = _store.Copy();
        store.Write([.. store.In(section).Select(entry => new StateChange(entry.Key, damage(entry.Value)))]);
        return _ledger.OpenOn(store);
    }
}
