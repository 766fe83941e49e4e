using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Walrus.Core.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>
/// Reads slivers from the files of one disk. Cached bytes are copied synchronously, and other reads wait for the disk on a dedicated
/// thread. The first read of a long range bypasses the page cache, because filling the cache takes ten times as much CPU time and most
/// large files are read only once.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore needs no disposal unless its wait handle is used.")]
internal sealed class DiskReader
{
    /// <summary>Reads of up to this many bytes always go through the cache.</summary>
    public const int MaxShortRead = 64 << 10;

    /// <summary>
    /// The number of reads of a range between attempts to cache it. A long range is first cached on its second read. If the system then
    /// evicts it, memory is scarce, so the next attempt is delayed.
    /// </summary>
    public const int ReadsBetweenAttempts = 32;

    // The number of recent long reads that are tracked, which covers up to 2 GiB.
    private const int RememberedReads = 1024;

    // The maximum number of concurrent reads on the disk. Each read occupies a thread.
    private const int MaxUnderWay = 8;

    // Tiny pieces are read as a batch if there are this many, and they are this far apart on average.
    private const int MinSparsePieces = 8, MinSparseDistance = 16 << 10;

    // errno EINTR, and EINVAL, with which a file system refuses direct I/O.
    private const int Interrupted = 4, InvalidArgument = 22;

    private static readonly int Page = Environment.SystemPageSize;

    private readonly SemaphoreSlim _slots = new(MaxUnderWay);
    private readonly LruCache<(SafeFileHandle File, long Offset), StrongBox<uint>> _misses = new(RememberedReads);

    /// <summary>The system call for a direct read. Tests replace it, because they cannot make a real disk fail.</summary>
    public Func<SafeFileHandle, Span<byte>, long, int> ReadDirect { get; init; } = SystemCalls.TryRead;

    /// <inheritdoc cref="IStorageFile.ReadRunAsync"/>
    public async ValueTask<IMemoryOwner<byte>?> ReadRunAsync(SafeFileHandle file, long offset, int length)
    {
        bool? isCached = SystemCalls.IsCached(file, offset, length);
        if (isCached ?? length <= MaxShortRead)
            return ReadThroughCache(file, offset, length);

        // If a direct read fails, the fallback to a normal read either succeeds or reports the error.
        bool isDirect = isCached == false && length > MaxShortRead && !IsPopular(file, offset);
        return await RunOnDiskThreadAsync(
            () => (isDirect ? TryReadDirect(file, offset, length, out _) : null) ?? ReadThroughCache(file, offset, length));
    }

    /// <inheritdoc cref="IStorageFile.ReadUncachedAsync"/>
    public async ValueTask<IMemoryOwner<byte>?> ReadUncachedAsync(SafeFileHandle file, long offset, int length) =>
        await RunOnDiskThreadAsync(() => ReadUncached(file, offset, length));

    /// <inheritdoc cref="IStorageFile.TryReadScatteredAsync"/>
    public async ValueTask<bool> TryReadScatteredAsync(SafeFileHandle file, IReadOnlyList<(long Offset, Memory<byte> Target)> pieces)
    {
        if (!IsWorthBatching(pieces))
            return false;

        // The pieces of one read enter the cache together, so checking the first is enough.
        return SystemCalls.IsCached(file, pieces[0].Offset, pieces[0].Target.Length) == false
            && !IsPopular(file, pieces[0].Offset)
            && await RunOnDiskThreadAsync(() => TryReadDirect(file, pieces));
    }

    /// <summary>
    /// A direct read transfers whole pages, which is wasteful for tiny pieces that share pages. Tiny pieces that are far apart need a disk
    /// request each in any case, and a batch submits those together without blocking the caller.
    /// </summary>
    private static bool IsWorthBatching(IReadOnlyList<(long Offset, Memory<byte> Target)> pieces)
    {
        int length = pieces.Sum(static piece => piece.Target.Length);
        if (length > MaxShortRead && length >= (long)pieces.Count * Page)
            return true;
        return pieces.Count >= MinSparsePieces && pieces[^1].Offset - pieces[0].Offset >= (long)pieces.Count * MinSparseDistance;
    }

