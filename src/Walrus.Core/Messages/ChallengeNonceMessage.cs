using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>
/// The message that a member signs during a storage challenge, after reads have stopped. BLS signatures are deterministic, so the signature
/// serves as a nonce that the signer cannot choose.
/// </summary>
/// <param name="Network">The id of the network.</param>
/// <param name="Round">The zero-based round of the epoch's challenge.</param>
internal sealed record ChallengeNonceMessage(Bytes32 Network, byte Round) : MessageBody
{
    /// <inheritdoc/>
    public override IntentType Type => IntentType.ChallengeNonce;

    /// <inheritdoc/>
    public override void Write(BcsWriter writer)
    {
        writer.Bytes32(Network);
        writer.U8(Round);
    }

    internal static ChallengeNonceMessage Read(ref BcsReader reader) => new(reader.Bytes32(), reader.U8());
}
