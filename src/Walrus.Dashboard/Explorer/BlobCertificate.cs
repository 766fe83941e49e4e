using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;

namespace Walrus.Dashboard.Explorer;

/// <summary>The certificate on the ledger that proves that the nodes stored a blob.</summary>
/// <param name="Transaction">The transaction that submitted the certificate.</param>
/// <param name="Epoch">The epoch whose committee signed it.</param>
/// <param name="Signers">The number of nodes that signed it.</param>
internal sealed record BlobCertificate(TransactionRecord Transaction, Epoch Epoch, int Signers)
{
    /// <summary>Finds a blob's certificate in a transaction. Returns null if there is none.</summary>
    public static BlobCertificate? Find(TransactionRecord transaction, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        foreach (Command command in transaction.Signed.Transaction.Commands)
        {
            if (CertificateOf(command) is not { } certificate)
                continue;
            ProtocolMessage message = ProtocolMessage.Parse(certificate.Message.Span);
            if (message.Body is StorageConfirmation confirmation && confirmation.BlobId == blob)
                return new BlobCertificate(
                    transaction, message.Epoch,
                    SignerBitmap.ToSigners(certificate.SignersBitmap.Span, 8 * certificate.SignersBitmap.Length).Length);
        }

        return null;
    }

    private static Certificate? CertificateOf(Command command) => command switch
    {
        CertifyBlob certify => certify.Certificate,
        CertifyPooledBlob certify => certify.Certificate,
        _ => null,
    };
}
