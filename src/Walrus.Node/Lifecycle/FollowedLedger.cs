using Microsoft.Extensions.Logging;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Verifies that a node's slivers belong to this ledger before the node deletes anything, and advances the bookmark that records the node's
/// position. The server makes the same check at startup. This class handles the case where the ledger was unreadable at that time.
/// </summary>
internal sealed partial class FollowedLedger(
    LocalNode node, LedgerReplica replica, LedgerArchive archive, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private bool? _isOurs;
    private LedgerChanges? _saved;
    private long _moved;
    private bool _isStuck;

    /// <summary>
    /// Returns whether the ledger contains the bookmarked block. The replica first catches up with the journal, because it lacks blobs
    /// until then.
    /// </summary>
    /// <exception cref="IOException">The journal cannot be read now.</exception>
    public async Task<bool> IsOursAsync()
    {
        if (_isOurs is { } known)
            return known;
        await replica.CatchUpAsync();
        BlockHeader? last = await node.Bookmark.ReadAsync() is { IsEmpty: false } place
            ? node.CorrectBookmark(BcsFormat.FromBytes<BlockHeader>(place.Span))
            : null;
        BlockHeader head = replica.Read(static machine => machine.Head.Header);
        // A follower may still be downloading its journal.
        if (replica.IsRefilled && last?.Network == head.Network && head.Height < last.Height)
            return false;
        _isOurs = last is null || await HasAsync(last);
        node.HasForeignSlivers = _isOurs == false;
        if (node.HasForeignSlivers)
            Log.Foreign(logger, node.Name, last!.Height, last.Network);
        return _isOurs.Value;
    }

    /// <inheritdoc cref="LedgerArchive.HasAsync"/>
    public Task<bool> HasAsync(BlockHeader block) => archive.HasAsync(block);

    /// <summary>
    /// Saves the latest block header, to record how far the node has followed the ledger. Set <paramref name="now"/> to force a save.
    /// </summary>
    public async Task KeepAsync(bool now = false)
    {
        if (_isOurs != true)
            return;
        (BlockHeader head, ulong nextEvent) = replica.Read(static machine => (machine.Head.Header, machine.NextEventPosition));
        LedgerChanges changes = new(head.Epoch, node.Store.StoreId, nextEvent, head.AvailabilityRoot);
        bool isUrgent = head.Epoch != _saved?.Epoch || changes.Store != _saved?.Store;
        // To let idle disks stay idle, save the node's ledger position only if new blocks have changed something, and at most once per
        // Interval. Urgent saves are exempt.
        bool isDue = isUrgent || (changes != _saved && time.GetElapsedTime(_moved) >= Interval);
        if (!now && !isDue)
            return;
        try
        {
            await node.Bookmark.WriteAsync(BcsFormat.ToBytes(head));
            (_saved, _moved, _isStuck) = (changes, time.GetTimestamp(), false);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            // The earlier bookmark is still valid. The write is retried at the next block.
            if (!_isStuck)
                Log.NotMoved(logger, node.Name, ex.Message);
            _isStuck = true;
        }
    }

    /// <summary>A value that changes with every block that registers, certifies, extends, deletes or moves anything.</summary>
    private readonly record struct LedgerChanges(Epoch Epoch, Guid Store, ulong NextEvent, Bytes32 Availability);

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Critical,
            "The slivers of node {Node} belong to another ledger, which had another block {Height} in network {Network}. "
            + "The node deletes nothing and stays idle until it is started with the right one.")]
        public static partial void Foreign(ILogger logger, string node, ulong height, Walrus.Ledger.Networks.NetworkId network);

        [LoggerMessage(2, LogLevel.Warning, "Node {Node} cannot save its position in the ledger: {Why}")]
        public static partial void NotMoved(ILogger logger, string node, string why);
    }
}
