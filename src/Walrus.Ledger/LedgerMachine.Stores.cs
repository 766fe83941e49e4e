using Walrus.Core.Messages;
using Walrus.Ledger.Availability;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Queries;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Stores;

namespace Walrus.Ledger;

/// <content>
/// Ledgers that keep their state in a store. Each block is one batch, written as the last step of its commit. Any call may throw a
/// <see cref="StateStoreException"/>. If that happens while a block is committed, the ledger must be opened again.
/// </content>
internal sealed partial class LedgerMachine
{
    private StoreSession? _session;

    /// <summary>Creates a ledger from a genesis in an empty store.</summary>
    internal static LedgerMachine Create(Genesis genesis, ICertificateVerifier verifier, StoreOptions store, LedgerOptions? options = null)
    {
        LedgerMachine machine = new(genesis, verifier, options);
        StoreSession session = StoredHead.BeginNew(store);
        machine.Use(session);
        machine._state.Indexes = machine._indexes = LedgerIndexes.Build(machine._state, session);
        StateLayout.Attach(session, machine._state);
        StoredHead.Save(session, machine.Head.Header);
        return machine;
    }

    /// <summary>
    /// Opens a ledger at the store's latest block, with no retained events. It does not write anything or scan the blobs.
    /// </summary>
    internal static LedgerMachine Open(Genesis genesis, ICertificateVerifier verifier, StoreOptions store, LedgerOptions? options = null)
    {
        StoreSession session = new(store);
        BlockHeader header = StoredHead.Read(session, genesis.ComputeNetworkId());
        LedgerMachine machine = new(genesis, verifier, options, isGenesisChecked: true);
        machine.Use(session);
        if (machine._availability.Root != header.AvailabilityRoot)
            throw session.Unusable("its blobs do not match its last block");
        machine._state = StateLayout.Open(session, machine._state);
        machine._state.Indexes = machine._indexes = new LedgerIndexes(session);
        machine.ResumeAt(header);
        return machine;
    }

    /// <summary>Fills an empty store from a snapshot, in bounded memory. The store cannot be opened unless this succeeds.</summary>
    internal static LedgerMachine Restore(
        Genesis genesis, ICertificateVerifier verifier, StoreOptions store, IEnumerable<ReadOnlyMemory<byte>> frames,
        out SnapshotHeader header, LedgerOptions? options = null)
    {
        LedgerMachine machine = new(genesis, verifier, options);
        StoreSession session = StoredHead.BeginNew(store);
        machine.Use(session);
        session.IsRestoring = true;
        header = machine.Load(frames);
        StoredHead.Save(session, header.Head);

        // Reopen the ledger, because the instance that filled the store still has every large pool in its cache.
        return Open(genesis, verifier, store, options);
    }

    private void Use(StoreSession session)
    {
        _session = session;
        _recent = new StoredTransactions(session);
        _availability = SparseMerkleMap.Open(session);
    }

    /// <summary>Takes a snapshot that reads from a view of the store, so that later blocks can still be written directly.</summary>
    private LedgerSnapshot BeginSnapshot(StoreSession session)
    {
        _view = session.OpenView();
        try
        {
            StoreSession frozen = new(session.Options, _view);
            return new LedgerSnapshot(Head, () => StateLayout.Open(frozen, _state), new StoredTransactions(frozen).List());
        }
        catch
        {
            EndSnapshot();
            throw;
        }
    }
}
