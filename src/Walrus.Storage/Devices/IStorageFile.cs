using System.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>An open file of an <see cref="IStorageDevice"/>, read and written by position. Safe for concurrent use.</summary>
internal interface IStorageFile : IDisposable
{
    /// <summary>The file's name within its device.</summary>
    string Name { get; }

    /// <summary>The current length in bytes.</summary>
    long Length { get; }

    /// <summary>The disk space that the file uses, in whole blocks and excluding holes. Falls back to the length if unknown.</summary>
    long AllocatedBytes => Length;

    /// <summary>Fills <paramref name="buffer"/>. Fewer bytes are read only at the end of the file.</summary>
    /// <returns>The number of bytes read.</returns>
    ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Reads a contiguous range into a buffer that the implementation allocates. The read may bypass the page cache.</summary>
    /// <returns>A buffer that the caller must dispose, or null if the range extends past the end of the file.</returns>
    async ValueTask<IMemoryOwner<byte>?> ReadRunAsync(long offset, int length, CancellationToken cancellationToken)
    {
        RunBuffer run = RunBuffer.Rent(length);
        bool isWhole = false;
        try
        {
            isWhole = await ReadAsync(offset, run.Memory, cancellationToken) == length;
            return isWhole ? run : null;
        }
        finally
        {
            if (!isWhole)
                run.Dispose();
        }
    }

    /// <summary>Works like <see cref="ReadRunAsync"/>, but bypasses the page cache if the system supports that.</summary>
    internal ValueTask<IMemoryOwner<byte>?> ReadUncachedAsync(long offset, int length, CancellationToken cancellationToken) =>
        ReadRunAsync(offset, length, cancellationToken);

    /// <summary>Reads many pieces at once and bypasses the system's cache, if that is cheaper than reading them one by one.</summary>
    /// <returns>False if the caller must read the pieces itself. The targets may have been overwritten even then.</returns>
    ValueTask<bool> TryReadScatteredAsync(IReadOnlyList<(long Offset, Memory<byte> Target)> pieces) => ValueTask.FromResult(false);

    /// <summary>Returns the end of the hole at <paramref name="offset"/>. All bytes between the two offsets read as zeros.</summary>
    internal long FindData(long offset) => offset;

    /// <summary>Hints that a range will be read soon, so that the system can start reading it now.</summary>
    void Prefetch(long offset, long length) { }

    /// <summary>
    /// Writes the buffers consecutively, starting at <paramref name="offset"/>. After a failure, any part may have been written.
    /// </summary>
    ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers);

    /// <summary>
    /// Like <see cref="WriteAsync"/>, but for large appends that will not be read soon, so the write may bypass the page cache. As with any
    /// write, the data is durable only after a sync.
    /// </summary>
    ValueTask AppendUncachedAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers) => WriteAsync(offset, buffers);

    /// <summary>Completes when everything written so far is durable.</summary>
    ValueTask SyncAsync();

    /// <summary>
    /// Writes and syncs, and may block the calling thread for both. The file's modification time need not become durable, which saves the
    /// file system a write if the file does not grow. An uncached write of whole pages bypasses the page cache, if the system allows.
    /// </summary>
    internal async ValueTask WriteDurablyAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers, bool isUncached = false)
    {
        await WriteAsync(offset, buffers);
        await SyncAsync();
    }

    /// <summary>
    /// Hints that a range will be synced soon, so that the system can start writing it back and the sync has less to do. Any errors are
    /// reported by the sync.
    /// </summary>
    void BeginSync(long offset, long length);

    /// <summary>Truncates the file to <paramref name="length"/> bytes.</summary>
    void Truncate(long length);

    /// <summary>
    /// Frees a range, which then reads as zeros. The length stays the same. Do not write next to the range during the call.
    /// </summary>
    /// <returns>False if the device cannot punch holes, in which case nothing has changed.</returns>
    bool TryPunch(long offset, long length);

    /// <summary>
    /// Hints that a synced range will not be read soon, so that the system can evict it from the page cache. The file's contents do not
    /// change.
    /// </summary>
    void Uncache(long offset, long length);
}
