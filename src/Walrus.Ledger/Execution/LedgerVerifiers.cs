using Walrus.Core.Messages;
using Walrus.Ledger.Committees;

namespace Walrus.Ledger.Execution;

/// <summary>The verifiers of node signatures; the rules themselves know no curves.</summary>
internal sealed record LedgerVerifiers(ICertificateVerifier Certificates, IPossessionVerifier Possession);
