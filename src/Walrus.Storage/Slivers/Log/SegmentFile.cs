using System.Buffers;
using Walrus.Storage.Devices;
using Lease = Walrus.Storage.Slivers.Log.CachedHandle.Lease;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// The file of a segment, opened on demand. It stays open from a write to the next sync, because the system may report a failed
/// write-back only to handles that were open at the time.
/// </summary>
internal sealed class SegmentFile(IStorageDevice device, uint number, SegmentSizes sizes, IStorageFile? created = null) : IStorageFile
{
    // errno EIO, and EBADMSG and EUCLEAN for a corrupt inode.
    private static readonly int[] DamageErrors = [5, 74, 117];

    private readonly CachedHandle _handle = new(device, LogFormat.SegmentName(number), created);

    public string Name => LogFormat.SegmentName(number);

    /// <inheritdoc cref="CachedHandle.ReadOnlyCause"/>
    public string? ReadOnlyCause => _handle.ReadOnlyCause;

    public long Length
    {
        get
        {
            using Lease lease = _handle.Acquire();
            return lease.File.Length;
        }
    }

    public long AllocatedBytes
    {
        get
        {
            using Lease lease = _handle.Acquire();
            return lease.File.AllocatedBytes;
        }
    }

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        using Lease lease = AcquireForReading();
        return await lease.File.ReadAsync(offset, buffer, cancellationToken);
    }

    public async ValueTask<IMemoryOwner<byte>?> ReadRunAsync(long offset, int length, CancellationToken cancellationToken)
    {
        using Lease lease = AcquireForReading();
        return await lease.File.ReadRunAsync(offset, length, cancellationToken);
    }

    async ValueTask<IMemoryOwner<byte>?> IStorageFile.ReadUncachedAsync(long offset, int length, CancellationToken cancellationToken)
    {
        using Lease lease = AcquireForReading();
        return await lease.File.ReadUncachedAsync(offset, length, cancellationToken);
    }

    public async ValueTask<bool> TryReadScatteredAsync(IReadOnlyList<(long Offset, Memory<byte> Target)> pieces)
    {
        using Lease lease = AcquireForReading();
        return await lease.File.TryReadScatteredAsync(pieces);
    }

    public async ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        using Lease lease = _handle.Acquire();
        await lease.File.WriteAsync(offset, buffers);
        RecordWritten();
    }

    public async ValueTask AppendUncachedAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        using Lease lease = _handle.Acquire();
        await lease.File.AppendUncachedAsync(offset, buffers);
        RecordWritten();
    }

    public void Truncate(long length)
    {
        using Lease lease = _handle.Acquire();
        lease.File.Truncate(length);
        RecordWritten();
    }

    public async ValueTask SyncAsync()
    {
        using Lease lease = _handle.Acquire();
        bool wasWritten = _handle.IsPinned;
        _handle.IsPinned = false;
        await lease.File.SyncAsync();
        // Measure the size again, because some file systems allocate blocks only during the sync.
        if (wasWritten)
            sizes.Invalidate(number, this);
    }

    public bool TryPunch(long offset, long length)
    {
        using Lease? lease = TryAcquire();
        if (lease?.File.TryPunch(offset, length) != true)
            return false;
        sizes.Invalidate(number, this);
        return true;
    }

    public void Prefetch(long offset, long length)
    {
        using Lease? lease = TryAcquire();
        lease?.File.Prefetch(offset, length);
    }

    public void BeginSync(long offset, long length)
    {
        using Lease? lease = TryAcquire();
        lease?.File.BeginSync(offset, length);
    }

    public void Uncache(long offset, long length)
    {
        using Lease? lease = TryAcquire();
        lease?.File.Uncache(offset, length);
    }

    long IStorageFile.FindData(long offset)
    {
        using Lease lease = AcquireForReading();
        return lease.File.FindData(offset);
    }

    public void Dispose() => _handle.Dispose();

    private void RecordWritten()
    {
        _handle.IsPinned = true;
        sizes.Invalidate(number, this);
    }

    /// <summary>
    /// Opens the file for reading. Errors that do not indicate damage, such as a lack of handles or permissions, are wrapped in a different
    /// exception, because readers treat an I/O error as a lost entry.
    /// </summary>
    private Lease AcquireForReading()
    {
        try
        {
            return _handle.Acquire();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException && !IsDamage(ex))
        {
            throw new StoreUnreachableException($"{Name} in {device.Location} cannot be opened: {ex.Message}", ex);
        }
    }

    private static bool IsDamage(Exception error) => error is FileNotFoundException || DamageErrors.Contains(error.HResult);

    /// <summary>Opens the file for a best-effort operation. Returns null if that fails.</summary>
    private Lease? TryAcquire()
    {
        try
        {
            return _handle.Acquire();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
