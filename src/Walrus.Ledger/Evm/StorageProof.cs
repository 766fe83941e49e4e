using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Checkpoints;

namespace Walrus.Ledger.Evm;

/// <summary>A statement that a quorum has signed, which a contract can check (contracts 2).</summary>
internal sealed record StorageProof(StorageStatement Statement, Certificate Certificate, CommitteeRoster Committee)
{
    public Epoch Epoch => Committee.Epoch;

    /// <summary>
    /// Serializes the proof for the statement's Merkle root. Appending a blob's Merkle path gives the proof for that blob.
    /// </summary>
    public byte[] ToBytes() => [.. Certificate.Message.Span, .. EvmFormat.Signers(Certificate, Committee)];

    /// <summary>
    /// Returns the time until which the blobs are guaranteed to be stored, in Unix seconds. The current epoch is not counted, because it
    /// may end at any moment.
    /// </summary>
    public ulong SafeDate(ulong epochDurationMs) =>
        Statement.TimeMs / 1000 + (Statement.End.Value - Epoch.Value - 1) * epochDurationMs / 1000;
}
