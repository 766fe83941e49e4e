using Walrus.Core.Identifiers;
using Walrus.Ledger.Evm;

namespace Walrus.Evm.Contracts;

/// <summary>The declared contents of an order or an endowment, which are a list of blobs or one collection (contracts 5).</summary>
internal sealed record RootContents(BlobId[] Ids, bool IsCollection)
{
    /// <summary>The maximum number of ids in one transaction. geth rejects transactions larger than 128 KiB.</summary>
    public const int MaxListed = 4000;

    /// <summary>Parses the contents, or returns null if the bytes are neither a list of blobs nor a collection.</summary>
    public static RootContents? Find(byte[] bytes)
    {
        (int count, int rest) = Math.DivRem(bytes.Length, Bytes32.Length);
        return rest == 1 && (bytes[0], count) is (0, >= 1 and <= BlobTree.MaxBlobs) or (1, 1)
            ? new RootContents([.. bytes.Skip(1).Chunk(Bytes32.Length).Select(static id => new BlobId(id))], bytes[0] == 1)
            : null;
    }

    public byte[] ToBytes() => [IsCollection ? (byte)1 : (byte)0, .. Ids.SelectMany(static id => id.Bytes.ToArray())];
}
