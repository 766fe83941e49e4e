using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;
using Walrus.Storage.Devices;
using Walrus.Storage.Snapshots;

namespace Walrus.Storage.Journals;

/// <summary>
/// The file with the beginning of a local journal. Its frames are the first position, record 0, the first record, and then those of the
/// beginning. It is written under a temporary name, so giving it its own name is the one step that prunes the journal.
/// </summary>
internal static class BeginningFile
{
    public const string Suffix = ".beginning", TemporaryName = "beginning.tmp";

    private const int OwnFrames = 3;

    // The file is synced in steps, so that an append to the same disk never waits for a large flush.
    private const long SyncBytes = 4 << 20;

    public static string Name(long first) => first.ToString("D20", CultureInfo.InvariantCulture) + Suffix;

    public static bool TryParseName(string name, out long first)
    {
        first = 0;
        return name.Length == 20 + Suffix.Length && name.EndsWith(Suffix, StringComparison.Ordinal)
            && long.TryParse(name.AsSpan(0, 20), NumberStyles.None, CultureInfo.InvariantCulture, out first);
    }

    /// <summary>Writes and syncs the temporary file, and reads it back from the disk.</summary>
    public static async Task PrepareAsync(
        IStorageDevice device, JournalRecord genesis, JournalRecord first, IAsyncEnumerable<ReadOnlyMemory<byte>> frames,
        CancellationToken cancellationToken)
    {
        byte[] position = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(position, first.Position);
        ReadOnlyMemory<byte>[] own = [position, genesis.Bytes, first.Bytes];
        device.Delete(TemporaryName);
        using IStorageFile file = device.Create(TemporaryName);
        long length = await FrameFile.WriteAsync(file, own.ToAsyncEnumerable().Concat(frames), SyncBytes, cancellationToken);
        await file.SyncAsync();
        file.Uncache(0, length);
        await ReadAllAsync(device, file, first.Position, cancellationToken).CountAsync(cancellationToken);
    }

    /// <summary>Reads record 0, or else the first record.</summary>
    public static async ValueTask<JournalRecord> ReadRecordAsync(
        IStorageDevice device, IStorageFile file, long first, long position, CancellationToken cancellationToken) =>
        new(position, await ReadAllAsync(device, file, first, cancellationToken).ElementAtAsync(position == 0 ? 1 : 2, cancellationToken));

    public static IAsyncEnumerable<ReadOnlyMemory<byte>> ReadFramesAsync(
        IStorageDevice device, IStorageFile file, long first, CancellationToken cancellationToken) =>
        ReadAllAsync(device, file, first, cancellationToken).Skip(OwnFrames);

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAllAsync(
        IStorageDevice device, IStorageFile file, long first, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string path = Path.Combine(device.Location, file.Name);
        long count = 0;
        await foreach (ReadOnlyMemory<byte> frame in FrameFile.ReadAsync(file, path, Damaged, cancellationToken))
        {
            if (count++ == 0 && (frame.Length != sizeof(long) || BinaryPrimitives.ReadInt64LittleEndian(frame.Span) != first))
                throw Damaged("it begins at another position than its name says");
            yield return frame;
        }

        if (count < OwnFrames)
            throw Damaged("it lacks its records");

        JournalCorruptedException Damaged(string what) => new(path, first, what);
    }
}
