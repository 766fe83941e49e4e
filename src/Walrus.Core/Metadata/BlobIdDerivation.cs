using System.Buffers.Binary;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Metadata;

/// <summary>Derives a blob id from the values that are registered on the ledger.</summary>
internal static class BlobIdDerivation
{
    /// <summary>Hashes the encoding type, the unencoded length in bytes, and the root of the Merkle tree over the sliver pairs.</summary>
    public static BlobId Derive(EncodingType encodingType, ulong size, Bytes32 root)
    {
        Span<byte> preimage = stackalloc byte[1 + sizeof(ulong) + Bytes32.Length];
        preimage[0] = (byte)encodingType;
        BinaryPrimitives.WriteUInt64LittleEndian(preimage[1..], size);
        root.CopyTo(preimage[(1 + sizeof(ulong))..]);
        return new BlobId(Blake2b256.Hash(preimage));
    }
}
