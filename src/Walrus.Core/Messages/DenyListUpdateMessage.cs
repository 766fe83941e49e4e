using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>States that a node's deny list has been updated.</summary>
/// <param name="NodeId">The node that owns the list.</param>
/// <param name="Sequence">A number that increases with every update.</param>
/// <param name="Size">The size of the list in bytes.</param>
/// <param name="Root">A commitment to the list.</param>
internal sealed record DenyListUpdateMessage(ObjectId NodeId, ulong Sequence, ulong Size, Bytes32 Root) : MessageBody
{
    /// <inheritdoc/>
    public override IntentType Type => IntentType.DenyListUpdate;

    /// <inheritdoc/>
    public override void Write(BcsWriter writer)
    {
        NodeId.Write(writer);
        writer.U64(Sequence);
        writer.U64(Size);
        writer.Bytes32(Root);
    }

    internal static DenyListUpdateMessage Read(ref BcsReader reader) =>
        new(ObjectId.Read(ref reader), reader.U64(), reader.U64(), reader.Bytes32());
}
