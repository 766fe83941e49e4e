using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>States that a protocol version takes effect in an epoch.</summary>
/// <param name="StartEpoch">The first epoch of the version.</param>
/// <param name="Version">The version.</param>
internal sealed record ProtocolVersionMessage(Epoch StartEpoch, ulong Version) : MessageBody
{
    /// <inheritdoc/>
    public override IntentType Type => IntentType.ProtocolVersion;

    /// <inheritdoc/>
    public override void Write(BcsWriter writer)
    {
        writer.U32(StartEpoch.Value);
        writer.U64(Version);
    }

    internal static ProtocolVersionMessage Read(ref BcsReader reader) => new(new Epoch(reader.U32()), reader.U64());
}
