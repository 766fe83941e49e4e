using System.Collections.Immutable;
using System.Numerics;
using Walrus.Core.Bcs;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Core.Signatures.Fields;
using Walrus.Ledger.Checkpoints;

namespace Walrus.Ledger.Evm;

/// <summary>
/// Encodes committees and certificates for the light client on Ethereum (contracts 2). On the EVM, decompressing a point is expensive and
/// every byte costs gas. Points are therefore uncompressed, and a certificate lists only the members that did not sign.
/// </summary>
internal static class EvmFormat
{
    public static byte[] Members(CommitteeRoster roster) =>
        [.. roster.Members.SelectMany(static member => (byte[])[.. member.Node.Bytes.ToArray(), .. Seat(member)])];

    /// <summary>Computes the 32-byte hash that the contract stores for a committee.</summary>
    public static Bytes32 Commitment(CommitteeRoster roster) => Keccak256.Hash(Committee(roster, BuildTree(roster)));

    /// <summary>Encodes a checkpoint that the committee in <paramref name="roster"/> signed.</summary>
    public static byte[] Checkpoint(Checkpoint checkpoint, CommitteeRoster roster) =>
        [.. BcsFormat.ToBytes(checkpoint.Header), .. Signers(checkpoint.Certificate, roster)];

    public static byte[] Signers(Certificate certificate, CommitteeRoster roster)
    {
        ImmutableArray<ushort> signers = SignerBitmap.ToSigners(certificate.SignersBitmap.Span, roster.Members.Length);
        int[] absent = [.. Enumerable.Range(0, roster.Members.Length).Except(signers.Select(static signer => (int)signer))];
        List<Bytes32[]> tree = BuildTree(roster);
        return
        [
            .. Signature(BlsSignature.Parse(certificate.Signature.Span)),
            .. Committee(roster, tree),
            .. U16(absent.Length),
            .. absent.SelectMany(index => (byte[])[.. U16(index), .. Seat(roster.Members[index])]),
            .. Words(SiblingsOf(absent, tree)),
        ];
    }

    public static byte[] Words(IEnumerable<Bytes32> words) => [.. words.SelectMany(static word => word.ToArray())];

    /// <summary>Formats bytes as 0x-prefixed hexadecimal, as Ethereum tools do.</summary>
    public static string ToHex(ReadOnlySpan<byte> bytes) => $"0x{Convert.ToHexStringLower(bytes)}";

    private static byte[] Committee(CommitteeRoster roster, List<Bytes32[]> tree)
    {
        var sum = BlsPublicKey.Aggregate(roster.Members.Select(static member => member.Key));
        return [.. Key(sum), .. Words([tree[^1][0], roster.Hash]), (byte)(tree.Count - 1)];
    }

    /// <summary>Builds the Merkle tree over the committee members, and returns its levels from the leaves up.</summary>
    private static List<Bytes32[]> BuildTree(CommitteeRoster roster)
    {
        var leaves = new Bytes32[BitOperations.RoundUpToPowerOf2((uint)roster.Members.Length)];
        foreach ((int index, RosterMember member) in roster.Members.Index())
            leaves[index] = Keccak256.Hash(Seat(member));
        List<Bytes32[]> levels = [leaves];
        while (levels[^1].Length > 1)
            levels.Add([.. levels[^1].Chunk(2).Select(static pair => Keccak256.Hash(pair[0], pair[1]))]);
        return levels;
    }

    /// <summary>Returns the sibling hashes that a verifier needs to compute the Merkle root from the given leaves.</summary>
    private static IEnumerable<Bytes32> SiblingsOf(int[] leaves, List<Bytes32[]> tree) => tree.SkipLast(1).SelectMany((level, height) =>
    {
        int[] known = [.. leaves.Select(leaf => leaf >> height)];
        return known.Select(static node => node ^ 1).Except(known).Select(sibling => level[sibling]);
    });

    private static byte[] Seat(RosterMember member) => [.. Key(member.Key), .. U16(member.Weight)];

    private static byte[] Key(BlsPublicKey key) => Coordinates(key.Point.X, key.Point.Y);

    private static byte[] Signature(BlsSignature signature) =>
        Coordinates(signature.Point.X.C0, signature.Point.X.C1, signature.Point.Y.C0, signature.Point.Y.C1);

    private static byte[] Coordinates(params ReadOnlySpan<Fp> values)
    {
        byte[] bytes = new byte[values.Length * Fp.Length];
        for (int i = 0; i < values.Length; i++)
            values[i].Write(bytes.AsSpan(i * Fp.Length, Fp.Length));
        return bytes;
    }

    private static byte[] U16(int value) => [(byte)(value >> 8), (byte)value];
}
