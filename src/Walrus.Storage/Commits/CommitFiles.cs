using Walrus.Storage.Devices;

namespace Walrus.Storage.Commits;

/// <summary>
/// A log in two files that are overwritten in turn. Once they are long enough, an append changes no metadata of the file system, and costs
/// one write and one sync. A file is reused only when the owner has saved its records elsewhere, in a checkpoint.
/// </summary>
/// <remarks>
/// An instance overwrites whatever it finds, so create it only when the checkpoint has all earlier records. That also applies after a
/// failure, which leaves the instance unusable.
/// </remarks>
/// <param name="requireRoom">Throws if a file may not grow by the given number of bytes.</param>
internal sealed class CommitFiles(IStorageDevice device, Action<long> requireRoom, long maxFileBytes = CommitFiles.MaxFileBytes)
    : IDisposable
{
    // A file must take the records of the second or two until the next checkpoint.
    private const long MaxFileBytes = 32 << 20;

    private static readonly string[] Names = ["commits-0", "commits-1"];
    private static readonly byte[] Growth = new byte[256 << 10];

    private LogFile _current = new(Names[1]), _other = new(Names[0]);

    /// <summary>Reads the payloads of the records that follow a checkpoint without a gap. Writes nothing.</summary>
    /// <param name="onFailure">Receives an error if a file cannot be read, or has records behind a gap. Those are left out.</param>
    public static async Task<List<byte[]>> ReadAsync(
        IStorageDevice device, CommitStamp checkpoint, Action<IOException> onFailure, CancellationToken cancellationToken)
    {
        Dictionary<long, byte[]> found = [];
        foreach (string name in Names.Intersect(device.List()))
        {
            try
            {
                using IStorageFile file = device.Open(name, FileAccess.Read);
                await ReadFileAsync(file, checkpoint, found, cancellationToken);
            }
            catch (IOException exception)
            {
                onFailure(exception);
            }
        }

        List<byte[]> payloads = [];
        while (found.TryGetValue(checkpoint.Sequence + payloads.Count + 1, out byte[]? next))
            payloads.Add(next);
        if (found.Count > payloads.Count)
            onFailure(new IOException("A record is damaged or was not written completely, so the changes after it cannot be used."));
        return payloads;
    }

    /// <summary>Appends records and makes them durable. This blocks the calling thread.</summary>
    /// <param name="checkpoint">The sequence number up to which records are no longer needed.</param>
    /// <returns>False if there is no room before the next checkpoint, in which case nothing was written.</returns>
    public async ValueTask<bool> TryAppendAsync(IReadOnlyList<CommitRecord> records, long checkpoint)
    {
        long bytes = records.Sum(static record => record.Length);
        if (_current.End + bytes > _current.Length && _other.LastSequence <= checkpoint)
        {
            (_current, _other) = (_other, _current);
            _current.End = 0;
        }

        if (_current.End + bytes > maxFileBytes)
            return false;

        IStorageFile file = _current.File ??= Open(_current);
        List<ReadOnlyMemory<byte>> buffers = [.. records.SelectMany(static record => record.Buffers)];
        if (_current.End + bytes > _current.Length)
            buffers.Add(Grow(_current.End + bytes));
        await file.WriteDurablyAsync(_current.End, buffers);
        (_current.End, _current.LastSequence) = (_current.End + bytes, records[^1].Sequence);
        return true;
    }

    public void Dispose()
    {
        _current.File?.Dispose();
        _other.File?.Dispose();
    }

    /// <summary>Behind its newest record, a file has zeros, or the remains of records that are older than the checkpoint.</summary>
    private static async Task ReadFileAsync(
        IStorageFile file, CommitStamp checkpoint, Dictionary<long, byte[]> found, CancellationToken cancellationToken)
    {
        byte[] header = new byte[CommitRecord.HeaderBytes];
        for (long offset = 0, end = file.Length; offset < end;)
        {
            int count = await file.ReadAsync(offset, header, cancellationToken);
            if (CommitRecord.ReadHeader(header.AsSpan(0, count)) is not var (stamp, length, checksum)
                || stamp.Generation != checkpoint.Generation || length < 0 || length > MaxFileBytes)
            {
                // If this header is damaged, a later page has the next one.
                offset += CommitRecord.PageBytes;
                continue;
            }

            if (stamp.Sequence > checkpoint.Sequence)
            {
                byte[] payload = new byte[length];
                if (await file.ReadAsync(offset + header.Length, payload, cancellationToken) == length && Checksum.Of(payload) == checksum)
                    found[stamp.Sequence] = payload;
            }

            offset += CommitRecord.LengthFor(length);
        }
    }

    private IStorageFile Open(LogFile log)
    {
        IStorageFile file = device.List().Contains(log.Name) ? device.Open(log.Name, FileAccess.ReadWrite) : device.Create(log.Name);
        (log.File, log.Length) = (file, file.Length);

        // A file that exists may have been created just before a failure, so its name may not be durable either.
        device.SyncNames();
        return file;
    }

    /// <summary>Returns the zeros to write behind the given end, so that the next appends do not have to extend the file.</summary>
    private ReadOnlyMemory<byte> Grow(long end)
    {
        long length = Math.Min(end + Growth.Length, maxFileBytes);
        requireRoom(length - _current.Length);
        _current.Length = length;
        return Growth.AsMemory(0, (int)(length - end));
    }

    private sealed class LogFile(string name)
    {
        public string Name => name;

        public IStorageFile? File { get; set; }

        public long Length { get; set; }

        /// <summary>The offset for the next record.</summary>
        public long End { get; set; }

        public long LastSequence { get; set; }
    }
}
