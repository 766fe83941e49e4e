using Walrus.Core.Messages;

namespace Walrus.Ledger.Execution;

/// <summary>A certificate verification that executing a transaction will require.</summary>
/// <param name="Certificate">The certificate.</param>
/// <param name="Committee">The committee that must have signed.</param>
/// <param name="Type">The type of message that the certificate must certify.</param>
internal readonly record struct CertificateCheck(Certificate Certificate, CertifyingCommittee Committee, IntentType Type);
