using Walrus.Core.Messages;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Execution;

/// <summary>The verifiers of node signatures. They keep elliptic curve code out of the ledger rules.</summary>
internal sealed record LedgerVerifiers(ICertificateVerifier Certificates, IPossessionVerifier Possession);
