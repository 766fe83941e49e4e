using Walrus.Core.Messages;

namespace Walrus.Ledger.Execution;

/// <summary>A verification of a single signature that executing a transaction will require.</summary>
/// <param name="Committee">The committee.</param>
/// <param name="Member">The position of the member that must have signed.</param>
/// <param name="Message">The message that the member must have signed.</param>
/// <param name="Signature">The member's signature.</param>
internal readonly record struct NonceCheck(
    CertifyingCommittee Committee, ushort Member, ReadOnlyMemory<byte> Message, ReadOnlyMemory<byte> Signature);
