using Microsoft.Extensions.Logging;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Ledger.Blocks;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Makes sure that a node follows the ledger of its slivers and no other, before it deletes anything by it, and moves the bookmark that
/// says how far it followed. A server compares both before it starts; this is for a ledger that could not be read then.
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
    /// Whether the ledger has the block at the bookmark. Asked once the replica is at the journal's end, for before that it lacks blobs.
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
        // A follower's journal may still be filling.
        if (replica.IsRefilled && last?.Network == head.Network && head.Height < last.Height)
            return false;
        _isOurs = last is null || await HasAsync(last);
        node.HasForeignSlivers = _isOurs == false;
        if (node.HasForeignSlivers)
            Log.Foreign(logger, node.Name, last!.Height, last.Network);
        return _isOurs.Value;
    }

    /// <summary>Whether the ledger has this block, or has started from a snapshot after it.</summary>
    public async Task<bool> HasAsync(BlockHeader block) => await archive.FindHeaderAsync(block.Height) == block
        || (block.Network == replica.Read(static machine => machine.Head.Header.Network) && await archive.IsSkippedAsync(block.Height));

    /// <summary>
    /// Moves the bookmark to the replica's head: at once when an epoch begins or <paramref name="now"/> is set, and otherwise soon after
    /// a block that may concern slivers. A ledger that lacks only other blocks harms no sliver, so idle disks are left alone.
    /// </summary>
    public async Task KeepAsync(bool now = false)
    {
        if (_isOurs != true)
            return;
        (BlockHeader head, ulong nextEvent) = replica.Read(static machine => (machine.Head.Header, machine.NextEventPosition));
        LedgerChanges changes = new(head.Epoch, nextEvent, head.AvailabilityRoot);
        bool isDue = head.Epoch != _saved?.Epoch || (changes != _saved && time.GetElapsedTime(_moved) >= Interval);
        if (!now && !isDue)
            return;
        try
        {
            await node.Bookmark.WriteAsync(BcsFormat.ToBytes(head));
            (_saved, _moved, _isStuck) = (changes, time.GetTimestamp(), false);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // An earlier place is as true. It is tried again at the next block.
            if (!_isStuck)
                Log.NotMoved(logger, node.Name, failure.Message);
            _isStuck = true;
        }
    }

    /// <summary>Differs after every block that registers, certifies, extends, deletes or moves anything.</summary>
    private readonly record struct LedgerChanges(Epoch Epoch, ulong NextEvent, Bytes32 Availability);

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