    /// <summary>Counts a long read that needs the disk, and returns whether it should fill the cache.</summary>
    private bool IsPopular(SafeFileHandle file, long offset) =>
        Interlocked.Increment(ref _misses.GetOrAdd((file, offset), new StrongBox<uint>()).Value) % ReadsBetweenAttempts == 2;

    /// <summary>
    /// Runs a read on a disk thread. The read cannot be cancelled, because timeouts on a busy disk would trigger recovery, which adds more
    /// load.
    /// </summary>
    private async ValueTask<T?> RunOnDiskThreadAsync<T>(Func<T> read)
    {
        await _slots.WaitAsync();
        try
        {
            T? result = default;
            await DiskThreads.Shared.RunAsync(() => result = read());
            return result;
        }
        finally
        {
            _slots.Release();
        }
    }

    private static RunBuffer? ReadThroughCache(SafeFileHandle file, long offset, int length)
    {
        RunBuffer run = RunBuffer.Rent(length);
        int done = 0;
        try
        {
            while (done < length && RandomAccess.Read(file, run.Memory.Span[done..], offset + done) is > 0 and int read)
                done += read;
            return done == length ? run : null;
        }
        finally
        {
            if (done < length)
                run.Dispose();
        }
    }

    /// <summary>The cache would hide a bad sector until the next reboot, so it is used only if direct I/O is not supported.</summary>
    private RunBuffer? ReadUncached(SafeFileHandle file, long offset, int length)
    {
        if (TryReadDirect(file, offset, length, out int error) is { } run)
            return run;
        return error is 0 or InvalidArgument
            ? ReadThroughCache(file, offset, length)
            : throw new IOException($"{Marshal.GetPInvokeErrorMessage(error)} near byte {offset}", error);
    }

    /// <param name="error">The system's error code. It is 0 if the file is too short, or cannot be opened for direct I/O.</param>
    private RunBuffer? TryReadDirect(SafeFileHandle file, long offset, int length, out int error)
    {
        error = 0;
        using SafeFileHandle? direct = SystemCalls.TryOpenDirect(file);
        if (direct is null)
            return null;
        (long start, int bytes) = PagesAround(offset, length);
        RunBuffer pages = HugePages.Shared.Rent(bytes);

        // A read may end before a bad sector without an error. The next one reports it.
        int done = 0, read;
        while ((read = ReadDirect(direct, pages.Memory.Span[done..], start + done)) is > 0 or -Interrupted)
        {
            done += Math.Max(read, 0);
            if (start + done >= offset + length)
                return new RunBuffer(pages, pages.Memory.Slice((int)(offset - start), length));
        }

        pages.Dispose();
        error = -read;
        return null;
    }

    private static bool TryReadDirect(SafeFileHandle file, IReadOnlyList<(long Offset, Memory<byte> Target)> pieces)
    {
        using SafeFileHandle? direct = SystemCalls.TryOpenDirect(file);
        (long Offset, int Length)[] ranges = [.. pieces.Select(static piece => PagesAround(piece.Offset, piece.Target.Length))];
        using RunBuffer pages = HugePages.Shared.Rent(ranges.Sum(static range => range.Length));
        if (direct is null || BatchRead.TryRun(direct, ranges, pages.Memory.Span) is not { } read)
            return false;
        for (int i = 0, position = 0; i < ranges.Length; position += ranges[i++].Length)
        {
            (long offset, Memory<byte> target) = pieces[i];
            int head = (int)(offset - ranges[i].Offset);
            if (read[i] < head + target.Length)
                return false;
            pages.Memory.Slice(position + head, target.Length).CopyTo(target);
        }

        return true;
    }

    private static (long Offset, int Length) PagesAround(long offset, int length)
    {
        int head = (int)(offset % Page);
        return (offset - head, (head + length + Page - 1) / Page * Page);
    }
}
