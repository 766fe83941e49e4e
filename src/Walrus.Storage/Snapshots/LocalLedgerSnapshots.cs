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
            length = await FrameFile.WriteAsync(file, frames.ToAsyncEnumerable(), syncBytes: long.MaxValue, cancellationToken);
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
        string path = Path.Combine(_device.Location, file.Name);
        await foreach (ReadOnlyMemory<byte> frame in FrameFile.ReadAsync(file, path, Damaged, cancellationToken))
            yield return frame;

        SnapshotDamagedException Damaged(string what) => new(path, what);
    }
}

/// <summary>A ledger snapshot is corrupt. The state can be rebuilt from an older snapshot or from the journal.</summary>
internal sealed class SnapshotDamagedException(string path, string what) : StorageException($"{path} is damaged: {what}.")
{
    /// <summary>The path of the damaged file.</summary>
    public string Path { get; } = path;
}

/// <summary>
/// The layout of a snapshot file (<c>docs/spec/storage-format.md</c>). A magic number with the version is followed by frames of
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
