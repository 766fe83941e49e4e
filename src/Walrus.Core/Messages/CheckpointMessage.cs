using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>A node has replayed the ledger up to a block.</summary>
/// <param name="Height">Height of the block.</param>
/// <param name="HeaderHash">Hash of its header.</param>
public sealed record CheckpointMessage(ulong Height, Bytes32 HeaderHash) : MessageBody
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

/// <summary>A node has computed the snapshot with which an epoch begins (ledger format 5).</summary>
/// <param name="Height">Height of the block that changed the epoch.</param>
/// <param name="Hash">Hash of the snapshot's bytes.</param>
/// <param name="Length">Their number.</param>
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
