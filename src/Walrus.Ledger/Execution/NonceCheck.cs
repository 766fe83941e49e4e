using Walrus.Core.Messages;

namespace Walrus.Ledger.Execution;

/// <summary>A question about a single signature that executing a transaction will put to the certificate verifier.</summary>
/// <param name="Committee">The committee.</param>
/// <param name="Member">Position of the member that must have signed.</param>
/// <param name="Message">What it must have signed.</param>
/// <param name="Signature">Its signature.</param>
public readonly record struct NonceCheck(
    CertifyingCommittee Committee, ushort Member, ReadOnlyMemory<byte> Message, ReadOnlyMemory<byte> Signature);
