using System.Buffers.Binary;
using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// The request in which a gateway sends a node of its own cluster all its slivers of a blob. Both have the node's protocol key, so they
/// authenticate the request and the answer with it, and the node need not sign.
/// </summary>
/// <remarks>The body is a series of <see cref="SliverBundle"/>s, each after its length. The answer is a receipt.</remarks>
internal static class NodeShare
{
    /// <summary>The maximum size of a body. A larger share goes in several requests, so that a retry need not repeat all of it.</summary>
    public const int MaxBytes = 32 << 20;

    /// <summary>The size of the length before each bundle, which is a little-endian number.</summary>
    public const int PrefixLength = sizeof(int);

    /// <summary>The header that contains the token.</summary>
    public const string TokenHeader = "X-Walrus-Share-Token";

    public const int MaxReceiptLength = 256;

    private const int CodeLength = HMACSHA256.HashSizeInBytes;

    public static ReadOnlyMemory<byte>[] Join(IEnumerable<ReadOnlyMemory<byte>[]> bundles) =>
        [.. bundles.SelectMany(static pieces => pieces.Prepend(Prefix(pieces.Sum(static piece => piece.Length))))];

    /// <summary>Computes the token that allows its holder to send a share of this blob.</summary>
    public static string Token(BlsSecretKey node, BlobId blob) =>
        Convert.ToBase64String(node.Authenticate([.. "walrus-cloud/share-token/1"u8, .. blob.Bytes.ToArray()]));

    /// <summary>Creates a receipt, which is the confirmation's message followed by its authentication code.</summary>
    public static byte[] Receipt(BlsSecretKey node, ReadOnlySpan<byte> message) =>
        [.. message, .. node.Authenticate([.. "walrus-cloud/share-receipt/1"u8, .. message])];

    /// <summary>Returns the message of a receipt, or null if the receipt is not from this node.</summary>
    public static byte[]? OpenReceipt(BlsSecretKey node, ReadOnlySpan<byte> receipt) =>
        receipt.Length > CodeLength && CryptographicOperations.FixedTimeEquals(receipt, Receipt(node, receipt[..^CodeLength]))
            ? receipt[..^CodeLength].ToArray()
            : null;

    private static ReadOnlyMemory<byte> Prefix(int length)
    {
        byte[] prefix = new byte[PrefixLength];
        BinaryPrimitives.WriteInt32LittleEndian(prefix, length);
        return prefix;
    }
}
