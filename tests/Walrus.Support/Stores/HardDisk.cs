using Walrus.Storage.Devices;

namespace Walrus.Support.Stores;

/// <summary>
/// A model of a hard disk: 10 ms for a seek, and 150 MB/s. It has one head and no cache, and serves requests in the order of arrival.
/// Nothing really waits: the time is added to <see cref="Usage"/>.
/// </summary>
/// <param name="advance">Moves a fake clock by the duration of each request.</param>
public sealed class HardDisk(Action<TimeSpan>? advance = null)
{
    public const long BytesPerSecond = 150_000_000;

    public static readonly TimeSpan SeekTime = TimeSpan.FromMilliseconds(10);

    // The head passes over a gap of up to this size without a seek, in the time that reading it would take.
    private const long MaxSkippedBytes = 64 << 10;

    private readonly Lock _lock = new();
    private (object? File, long Offset) _head;
    private DiskUsage _usage;

    /// <summary>The work since the last <see cref="Reset"/>.</summary>
    public DiskUsage Usage
    {
        get
        {
            lock (_lock)
                return _usage;
        }
    }

    /// <summary>Puts a folder on this disk. All its folders share the head.</summary>
    /// <param name="files">Holds the bytes; memory by default.</param>
    public IStorageDevice Mount(IStorageDevice? files = null)
    {
        files ??= new MemoryDevice();
        return new FaultyDevice(files, operation =>
        {
            if (operation.Kind is DeviceOperationKind.Read or DeviceOperationKind.Write)
                Transfer((files, operation.File), operation.Offset, operation.Length, operation.Kind == DeviceOperationKind.Read);
            return default;
        });
    }

    /// <summary>Accounts for a read of synthetic bytes. Equal objects name the same file.</summary>
    public void Read(object file, long offset, long length) => Transfer(file, offset, length, isRead: true);

    public void Reset()
    {
        lock (_lock)
            (_usage, _head) = (default, default);
    }

    private void Transfer(object file, long offset, long length, bool isRead)
    {
        TimeSpan duration;
        lock (_lock)
        {
            long gap = offset - _head.Offset;
            bool seeks = !file.Equals(_head.File) || gap is < 0 or > MaxSkippedBytes;
            duration = (seeks ? SeekTime : TimeFor(gap)) + TimeFor(length);
            _head = (file, offset + length);
            _usage = new DiskUsage(
                _usage.Elapsed + duration,
                _usage.Seeks + (seeks ? 1 : 0),
                _usage.Reads + (isRead ? 1 : 0),
                _usage.BytesRead + (isRead ? length : 0));
        }

        advance?.Invoke(duration);
    }

    private static TimeSpan TimeFor(long bytes) => TimeSpan.FromTicks(bytes * TimeSpan.TicksPerSecond / BytesPerSecond);
}

/// <summary>The work of a <see cref="HardDisk"/>. The time and the seeks include those of writes.</summary>
public readonly record struct DiskUsage(TimeSpan Elapsed, long Seeks, long Reads, long BytesRead);
