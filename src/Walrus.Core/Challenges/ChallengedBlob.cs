using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>A challenged blob, and the block within each of its symbols that the challenge selects.</summary>
/// <param name="Id">The id of the blob.</param>
/// <param name="SymbolSize">The size of each symbol in bytes.</param>
/// <param name="BlockOffset">The offset of the block within every symbol.</param>
/// <param name="BlockLength">The length of the block in bytes: 64, or the rest of the symbol if that is shorter.</param>
internal readonly record struct ChallengedBlob(BlobId Id, int SymbolSize, int BlockOffset, int BlockLength)
{
    /// <summary>The maximum length of a block in bytes. A block is the unit on which the erasure code operates.</summary>
    public const int MaxBlockLength = 64;

    /// <summary>Selects the challenged block of a blob from <paramref name="seed"/>.</summary>
    public static ChallengedBlob Of(Bytes32 seed, BlobId blob, int symbolSize)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(symbolSize);
        ReadOnlySpan<byte> tag = "wal-pos/2/block"u8;
        Span<byte> message = stackalloc byte[tag.Length + 2 * Bytes32.Length];
        tag.CopyTo(message);
        seed.CopyTo(message[tag.Length..]);
        blob.Bytes.CopyTo(message[(tag.Length + Bytes32.Length)..]);
        int blocks = (symbolSize + MaxBlockLength - 1) / MaxBlockLength;
        int offset = Blake2b256.Hash(message).ModuloBigEndian(blocks) * MaxBlockLength;
        return new ChallengedBlob(blob, symbolSize, offset, Math.Min(MaxBlockLength, symbolSize - offset));
    }

    /// <summary>Returns the challenged block of one symbol.</summary>
    public ReadOnlySpan<byte> BlockOf(ReadOnlySpan<byte> symbol) => symbol.Slice(BlockOffset, BlockLength);

    /// <summary>Copies the challenged block of every symbol of a sliver into a contiguous buffer.</summary>
    /// <param name="sliver">The data of the sliver.</param>
    /// <param name="blocks">The destination, which must have room for one block per symbol.</param>
    public void Gather(ReadOnlySpan<byte> sliver, Span<byte> blocks)
    {
        for (; !sliver.IsEmpty; sliver = sliver[SymbolSize..], blocks = blocks[BlockLength..])
            BlockOf(sliver).CopyTo(blocks);
    }
}
