using Walrus.Core.Signatures;

namespace Walrus.Core.Messages;

/// <summary>
/// A node's statement that it has stored a blob durably. If the node belongs to the uploader's process or cluster, the statement carries
/// the node's signing key instead of a signature. The uploader can then compute a single signature for all such nodes.
/// </summary>
internal sealed class NodeConfirmation
{
    public NodeConfirmation(SignedMessage signed) => (Message, Signature) = (signed.SerializedMessage, signed.Signature);

    public NodeConfirmation(ReadOnlyMemory<byte> message, BlsSecretKey signer) => (Message, Signer) = (message, signer);

    public ReadOnlyMemory<byte> Message { get; }

    /// <summary>The unverified signature. It is empty if <see cref="Signer"/> signs later.</summary>
    public ReadOnlyMemory<byte> Signature { get; }

    public BlsSecretKey? Signer { get; }
}
