using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Walrus.Client.Encryption;

namespace Walrus.Client.Collections;

/// <summary>A rule that cuts a file into chunks, either by its content or at fixed offsets (collections 2).</summary>
internal sealed class Cut
{
    public const int MinBytes = 256 << 10, AverageBytes = 2 * MinBytes;

    // The hash forgets a byte after 32 more. One hash in 2^18 is below the threshold, so a cut comes 256 KiB after the minimum on average.
    private const int WindowBytes = 32;
    private const uint Threshold = 1 << 14;

    private static readonly uint[] PublicGear = CreateGear(new byte[EncryptionKeyFile.KeyBytes]);

    private readonly uint[]? _gear;

    private Cut(int maxBytes, uint[]? gear) => (MaxBytes, _gear) = (maxBytes, gear);

    public int MaxBytes { get; }

    public static Cut Fixed(int length) => new(length, gear: null);

    public static Cut ByContent(int maxBytes, CollectionKey? key) => new(maxBytes, key?.Gear ?? PublicGear);

    public static uint[] CreateGear(byte[] key) =>
        [.. CollectionKey.Derive(key, "cut", 256 * sizeof(uint)).Chunk(sizeof(uint))
            .Select(static bytes => BinaryPrimitives.ReadUInt32LittleEndian(bytes))];

    /// <summary>
    /// Infers the rules that may have cut these files of a collection. A wrong guess only makes an update fetch more, and a hostile
    /// manifest cannot make the chunks tiny.
    /// </summary>
    public static Cut[] Infer(ManifestRoot root, IReadOnlyCollection<ManifestFile> files)
    {
        int longest = files.SelectMany(static file => file.Chunks).Select(root.PlainLengthOf).Append(MinBytes).Max();
        bool areAllFixed = files.All(IsFixed);
        Cut byContent = ByContent(Math.Min(longest, Chunk.MaxBytes - CollectionKey.TagBytes), root.Key);
        if (areAllFixed && longest == Chunk.MaxBytes)
            return [Fixed(longest)];
        return areAllFixed || files.Any(file => file.Chunks.Length > 2 && IsFixed(file)) ? [byContent, Fixed(longest)] : [byContent];

        bool IsFixed(ManifestFile file) => file.Chunks.SkipLast(1).All(chunk => root.PlainLengthOf(chunk) == longest);
    }

    /// <summary>Returns the length of the chunk that starts with these bytes, or their length if it does not end within them.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int Measure(ReadOnlySpan<byte> bytes)
    {
        bytes = bytes[..Math.Min(bytes.Length, MaxBytes)];
        if (_gear is null || bytes.Length <= MinBytes)
            return bytes.Length;

        // The constant length lets the compiler drop the bounds checks.
        ReadOnlySpan<uint> gear = _gear.AsSpan(0, 256);
        uint hash = 0;
        foreach (byte value in bytes[(MinBytes - WindowBytes)..(MinBytes - 1)])
            hash = 2 * hash + gear[value];
        for (int index = MinBytes - 1; index < bytes.Length; index++)
        {
            hash = 2 * hash + gear[bytes[index]];
            if (hash < Threshold)
                return index + 1;
        }

        return bytes.Length;
    }
}
