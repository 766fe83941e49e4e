using Walrus.Storage.Devices;

namespace Walrus.Support.Stores;

/// <summary>
/// Simulates a hard disk with a 10 ms seek time and 150 MB/s of throughput. It has one head and no cache, and serves requests in arrival
/// order. Requests do not actually wait; their duration is added to <see cref="Usage"/>.
/// </summary>
/// <param name="advance">Advances a fake clock by the duration of each request.</param>
internal sealed class HardDisk(Action<TimeSpan>? advance = null)
{
    public const long BytesPerSecond = 150_000_000;

    public static readonly TimeSpan SeekTime = TimeSpan.FromMilliseconds(10);

    // The largest gap that the disk head can cross without a seek. Crossing a gap takes as long as reading it.
    private const long MaxSkippedBytes = 64 << 10;

    private readonly Lock _lock = new();
    private (object? File, long Offset) _head;
    private DiskUsage _usage;

    /// <summary>The disk usage since the last <see cref="Reset"/>.</summary>
    public DiskUsage Usage
    {
        get
        {
            lock (_lock)
                return _usage;
        }
    }

    /// <summary>Mounts a device on this disk. All mounted devices share the same head.</summary>
    /// <param name="files">The device that stores the data. The default is an in-memory device.</param>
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

    /// <summary>Records a read without transferring data. Equal <paramref name="file"/> objects identify the same file.</summary>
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

/// <summary>The usage counters of a <see cref="HardDisk"/>. The elapsed time and the seek count include writes.</summary>
public readonly record struct DiskUsage(TimeSpan Elapsed, long Seeks, long Reads, long BytesRead);
