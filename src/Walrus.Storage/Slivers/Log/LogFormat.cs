using System.Buffers.Binary;
using System.Globalization;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// The 64-byte header of the identity file and of every segment. It holds the file type, version, store id and segment number.
/// </summary>
internal static class LogFormat
{
    /// <summary>Version of new segments, which may hold bundles. Increment when the bytes of segments or records change.</summary>
    public const uint Version = 3;

    /// <summary>Version of the identity file, and of segments without bundles.</summary>
    public const uint MinVersion = 2;

    /// <summary>Length of a file header in bytes.</summary>
    public const int HeaderLength = 64;

    /// <summary>Name of the file that holds the store's identity.</summary>
    public const string IdentityFile = "store";

    /// <summary>Name of the lock file.</summary>
    public const string LockFile = "lock";

    private const string Suffix = ".slivers";
    private static ReadOnlySpan<byte> Magic => "WALSLIVR"u8;

    /// <summary>Returns the name of a segment file. Names sort ordinally by segment number.</summary>
    public static string SegmentName(uint number) => number.ToString("D10", CultureInfo.InvariantCulture) + Suffix;

    /// <summary>Parses the segment number from a file name.</summary>
    public static bool TryParseName(string name, out uint number)
    {
        number = 0;
        return name.Length == 10 + Suffix.Length && name.EndsWith(Suffix, StringComparison.Ordinal)
            && uint.TryParse(name.AsSpan(0, 10), NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }

    /// <summary>Returns the seed of the record checksums, which makes records from another store fail verification.</summary>
    public static uint SeedOf(Guid storeId) => Checksum.Of(storeId.ToByteArray());

    /// <summary>Encodes the header of a segment, or of the identity file if the number is 0.</summary>
    public static byte[] Header(Guid storeId, uint number)
    {
        byte[] bytes = new byte[HeaderLength];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), number == 0 ? MinVersion : Version);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12), number);
        storeId.TryWriteBytes(bytes.AsSpan(16));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(60), Checksum.Of(bytes.AsSpan(0, 60)));
        return bytes;
    }

    /// <summary>Reads the format version from a header.</summary>
    public static uint VersionOf(ReadOnlySpan<byte> header) => BinaryPrimitives.ReadUInt32LittleEndian(header[8..]);

    /// <summary>Parses a header. Returns false if it is incomplete or damaged, or has a different segment number.</summary>
    /// <exception cref="StorageFormatException">The header is intact, but has a different version or file type.</exception>
    public static bool TryRead(ReadOnlySpan<byte> bytes, string file, uint number, out Guid storeId)
    {
        storeId = default;
        if (bytes.Length < HeaderLength || BinaryPrimitives.ReadUInt32LittleEndian(bytes[60..]) != Checksum.Of(bytes[..60]))
            return false;
        if (!bytes.StartsWith(Magic))
            throw new StorageFormatException($"{file} is not a file of a sliver store.");
        uint version = VersionOf(bytes);
        if (version is < MinVersion or > Version)
            throw new StorageFormatException(
                $"{file} has sliver store format version {version}; this program reads versions {MinVersion} to {Version}.");
        storeId = new Guid(bytes.Slice(16, 16));
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]) == number;
    }
}
