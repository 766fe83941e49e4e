using System.Buffers.Binary;
using System.Globalization;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Azure.Journals;

/// <summary>
/// The header of a segment in Azure. It extends the local segment header with the length and hash of the previous segment.
/// </summary>
/// <param name="Header">The journal id, first position and chain value.</param>
/// <param name="PreviousLength">The valid length of the previous segment in bytes, or 0 for the first segment.</param>
/// <param name="PreviousHash">The SHA-256 hash of those bytes, or zeros for the first segment.</param>
internal sealed record AzureSegmentHead(JournalSegmentHeader Header, long PreviousLength, byte[] PreviousHash)
{
    /// <summary>Length in bytes.</summary>
    public const int Length = 128;

    /// <summary>Length of a hash in bytes.</summary>
    public const int HashLength = 32;

    private const int PreviousOffset = JournalSegmentHeader.Length;
    private const string Suffix = ".journal";

    /// <summary>
    /// The bytes that permanently close a segment, so that a former writer can no longer append at the position it expects. They are not a
    /// valid record, so a scan stops before them.
    /// </summary>
    public static byte[] Seal { get; } = [.. "WJSEALED: go on with the next one"u8[..32]];

    private static ReadOnlySpan<byte> Magic => "WALPREV1"u8;

    /// <summary>Returns the position of the first record of segment <paramref name="number"/>.</summary>
    public JournalPoint Start(long number) => new(number, Length, Header.First, Header.Chain);

    /// <summary>Returns the name of a segment's blob.</summary>
    public static string BlobName(string prefix, long number) => prefix + number.ToString("D10", CultureInfo.InvariantCulture) + Suffix;

    /// <summary>Parses the segment number from a blob name.</summary>
    public static bool TryParseName(string prefix, string name, out long number)
    {
        number = 0;
        return name.Length == prefix.Length + 10 + Suffix.Length && name.EndsWith(Suffix, StringComparison.Ordinal)
            && long.TryParse(name.AsSpan(prefix.Length, 10), NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }

    /// <summary>Serializes the header.</summary>
    public byte[] ToBytes()
    {
        byte[] bytes = new byte[Length];
        Header.ToBytes().CopyTo(bytes, 0);
        Span<byte> previous = bytes.AsSpan(PreviousOffset);
        Magic.CopyTo(previous);
        BinaryPrimitives.WriteInt64LittleEndian(previous[8..], PreviousLength);
        PreviousHash.CopyTo(previous[16..]);
        BinaryPrimitives.WriteUInt32LittleEndian(previous[60..], Checksum.Of(bytes.AsSpan(0, Length - sizeof(uint))));
        return bytes;
    }

    /// <summary>Parses a header, or returns null if it is incomplete or damaged.</summary>
    /// <exception cref="StorageFormatException">The header is intact, but has a different version or file type.</exception>
    public static AzureSegmentHead? Read(ReadOnlySpan<byte> bytes, string name)
    {
        if (bytes.Length < Length || !JournalSegmentHeader.TryRead(bytes, name, out JournalSegmentHeader header))
            return null;
        ReadOnlySpan<byte> previous = bytes[PreviousOffset..];
        if (!previous.StartsWith(Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(previous[60..]) != Checksum.Of(bytes[..(Length - sizeof(uint))]))
            return null;
        return new AzureSegmentHead(
            header, BinaryPrimitives.ReadInt64LittleEndian(previous[8..]), previous.Slice(16, HashLength).ToArray());
    }
}
