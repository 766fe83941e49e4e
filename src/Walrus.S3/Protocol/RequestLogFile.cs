using System.Buffers;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Walrus.S3.Protocol;

/// <summary>
/// The file of <c>--s3-request-log</c>, which has only whole lines. Lines wait in memory while it cannot be written. Where they did not fit
/// there either, the file gets a line that counts them.
/// </summary>
internal sealed class RequestLogFile(string path, TimeProvider time)
{
    private const int BatchBytes = 64 << 10;

    // Requests take only the first lock, so that a slow disk cannot delay them.
    private readonly Lock _queueLock = new(), _fileLock = new();
    private readonly Queue<byte[]> _waiting = [];
    private long _waitingBytes, _missing, _unreported;
    private DateTimeOffset _missingSince;
    private ReadOnlyMemory<byte> _batch;
    private bool _mayBeTorn = true;

    public int MaxWaitingBytes { get; init; } = 32 << 20;

    public Func<string, FileStreamOptions, FileStream> Open { get; init; } = static (file, options) => new FileStream(file, options);

    /// <param name="line">A JSON object and a line feed.</param>
    public void Add(byte[] line)
    {
        lock (_queueLock)
        {
            if (_waitingBytes + line.Length > MaxWaitingBytes)
            {
                CountMissing();
                return;
            }

            EndGap();
            Enqueue(line);
        }
    }

    /// <summary>Appends the waiting lines. The file is opened each time, so it can be rotated without a signal.</summary>
    /// <returns>The number of lines that were lost since the last call that succeeded.</returns>
    /// <exception cref="IOException">The file cannot be written. The next call continues with the first line that it lacks.</exception>
    public long Append()
    {
        lock (_fileLock)
        {
            // An idle server leaves the disk alone. A missing file is created at once, so that a wrong path shows.
            if (_mayBeTorn || HasUnwritten() || !File.Exists(path))
                WriteWaiting();
            lock (_queueLock)
            {
                (long lost, _unreported) = (_unreported, 0);
                return lost;
            }
        }
    }

    /// <summary>Counts the requests whose lines wait, and the lost ones that <see cref="Append"/> has not reported yet.</summary>
    public long CountUnwritten()
    {
        lock (_fileLock)
        {
            lock (_queueLock)
                return _unreported + CountRequests(_batch.Span) + _waiting.Sum(static lines => CountRequests(lines));
        }
    }

    private static int CountRequests(ReadOnlySpan<byte> lines) => lines.Count((byte)'\n') - lines.Count("{\"missing\":"u8);

    private static byte[] DescribeGap(DateTimeOffset since, long lines) =>
        Encoding.UTF8.GetBytes($$"""{"missing":{{lines}},"time":"{{since:O}}"}""" + "\n");

    private bool HasUnwritten()
    {
        lock (_queueLock)
            return !_batch.IsEmpty || _waiting.Count > 0 || _missing > 0;
    }

    private void WriteWaiting()
    {
        FileStreamOptions options = new()
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using FileStream file = Open(path, options);
        if (_mayBeTorn && file is { CanSeek: true, Length: > 0 })
            RemoveTornLine(file);
        _mayBeTorn = false;

        WriteBatch(file);

        // Lines that arrive later wait for the next call, so that this one ends.
        for (int left = EndGapAndCount(); left > 0;)
        {
            left -= TakeBatch(left);
            WriteBatch(file);
        }
    }

    private int EndGapAndCount()
    {
        lock (_queueLock)
        {
            EndGap();
            return _waiting.Count;
        }
    }

    private int TakeBatch(int maxLines)
    {
        ArrayBufferWriter<byte> batch = new();
        int lines = 0;
        lock (_queueLock)
        {
            for (; lines < maxLines && batch.WrittenCount < BatchBytes; lines++)
                batch.Write(_waiting.Dequeue());
            _waitingBytes -= batch.WrittenCount;
        }

        _batch = batch.WrittenMemory;
        return lines;
    }

    private void WriteBatch(FileStream file)
    {
        long start = file.CanSeek ? file.Seek(0, SeekOrigin.End) : 0;
        try
        {
            file.Write(_batch.Span);
            _batch = default;
        }
        catch when (file.CanSeek)
        {
            KeepWholeLines(file, start);
            throw;
        }
    }

    /// <summary>A full disk takes a part of a write. The lines that it took whole stay in the file, and the others in the batch.</summary>
    private void KeepWholeLines(FileStream file, long start)
    {
        _mayBeTorn = true;
        int written = (int)Math.Clamp(file.Length - start, 0, _batch.Length);
        int whole = _batch.Span[..written].LastIndexOf((byte)'\n') + 1;
        _batch = _batch[whole..];
        if (whole < written)
            file.SetLength(start + whole);
        _mayBeTorn = false;
    }

    /// <summary>Removes an unfinished last line, such as a power failure leaves.</summary>
    private void RemoveTornLine(FileStream file)
    {
        if (FindTornLine() is not (long start, byte first))
            return;

        // Our lines begin with a brace, and unwritten blocks read as zeros. Any other text is somebody else's, so it is only ended.
        if (first is not ((byte)'{' or 0))
        {
            file.Seek(0, SeekOrigin.End);
            file.WriteByte((byte)'\n');
            return;
        }

        file.SetLength(start);

        // A line that this run has torn is still in the batch.
        if (!_batch.IsEmpty)
            return;
        _batch = DescribeGap(time.GetUtcNow(), 1);
        lock (_queueLock)
            _unreported++;
    }

    private (long Start, byte First)? FindTornLine()
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            byte[] bytes = new byte[BatchBytes];
            long start = RandomAccess.GetLength(file);
            for (int lineFeed = -1; lineFeed < 0 && start > 0; start += lineFeed + 1)
            {
                int length = (int)Math.Min(start, bytes.Length);
                start -= length;
                int read = RandomAccess.Read(file, bytes.AsSpan(0, length), start);
                lineFeed = bytes.AsSpan(0, read).LastIndexOf((byte)'\n');
            }

            return RandomAccess.Read(file, bytes.AsSpan(0, 1), start) == 0 ? null : (start, bytes[0]);
        }
        catch (UnauthorizedAccessException)
        {
            // An operator may let the server write the log, but not read it.
            return null;
        }
    }

    private void CountMissing()
    {
        if (_missing++ == 0)
            _missingSince = time.GetUtcNow();
        _unreported++;
    }

    private void EndGap()
    {
        if (_missing > 0)
            Enqueue(DescribeGap(_missingSince, _missing));
        _missing = 0;
    }

    private void Enqueue(byte[] line)
    {
        _waiting.Enqueue(line);
        _waitingBytes += line.Length;
    }
}
