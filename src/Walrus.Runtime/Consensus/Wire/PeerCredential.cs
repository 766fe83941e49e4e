using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Networks;

namespace Walrus.Runtime.Consensus.Wire;

/// <summary>
/// Authenticates the node that sent a batch of messages (consensus 11). It is signed with the node's account key, which costs a fortieth of
/// a BLS signature. It is sent in a header, so that an unknown sender is rejected before the body is read.
/// </summary>
/// <param name="Account">The signing account. The receiver must check that it belongs to the sender.</param>
/// <param name="BodyHash">The SHA-256 hash of the batch.</param>
internal sealed record PeerCredential(ObjectId From, ObjectId To, Address Account, Bytes32 BodyHash)
{
    public const string Header = "Walrus-Peer";

    private const int Length = (3 * Bytes32.Length) + Ed25519Account.SignatureLength;

    public static string Create(NetworkId network, ObjectId from, ObjectId to, Ed25519Account account, ReadOnlySpan<byte> body)
    {
        byte[] claim = [.. from.Bytes.ToArray(), .. SHA256.HashData(body)];
        return Convert.ToBase64String([.. claim, .. account.PublicKey.Span, .. account.SignBytes(SignedBytes(network, to, claim))]);
    }

    /// <summary>Parses and verifies a credential header. Returns null if it is malformed or is not signed for this receiver.</summary>
    public static PeerCredential? Verify(NetworkId network, ObjectId to, string? header)
    {
        Span<byte> bytes = stackalloc byte[Length];
        if (!Convert.TryFromBase64String(header ?? "", bytes, out int length) || length != Length)
            return null;
        ReadOnlySpan<byte> claim = bytes[..64], publicKey = bytes[64..96];
        return Ed25519Account.IsSigned(publicKey, SignedBytes(network, to, claim), bytes[96..])
            ? new PeerCredential(new ObjectId(claim[..32]), to, Ed25519Account.AddressOf(publicKey), new Bytes32(claim[32..]))
            : null;
    }

    /// <summary>Returns the bytes to sign for a decision request. The request has no body, so the sender signs the height.</summary>
    public static byte[] BodyOfFetch(ulong from) => Encoding.ASCII.GetBytes(from.ToString(CultureInfo.InvariantCulture));

    public bool Covers(ReadOnlySpan<byte> body) => new Bytes32(SHA256.HashData(body)) == BodyHash;

    // A transaction's signature covers exactly 32 bytes, so the two kinds of signature cannot be confused.
    private static byte[] SignedBytes(NetworkId network, ObjectId to, ReadOnlySpan<byte> claim) =>
        [.. "walrus-cloud/peer/1"u8, .. network.Bytes.ToArray(), .. to.Bytes.ToArray(), .. claim];
}
