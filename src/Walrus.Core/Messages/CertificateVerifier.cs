using System.Collections.Immutable;

namespace Walrus.Core.Messages;

/// <summary>
/// Checks a certificate's bitmap, weight, header and signature. The signature is checked last, because it is the most expensive.
/// </summary>
/// <param name="signatures">Checks the aggregate signature.</param>
internal sealed class CertificateVerifier(IAggregateVerifier signatures) : ICertificateVerifier
{
    /// <summary>Creates a verifier that checks BLS signatures.</summary>
    public CertificateVerifier() : this(new BlsAggregateVerifier()) { }

    /// <inheritdoc/>
    public CertifiedMessage Verify(Certificate certificate, CertifyingCommittee committee, IntentType expected)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        ArgumentNullException.ThrowIfNull(committee);
        ImmutableArray<ushort> signers = SignerBitmap.ToSigners(certificate.SignersBitmap.Span, committee.Members.Length);
        int weight = committee.WeightOf(signers);
        if (!expected.RequiredStrength().IsReachedBy(weight, committee.Shards))
        {
            throw new InvalidCertificateException(
                CertificateReasons.NotEnoughStake, $"{weight} of {committee.Shards} shards do not suffice for a {expected} certificate.");
        }

        ProtocolMessage message = ReadMessage(certificate, committee, expected);
        if (!signatures.IsSignedBy(committee, signers, certificate.Message.Span, certificate.Signature.Span))
            throw new InvalidCertificateException(CertificateReasons.InvalidSignature, "The signers did not sign the message.");
        return new CertifiedMessage(message, signers, weight);
    }

    /// <inheritdoc/>
    public bool IsSignedBy(CertifyingCommittee committee, ushort member, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        signatures.IsSignedBy(committee, [member], message, signature);

    // Parses a certificate's message, and checks its type and epoch. Trailing bytes are accepted because the ledger's rules allow them,
    // although nodes never sign such messages.
    private static ProtocolMessage ReadMessage(Certificate certificate, CertifyingCommittee committee, IntentType expected)
    {
        ProtocolMessage message;
        try
        {
            message = ProtocolMessage.ParsePrefix(certificate.Message.Span);
        }
        catch (ProtocolException exception)
        {
            throw new InvalidCertificateException(CertificateReasons.InvalidMessage, exception);
        }

        if (message.Type != expected)
        {
            throw new InvalidCertificateException(
                CertificateReasons.InvalidMessageType, $"The message is of type {message.Type}, not {expected}.");
        }

        if (message.Epoch != committee.Epoch)
        {
            throw new InvalidCertificateException(
                CertificateReasons.IncorrectEpoch, $"The message is of epoch {message.Epoch}, the committee of {committee.Epoch}.");
        }

        return message;
    }
}
