using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>States that every blob in a Merkle tree is certified as permanent. Smart contracts verify this message (contracts 1).</summary>
/// <param name="Network">The network's id.</param>
/// <param name="TimeMs">The network time at which the statement is made.</param>
/// <param name="Root">The root of the blobs' Keccak tree.</param>
/// <param name="End">The epoch until which all of the blobs are guaranteed to be stored.</param>
internal sealed record StorageStatement(Bytes32 Network, ulong TimeMs, Bytes32 Root, Epoch End) : MessageBody
{
    public override IntentType Type => IntentType.StorageStatement;

    public override void Write(BcsWriter writer)
    {
        writer.Bytes32(Network);
        writer.U64(TimeMs);
        writer.Bytes32(Root);
        writer.U32(End.Value);
    }

    public static StorageStatement Read(ref BcsReader reader) =>
        new(reader.Bytes32(), reader.U64(), reader.Bytes32(), new Epoch(reader.U32()));
}
