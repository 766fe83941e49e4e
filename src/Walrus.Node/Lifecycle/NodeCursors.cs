using Orleans.Storage;
using Walrus.Grains.Nodes;
using Walrus.Ledger.Blocks;
using Walrus.Node.Expiry;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Saves the progress of a node's repair and maintenance, so that a restart does not have to check every blob. The cursors are valid only
/// for the ledger and stores that they were saved for. They are kept in the grain's state, so restoring an old copy of a store does not
/// roll them back.
/// </summary>
internal sealed class NodeCursors(
    LocalNode node, IPersistentState<NodeMemory> memory, NodeHealer healer, NodeMaintenance maintenance,
    LedgerReplica replica, NetworkClock clock)
{
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(5);

    private (byte[]? Repair, MaintenanceCursor? Maintenance) _saved;
    private Guid _savedStore;
    private long _savedAt;

    public KnownStores Stores { get; } = new(node.Store);

    public bool IsResumed { get; private set; }

    public bool IsSaveDue => clock.Underlying.GetElapsedTime(_savedAt) >= SaveInterval && HasMoved;

    /// <summary>Whether the saved state is out of date. This property is thread-safe.</summary>
    public bool AreOutdated => _savedStore != node.Store.StoreId || Stores.HasChanged || HasMoved;

    // A disk that has failed cannot be flushed.
    private bool HasMoved =>
        (maintenance.Cursor != _saved.Maintenance || !healer.Save().SequenceEqual(_saved.Repair)) && node.DiskFailure is null;

    /// <summary>
    /// Resumes from the saved cursors. They are discarded after a ledger restore, because other blobs are then at the saved positions.
    /// </summary>
    public async Task ResumeAsync(FollowedLedger ledger)
    {
        CursorRecord? saved = CursorRecord.FromBytes(memory.State.Cursors);
        if (node.LedgerWasRestored || (saved is not null && !await ledger.HasAsync(saved.Head)))
        {
            memory.State.Restored = replica.Read(static machine => machine.Epoch);
            memory.State.GraceEndMs = FindGraceEnd();
            healer.Repair.Resume(saved: null);
            saved = null;
        }

        healer.Repair.Restored = memory.State.Restored;
        Stores.Resume(saved?.Stores);
        await maintenance.ResumeAsync(saved?.Maintenance, memory.State.Restored, memory.State.GraceEndMs);
        IsResumed = true;
    }

    /// <summary>Writes the grain's state. The cursors are read before the flush, so they cover only durable data.</summary>
    /// <param name="store">The id of a store that the node has just accepted.</param>
    public async Task SaveAsync(Guid? store = null)
    {
        StoreMark[] before = Stores.TakeMarks();
        (byte[]? Repair, MaintenanceCursor Maintenance) cursors = (healer.Save(), maintenance.Cursor!);
        await node.Store.FlushAsync();
        BlockHeader head = replica.Read(static machine => machine.Head.Header);
        memory.State.Cursors = new CursorRecord(head, Stores.Advance(before), cursors.Maintenance).ToBytes();
        memory.State.Repair = cursors.Repair;
        memory.State.StoreId = store ?? memory.State.StoreId;
        await WriteAsync();
        (_saved, _savedStore, _savedAt) = (cursors, memory.State.StoreId, clock.Underlying.GetTimestamp());
        node.OnStateSaved?.Invoke();
    }

    /// <summary>
    /// Only this node writes its state. So another version in the database means that it has gone back, or that the answer to an earlier
    /// write was lost in a failover, and the state in memory is the newer one.
    /// </summary>
    private async Task WriteAsync()
    {
        NodeMemory own = memory.State;
        try
        {
            await memory.WriteStateAsync();
        }
        catch (InconsistentStateException)
        {
            await memory.ReadStateAsync();
            memory.State = own;
            await memory.WriteStateAsync();
        }
    }

    /// <summary>
    /// Returns the end of the grace period after a restore. It uses the machine's clock, because the network's clock resumes at the
    /// backup's time and then jumps forward.
    /// </summary>
    private ulong FindGraceEnd()
    {
        ulong nowMs = (ulong)(clock.WallMilliseconds + (long)clock.Offset.TotalMilliseconds);
        return nowMs + BlobReview.EpochsUnknown * replica.Read(static machine => machine.Genesis.EpochDurationMs);
    }
}
