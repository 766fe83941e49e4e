using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Snapshots;

/// <summary>Writes and reads a file in the layout of <see cref="SnapshotFile"/>, which the beginning of a journal has too.</summary>
internal static class FrameFile
{
    /// <summary>Writes the frames, and returns the file's length. The caller must sync the file.</summary>
    /// <param name="syncBytes">The file is also synced whenever this much has been written.</param>
    public static async ValueTask<long> WriteAsync(
        IStorageFile file, IAsyncEnumerable<ReadOnlyMemory<byte>> frames, long syncBytes, CancellationToken cancellationToken)
    {
        await file.WriteAsync(0, [SnapshotFile.Magic.ToArray()]);
        (long offset, long synced, long number) = (SnapshotFile.Magic.Length, 0, 0);
        await foreach (ReadOnlyMemory<byte> frame in frames.WithCancellation(cancellationToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            await file.WriteAsync(offset, [SnapshotFile.Header((uint)frame.Length, frame.Span, number), frame]);
            offset += SnapshotFile.FrameHeaderSize + frame.Length;
            number++;
            if (offset - synced < syncBytes)
                continue;
            await file.SyncAsync();
            synced = offset;
        }

        byte[] count = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteInt64LittleEndian(count, number);
        await file.WriteAsync(offset, [SnapshotFile.Header(SnapshotFile.EndLength, count, number), count]);
        return offset + SnapshotFile.FrameHeaderSize + count.Length;
    }

    /// <summary>Reads and verifies the frames.</summary>
    /// <param name="path">The file's path, for messages.</param>
    /// <param name="damaged">Creates the exception for a description of damage.</param>
    /// <exception cref="StorageFormatException">The file is of another format version.</exception>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(
        IStorageFile file, string path, Func<string, StorageException> damaged,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // A beginning may have millions of small frames.
        using FileWindow window = new(file);
        long offset = 0;
        byte[] magic = await TakeAsync(SnapshotFile.Magic.Length);
        if (!magic.AsSpan(0, magic.Length - 1).SequenceEqual(SnapshotFile.Magic[..^1]))
            throw damaged("it has no snapshot header");
        if (!magic.AsSpan().SequenceEqual(SnapshotFile.Magic))
            throw new StorageFormatException(
                $"{path} is of format version {(char)magic[^1]}; this program reads version {(char)SnapshotFile.Magic[^1]}.");
        for (long number = 0; ; number++)
        {
            byte[] header = await TakeAsync(SnapshotFile.FrameHeaderSize);
            uint length = BinaryPrimitives.ReadUInt32LittleEndian(header);
            bool isEnd = length == SnapshotFile.EndLength;
            byte[] frame = await TakeAsync(isEnd ? sizeof(ulong) : length);
            if (BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(4)) != Checksum.Of(frame, (uint)number))
                throw damaged($"frame {number} does not match its checksum");
            if (!isEnd)
            {
                yield return frame;
                continue;
            }

            if (BinaryPrimitives.ReadInt64LittleEndian(frame) != number || file.Length != offset)
                throw damaged("frames are missing, or bytes follow its end");
            yield break;
        }

        // Checks the length against the file size before allocating a buffer.
        async ValueTask<byte[]> TakeAsync(long count)
        {
            if (count > file.Length - offset || count > Array.MaxLength)
                throw damaged($"it ends at byte {file.Length}, where {count} bytes from byte {offset} on are wanted");
            byte[] bytes = (await window.ReadAsync(offset, (int)count, cancellationToken)).ToArray();
            if (bytes.Length != count)
                throw damaged("it became shorter while it was read");
            offset += count;
            return bytes;
        }
    }
}
