using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Snapshots;

/// <summary>
/// Stores snapshots as files in a folder. Each is written under a temporary name, synced and renamed, so a snapshot file is always complete
/// unless the disk damages it. Only one process may write at a time.
/// </summary>
internal sealed class LocalLedgerSnapshots : ILedgerSnapshots
{
    private readonly IStorageDevice _device;

    /// <summary>Creates a snapshot store in the given folder. The folder is created if it does not exist.</summary>
    public LocalLedgerSnapshots(string folder) : this(new LocalDevice(folder)) { }

    /// <summary>Creates a snapshot store on the given device.</summary>
    public LocalLedgerSnapshots(IStorageDevice device) => _device = device;

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<long>> ListAsync(CancellationToken cancellationToken = default)
    {
        List<long> positions = [];
        foreach (string name in _device.List())
        {
            if (SnapshotFile.TryParseName(name, out long position))
                positions.Add(position);
        }

        positions.Sort(static (left, right) => right.CompareTo(left));
        return ValueTask.FromResult<IReadOnlyList<long>>(positions);
    }

    /// <inheritdoc/>
    public async ValueTask<long> WriteAsync(
        long position, IEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(frames);
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        _device.Delete(SnapshotFile.TemporaryName);
        long length;
        try
        {
            using IStorageFile file = _device.Create(SnapshotFile.TemporaryName);
            length = await WriteFramesAsync(file, frames, cancellationToken);
            await file.SyncAsync();
        }
        catch
        {
            // Delete the unfinished file, because it may have filled the disk.
            _device.Delete(SnapshotFile.TemporaryName);
            throw;
        }

        _device.Rename(SnapshotFile.TemporaryName, SnapshotFile.Name(position));
        _device.SyncNames();
        foreach (long old in (await ListAsync(cancellationToken)).Skip(ILedgerSnapshots.Kept))
            _device.Delete(SnapshotFile.Name(old));
        return length;
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        long position, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using IStorageFile file = _device.Open(SnapshotFile.Name(position), FileAccess.Read);
        byte[] magic = await ReadAsync(file, 0, SnapshotFile.Magic.Length, cancellationToken);
        if (!magic.AsSpan(0, magic.Length - 1).SequenceEqual(SnapshotFile.Magic[..^1]))
            throw Damaged(file, "it has no snapshot header");
        if (!magic.AsSpan().SequenceEqual(SnapshotFile.Magic))
            throw new StorageFormatException(
                $"{PathOf(file)} is of format version {(char)magic[^1]}; this program reads version {(char)SnapshotFile.Magic[^1]}.");
        long offset = magic.Length;
        for (long number = 0; ; number++)
        {
            byte[] header = await ReadAsync(file, offset, SnapshotFile.FrameHeaderSize, cancellationToken);
            offset += header.Length;
            uint length = BinaryPrimitives.ReadUInt32LittleEndian(header);
            bool isEnd = length == SnapshotFile.EndLength;
            byte[] frame = await ReadAsync(file, offset, isEnd ? sizeof(ulong) : length, cancellationToken);
            offset += frame.Length;
            if (BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(4)) != Checksum.Of(frame, (uint)number))
                throw Damaged(file, $"frame {number} does not match its checksum");
            if (!isEnd)
            {
                yield return frame;
                continue;
            }

            if (BinaryPrimitives.ReadInt64LittleEndian(frame) != number || file.Length != offset)
                throw Damaged(file, "frames are missing, or bytes follow its end");
            yield break;
        }
    }

    private static async ValueTask<long> WriteFramesAsync(
        IStorageFile file, IEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken)
    {
        await file.WriteAsync(0, [SnapshotFile.Magic.ToArray()]);
        long offset = SnapshotFile.Magic.Length;
        long number = 0;
        foreach (ReadOnlyMemory<byte> frame in frames)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await file.WriteAsync(offset, [SnapshotFile.Header((uint)frame.Length, frame.Span, number), frame]);
            offset += SnapshotFile.FrameHeaderSize + frame.Length;
            number++;
        }

        byte[] count = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteInt64LittleEndian(count, number);
        await file.WriteAsync(offset, [SnapshotFile.Header(SnapshotFile.EndLength, count, number), count]);
        return offset + SnapshotFile.FrameHeaderSize + count.Length;
    }

    // Checks the length against the file size before allocating a buffer.
    private async ValueTask<byte[]> ReadAsync(IStorageFile file, long offset, long length, CancellationToken cancellationToken)
    {
        if (length > file.Length - offset || length > Array.MaxLength)
            throw Damaged(file, $"it ends at byte {file.Length}, where {length} bytes from byte {offset} on are wanted");
        byte[] bytes = new byte[length];
        if (await file.ReadAsync(offset, bytes, cancellationToken) != bytes.Length)
            throw Damaged(file, "it became shorter while it was read");
        return bytes;
    }

    private SnapshotDamagedException Damaged(IStorageFile file, string what) => new(PathOf(file), what);

    private string PathOf(IStorageFile file) => Path.Combine(_device.Location, file.Name);
}

/// <summary>A ledger snapshot is corrupt. The state can be rebuilt from an older snapshot or from the journal.</summary>
internal sealed class SnapshotDamagedException(string path, string what) : StorageException($"{path} is damaged: {what}.")
{
    /// <summary>The path of the damaged file.</summary>
    public string Path { get; } = path;
}

/// <summary>
/// The layout of a snapshot file (<c>docs/reference/storage-format.md</c>). A magic number with the version is followed by frames of
/// <c>length u32 ‖ checksum u32 ‖ bytes</c>. The final frame has length 2^32 - 1 and contains the number of preceding frames as a u64. Each
/// checksum is seeded with its frame number.
/// </summary>
internal static class SnapshotFile
{
    public const int FrameHeaderSize = 8;
    public const uint EndLength = uint.MaxValue;
    public const string TemporaryName = "snapshot.tmp";

    private const string Prefix = "snapshot-";

    public static ReadOnlySpan<byte> Magic => "WALSNAP1"u8;

    public static string Name(long position) => Prefix + position.ToString("D20", CultureInfo.InvariantCulture);

    public static bool TryParseName(string name, out long position)
    {
        position = 0;
        return name.StartsWith(Prefix, StringComparison.Ordinal)
            && long.TryParse(name.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out position)
            && Name(position) == name;
    }

    public static byte[] Header(uint length, ReadOnlySpan<byte> frame, long number)
    {
        byte[] header = new byte[FrameHeaderSize];
        BinaryPrimitives.WriteUInt32LittleEndian(header, length);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(4), Checksum.Of(frame, (uint)number));
        return header;
    }
}
