using Walrus.Core.Messages;

namespace Walrus.Benchmarks.Ledger;

/// <summary>Accepts every certificate, because verifying BLS signatures would make a large ledger take hours to fill.</summary>
internal sealed class TrustingVerifier : ICertificateVerifier
{
    public CertifiedMessage Verify(Certificate certificate, CertifyingCommittee committee, IntentType expected) =>
        new(ProtocolMessage.Parse(certificate.Message.Span), [], committee.Shards);
}
