using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>States that a node has replayed the ledger up to a block.</summary>
/// <param name="Height">The height of the block.</param>
/// <param name="HeaderHash">The hash of the block's header.</param>
internal sealed record CheckpointMessage(ulong Height, Bytes32 HeaderHash) : MessageBody
{
    /// <inheritdoc/>
    public override IntentType Type => IntentType.Checkpoint;

    /// <inheritdoc/>
    public override void Write(BcsWriter writer)
    {
        writer.U64(Height);
        writer.Bytes32(HeaderHash);
    }

    internal static CheckpointMessage Read(ref BcsReader reader) => new(reader.U64(), reader.Bytes32());
}

/// <summary>States that a node has computed the snapshot at the start of an epoch (ledger format 5).</summary>
/// <param name="Height">The height of the block that changed the epoch.</param>
/// <param name="Hash">The hash of the snapshot.</param>
/// <param name="Length">The length of the snapshot in bytes.</param>
internal sealed record SnapshotMessage(ulong Height, Bytes32 Hash, ulong Length) : MessageBody
{
    public override IntentType Type => IntentType.Snapshot;

    public override void Write(BcsWriter writer)
    {
        writer.U64(Height);
        writer.Bytes32(Hash);
        writer.U64(Length);
    }

    public static SnapshotMessage Read(ref BcsReader reader) => new(reader.U64(), reader.Bytes32(), reader.U64());
}
