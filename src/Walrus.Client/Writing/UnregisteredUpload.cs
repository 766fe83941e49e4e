using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;

namespace Walrus.Client.Writing;

/// <summary>A blob that enough nodes have synced before its registration. This process has their keys, and signs for them.</summary>
/// <param name="certificate">The certificate for the ticket that the uploader expected.</param>
/// <param name="keys">The key of each member of the committee.</param>
internal sealed class UnregisteredUpload(
    BlobId blob, CommitteeSnapshot committee, ConfirmationCertificate certificate, IReadOnlyList<BlsSecretKey> keys)
{
    /// <summary>Returns the certificate for a transaction's ticket. It signs again only if that ticket was not the expected one.</summary>
    public Certificate CertifyFor(ObjectId ticket)
    {
        byte[] message = new ProtocolMessage(committee.Epoch, new StorageConfirmation(blob, BlobPersistence.Deletable(ticket))).ToBytes();
        ReadOnlyMemory<byte> signature = certificate.SerializedMessage.Span.SequenceEqual(message)
            ? certificate.Signature
            : BlsSecretKey.SignTogether(certificate.Signers.Select(signer => keys[signer]), message)!.Bytes;
        return new ConfirmationCertificate(certificate.Signers, message, signature).ForLedger(keys.Count);
    }
}
