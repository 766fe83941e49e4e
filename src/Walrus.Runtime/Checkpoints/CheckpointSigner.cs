using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;

namespace Walrus.Runtime.Checkpoints;

/// <summary>
/// Signs blocks for a node. It signs only headers that its own process computed by executing the journal, never a header from a caller, so
/// it cannot sign two headers for one height.
/// </summary>
internal sealed class CheckpointSigner(
    LedgerReplica replica, LedgerArchive archive, ICheckpointStore store, CheckpointGuard guard, NetworkClock clock)
{
    private static readonly TimeSpan HeaderTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the BCS-encoded signed message, or null if the block does not arrive in time.</summary>
    public async Task<byte[]?> SignAsync(LocalNode node, ulong height)
    {
        ArgumentNullException.ThrowIfNull(node);
        await guard.RequireAsync();
        BlockHeader? executed = await replica.WaitForHeaderAsync(height, HeaderTimeout, clock.Underlying);
        if ((executed ?? await FindHandedOverAsync(height)) is not { } header)
            return null;
        await guard.RecordAsync(header);
        ProtocolMessage message = Checkpoint.MessageOf(header);
        return BcsFormat.ToBytes(SignedMessage.Sign(node.KeyIn(replica, message.Epoch), message.Epoch, message.Body));
    }

    /// <summary>
    /// Finds the header of a block that changed the epoch before this process started. The stored hand-over shows that this process has
    /// already verified the block against its own execution. Another process that lost the hand-over may request the signature again.
    /// </summary>
    private async Task<BlockHeader?> FindHandedOverAsync(ulong height)
    {
        if (await archive.FindAsync(height) is not { Header: var header } || await store.FindHandoverAsync(header.Epoch) is not { } kept)
            return null;
        return BcsFormat.FromBytes<CommitteeHandover>(kept).Checkpoint.Header == header ? header : null;
    }
}
