namespace Walrus.Core.Messages;

/// <summary>Verifies certificates.</summary>
internal interface ICertificateVerifier
{
    /// <summary>
    /// Verifies that a certificate is for the committee's epoch and has enough weight for its message type, and returns its message.
    /// </summary>
    /// <param name="committee">The committee that must have signed the certificate.</param>
    /// <param name="expected">The expected message type.</param>
    /// <exception cref="InvalidCertificateException">
    /// The certificate is not valid; the reason is one of <see cref="CertificateReasons"/>.
    /// </exception>
    CertifiedMessage Verify(Certificate certificate, CertifyingCommittee committee, IntentType expected);

    /// <summary>Returns whether a signature is a single committee member's signature over a message.</summary>
    /// <param name="member">The member's position.</param>
    /// <param name="message">The bytes that are signed.</param>
    /// <param name="signature">The signature to check. Malformed bytes never cause an exception.</param>
    bool IsSignedBy(CertifyingCommittee committee, ushort member, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        new BlsAggregateVerifier().IsSignedBy(committee, [member], message, signature);
}
