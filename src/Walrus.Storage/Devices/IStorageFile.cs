using System.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>An open file of an <see cref="IStorageDevice"/>, read and written by position. Safe for concurrent use.</summary>
public interface IStorageFile : IDisposable
{
    /// <summary>The file's name within its device.</summary>
    string Name { get; }

    /// <summary>Length in bytes now.</summary>
    long Length { get; }

    /// <summary>Bytes that the file takes on the disk: whole blocks, without holes. The length where the device does not say.</summary>
    long AllocatedBytes => Length;

    /// <summary>Reads up to the length of <paramref name="buffer"/>; less than asked only at the end of the file.</summary>
    /// <returns>How many bytes were read.</returns>
    ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Reads consecutive bytes into memory of the file's choice. They may bypass the system's cache.</summary>
    /// <returns>The bytes, which the caller disposes; null if the file ends before them.</returns>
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

    /// <summary>Reads many pieces at once and bypasses the system's cache, if that is cheaper than reading them one by one.</summary>
    /// <returns>False if the caller has to read them. The targets may have been overwritten even then.</returns>
    ValueTask<bool> TryReadScatteredAsync(IReadOnlyList<(long Offset, Memory<byte> Target)> pieces) => ValueTask.FromResult(false);

    /// <summary>Skips a hole: everything from <paramref name="offset"/> up to the returned offset reads as zeros.</summary>
    internal long FindData(long offset) => offset;

    /// <summary>Says that a range will be read soon: the system may begin to read it now. Only advice.</summary>
    void Prefetch(long offset, long length) { }

    /// <summary>
    /// Writes all buffers, one after the other, beginning at <paramref name="offset"/>. A failure may leave any part written.
    /// </summary>
    ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers);

    /// <summary>
    /// As <see cref="WriteAsync"/>, at the end of the file, for many bytes that are not read soon: they may bypass the system's cache.
    /// They are durable only after a sync, like any others.
    /// </summary>
    ValueTask AppendUncachedAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers) => WriteAsync(offset, buffers);

    /// <summary>Returns when everything written so far is on the medium.</summary>
    ValueTask SyncAsync();

    /// <summary>
    /// Says that a range will be synced soon: the system may begin to write it, so that the sync finds less to do. Only advice; what
    /// goes wrong is the sync's to report.
    /// </summary>
    void BeginSync(long offset, long length);

    /// <summary>Cuts the file to <paramref name="length"/> bytes.</summary>
    void Truncate(long length);

    /// <summary>
    /// Frees a range, which then reads as zeros. The length stays the same. Do not write next to the range during the call.
    /// </summary>
    /// <returns>False when this device cannot; nothing has changed then.</returns>
    bool TryPunch(long offset, long length);

    /// <summary>
    /// Says that a range, synced before, is not read soon: the system may use the memory in which it caches it for something else.
    /// Only advice; what the file holds stays as it is.
    /// </summary>
    void Uncache(long offset, long length);
}
