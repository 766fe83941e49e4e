using System.Buffers.Binary;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Checkpoints;

/// <summary>Reads and writes a file that holds one numbered record: a 64-byte header, then the payload. See the storage format.</summary>
internal static class EvidenceFile
{
    public const int HeaderLength = 64;
    private const uint FormatVersion = 1;

    /// <summary>The maximum payload length. It exceeds any hand-over, and keeps a corrupt length from causing a huge allocation.</summary>
    private const int LengthMax = 1 << 20;

    private static ReadOnlySpan<byte> Magic => "WALCHKPT"u8;

    public static byte[] Encode(ulong number, ReadOnlySpan<byte> bytes)
    {
        byte[] file = new byte[HeaderLength + bytes.Length];
        Magic.CopyTo(file);
        BinaryPrimitives.WriteUInt32LittleEndian(file.AsSpan(8), FormatVersion);
        BinaryPrimitives.WriteUInt32LittleEndian(file.AsSpan(12), (uint)bytes.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(file.AsSpan(16), number);
        BinaryPrimitives.WriteUInt32LittleEndian(file.AsSpan(24), Checksum.Of(bytes));
        BinaryPrimitives.WriteUInt32LittleEndian(file.AsSpan(60), Checksum.Of(file.AsSpan(0, 60)));
        bytes.CopyTo(file.AsSpan(HeaderLength));
        return file;
    }

    /// <summary>Reads the record's number and payload. Returns null if the file is missing, incomplete or corrupt.</summary>
    /// <exception cref="StorageFormatException">The file has an unsupported format version.</exception>
    public static async ValueTask<(ulong Number, byte[] Bytes)?> ReadAsync(
        IStorageDevice device, string name, CancellationToken cancellationToken)
    {
        using IStorageFile? file = TryOpen(device, name, FileAccess.Read);
        if (file is null)
            return null;
        byte[] header = new byte[HeaderLength];
        if (await file.ReadAsync(0, header, cancellationToken) < HeaderLength || !IsWhole(header))
            return null;
        uint version = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(8));
        if (version != FormatVersion)
            throw new StorageFormatException(
                $"{device.Location}: {name} has format version {version}; this program reads version {FormatVersion}.");
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(12));
        if (length > LengthMax)
            return null;
        byte[] bytes = new byte[length];
        int read = await file.ReadAsync(HeaderLength, bytes, cancellationToken);
        return read == length && Checksum.Of(bytes) == BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(24))
            ? (BinaryPrimitives.ReadUInt64LittleEndian(header.AsSpan(16)), bytes)
            : null;
    }

    /// <summary>Writes a record, replacing the file's contents. If <paramref name="durable"/> is set, also syncs the file.</summary>
    public static async ValueTask WriteAsync(IStorageDevice device, string name, ulong number, ReadOnlyMemory<byte> bytes, bool durable)
    {
        byte[] content = Encode(number, bytes.Span);
        IStorageFile? existing = TryOpen(device, name, FileAccess.ReadWrite);
        using IStorageFile file = existing ?? device.Create(name);
        await file.WriteAsync(0, [content]);
        if (file.Length > content.Length)
            file.Truncate(content.Length);
        if (!durable)
            return;
        await file.SyncAsync();
        if (existing is null)
            device.SyncNames();
    }

    /// <summary>Opens the file if it exists. Avoids listing the folder, which may contain all the segments of a store.</summary>
    private static IStorageFile? TryOpen(IStorageDevice device, string name, FileAccess access)
    {
        try
        {
            return device.Open(name, access);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private static bool IsWhole(ReadOnlySpan<byte> header) =>
        header.StartsWith(Magic) && BinaryPrimitives.ReadUInt32LittleEndian(header[60..]) == Checksum.Of(header[..60]);
}
