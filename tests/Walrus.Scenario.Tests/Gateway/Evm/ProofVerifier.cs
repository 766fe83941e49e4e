using System.Buffers.Binary;
using Walrus.Core;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Evm;
using Walrus.Ledger.Networks;

namespace Walrus.Scenario.Tests.Gateway.Evm;

/// <summary>Verifies a proof with the ledger's own certificate verifier. The contract must produce the same result.</summary>
internal sealed class ProofVerifier(Genesis genesis, CommitteeRoster roster)
{
    public const ulong MaxAge = 3600, Tolerance = 60;

    private const int MessageLength = 83, Coordinate = 48, CountAt = MessageLength + 192 + 161, AbsentLength = 100;

    /// <summary>Returns the safe date that the proof establishes for a root or leaf, or null if the proof is rejected.</summary>
    public ulong? Verify(byte[] bytes, Bytes32 node, ulong now)
    {
        if (TryRead(bytes) is not { } proof)
            return null;
        byte[] canonical = proof.ToBytes();
        if (!bytes.AsSpan().StartsWith(canonical) || (bytes.Length - canonical.Length) % Bytes32.Length != 0)
            return null;
        foreach (Bytes32 sibling in bytes[canonical.Length..].Chunk(Bytes32.Length).Select(static word => new Bytes32(word)))
            node = node < sibling ? Keccak256.Hash(node, sibling) : Keccak256.Hash(sibling, node);

        ulong signedAt = proof.Statement.TimeMs / 1000;
        bool isTimely = signedAt + MaxAge >= now && signedAt <= now + Tolerance;
        return isTimely && node == proof.Statement.Root && proof.Statement.Network == NetworkId.Of(genesis).Bytes
            ? proof.SafeDate(genesis.EpochDurationMs) - (signedAt - Math.Min(signedAt, now))
            : null;
    }

    public static int CountAbsent(byte[] proof) => BinaryPrimitives.ReadUInt16BigEndian(proof.AsSpan(CountAt));

    private StorageProof? TryRead(byte[] bytes)
    {
        try
        {
            IEnumerable<ushort> absent = Enumerable.Range(0, CountAbsent(bytes))
                .Select(each => BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(CountAt + 2 + each * AbsentLength)));
            IEnumerable<ushort> signers = Enumerable.Range(0, roster.Members.Length).Select(static index => (ushort)index).Except(absent);
            byte[] message = bytes.AsSpan(0, MessageLength).ToArray(), bitmap = SignerBitmap.FromSigners(signers, roster.Members.Length);
            // Only the x coordinate is read. Both values of y are tried, and the comparison with the canonical bytes selects the right one.
            return ((byte[])[0x80, 0xa0]).Select(flags => TryVerify(new Certificate(Compress(bytes, flags), bitmap, message)))
                .FirstOrDefault(static proof => proof is not null);
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    private static byte[] Compress(byte[] proof, byte flags)
    {
        byte[] signature = [.. proof.AsSpan(MessageLength + Coordinate, Coordinate), .. proof.AsSpan(MessageLength, Coordinate)];
        signature[0] |= flags;
        return signature;
    }

    private StorageProof? TryVerify(Certificate certificate)
    {
        try
        {
            new CertificateVerifier().Verify(certificate, roster.Certifying, IntentType.StorageStatement);
            return new StorageProof(ProtocolMessage.Parse<StorageStatement>(certificate.Message.Span).Body, certificate, roster);
        }
        catch (ProtocolException)
        {
            return null;
        }
    }
}
