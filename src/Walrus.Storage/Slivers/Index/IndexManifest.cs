using System.Buffers.Binary;

namespace Walrus.Storage.Slivers.Index;

/// <summary>
/// Verifies a RocksDB manifest before the database reads it. A single flipped bit can turn a record's type into one that manifests never
/// use, which makes RocksDB loop forever looking for the next record.
/// </summary>
internal static class IndexManifest
{
    private const int BlockLength = 32 << 10;
    private const int HeaderLength = 7;
    private const int KindOffset = 6;

    // The valid types are a full record, and the first, middle and last fragments of a record that spans blocks.
    private const int KindMax = 4;

    /// <summary>Verifies every manifest in a folder. A new folder has none.</summary>
    /// <exception cref="IndexFailedException">A record is damaged.</exception>
    /// <exception cref="IOException">The disk cannot be read.</exception>
    public static void Verify(string folder)
    {
        byte[] block = new byte[BlockLength];
        foreach (string path in Directory.EnumerateFiles(folder, "MANIFEST-*"))
        {
            using FileStream file = File.OpenRead(path);
            while (file.ReadAtLeast(block, BlockLength, throwOnEndOfStream: false) is > 0 and int read)
            {
                if (!Holds(block.AsSpan(0, read)))
                    throw new IndexFailedException($"{path} is damaged.");
            }
        }
    }

    /// <summary>
    /// Returns whether every record in a block matches its checksum. A truncated record at the end of the file is a torn write and is
    /// accepted.
    /// </summary>
    private static bool Holds(ReadOnlySpan<byte> block)
    {
        while (block.Length >= HeaderLength)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(block[4..]);
            byte kind = block[KindOffset];
            bool isPadding = kind == 0 && length == 0;
            if (isPadding || block.Length < HeaderLength + length)
                return true;
            ReadOnlySpan<byte> covered = block[KindOffset..(HeaderLength + length)];
            if (kind is 0 or > KindMax || BinaryPrimitives.ReadUInt32LittleEndian(block) != Mask(Checksum.Of(covered)))
                return false;
            block = block[(HeaderLength + length)..];
        }

        return true;
    }

    /// <summary>Masks a checksum the way RocksDB stores it.</summary>
    private static uint Mask(uint checksum) => ((checksum >> 15) | (checksum << 17)) + 0xa282ead8;
}
