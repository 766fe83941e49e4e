using System.Collections.Immutable;

namespace Walrus.Core.Messages;

/// <summary>
/// Verifies an aggregate signature, which is the only expensive step in verifying a certificate. It is a separate interface so that tests
/// that do not concern signatures can substitute a fast fake.
/// </summary>
internal interface IAggregateVerifier
{
    /// <summary>Whether <paramref name="signature"/> is the aggregate of the signers' signatures over <paramref name="message"/>.</summary>
    /// <param name="signers">The positions of the signers, without duplicates.</param>
    /// <param name="message">The bytes that are signed.</param>
    /// <param name="signature">The 96-byte aggregate signature.</param>
    bool IsSignedBy(
        CertifyingCommittee committee, ImmutableArray<ushort> signers, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature);
}
