using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Proofs;

namespace Walrus.Ledger.Checkpoints;

/// <summary>
/// A header and a quorum certificate over its height and hash, which proves that the epoch's committee replayed the ledger up to that
/// header. A checkpoint is not part of the ledger state. BCS: <c>header ‖ certificate</c>.
/// </summary>
/// <param name="Header">The header.</param>
/// <param name="Certificate">The certificate for the message that <see cref="MessageOf"/> returns.</param>
[BcsRecord]
internal sealed partial record Checkpoint(BlockHeader Header, Certificate Certificate) : IBcs<Checkpoint>
{
    /// <summary>Returns the message that the committee of the header's epoch signs to create a checkpoint.</summary>
    public static ProtocolMessage MessageOf(BlockHeader header)
    {
        ArgumentNullException.ThrowIfNull(header);
        return new ProtocolMessage(header.Epoch, new CheckpointMessage(header.Height, header.ComputeHash()));
    }

    /// <summary>Verifies that the header refers to <paramref name="committee"/>, and that a quorum of that committee signed it.</summary>
    /// <exception cref="InvalidProofException">The committee does not match, or the certificate is invalid.</exception>
    public void Verify(CommitteeRoster committee, ICertificateVerifier certificates)
    {
        ArgumentNullException.ThrowIfNull(committee);
        ArgumentNullException.ThrowIfNull(certificates);
        if (Header.Epoch != committee.Epoch || Header.CommitteeHash != committee.Hash)
        {
            throw new InvalidProofException(
                ProofFault.WrongCommittee,
                $"Block {Header.Height} of epoch {Header.Epoch} names another committee than that of epoch {committee.Epoch}.");
        }

        if (!Certificate.Message.Span.SequenceEqual(MessageOf(Header).ToBytes()))
            throw new InvalidProofException(ProofFault.WrongMessage, $"The certificate is not for block {Header.Height} with this header.");
        try
        {
            certificates.Verify(Certificate, committee.Certifying, IntentType.Checkpoint);
        }
        catch (InvalidCertificateException exception)
        {
            throw new InvalidProofException(
                ProofFault.InvalidCertificate, $"The checkpoint of block {Header.Height} is not certified: {exception.Message}", exception);
        }
    }
}
