using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Cli.Slivers;

/// <summary>
/// Writes the file of one sliver. Long symbols arrive as short consecutive pieces, which are buffered into runs. There are several runs,
/// because multiple threads work on neighboring ranges at the same time.
/// </summary>
/// <param name="handle">The file's handle, which this object closes.</param>
/// <param name="start">The offset of the sliver's data in the file.</param>
internal sealed class SliverFile(SafeFileHandle handle, int start) : IDisposable
{
    /// <summary>The size of a write buffer in bytes. Larger pieces are written directly.</summary>
    public const int RunSize = 16 * 1024;

    private const int MaxRuns = 4;

    private readonly List<Run> _runs = new(1);

    /// <summary>Writes data at the given offset in the sliver.</summary>
    public void Write(int offset, ReadOnlySpan<byte> bytes)
    {
        lock (_runs)
        {
            if (bytes.Length >= RunSize)
            {
                RandomAccess.Write(handle, bytes, start + offset);
                return;
            }

            Run run = FindRunThatEndsAt(offset) ?? StartRun(offset);
            if (run.Length + bytes.Length > RunSize)
                Flush(run);
            bytes.CopyTo(run.Bytes.AsSpan(run.Length));
            run.Length += bytes.Length;
        }
    }

    /// <summary>Flushes the buffered data, which completes the file.</summary>
    public void Complete()
    {
        foreach (Run run in _runs)
            Flush(run);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (Run run in _runs)
            ArrayPool<byte>.Shared.Return(run.Bytes);
        _runs.Clear();
        handle.Dispose();
    }

    private Run? FindRunThatEndsAt(int offset)
    {
        foreach (Run run in _runs)
        {
            if (run.Offset + run.Length == offset)
                return run;
        }

        return null;
    }

    private Run StartRun(int offset)
    {
        if (_runs.Count < MaxRuns)
        {
            _runs.Add(new Run(ArrayPool<byte>.Shared.Rent(RunSize)) { Offset = offset });
            return _runs[^1];
        }

        Run longest = _runs.MaxBy(run => run.Length)!;
        Flush(longest);
        longest.Offset = offset;
        return longest;
    }

    private void Flush(Run run)
    {
        RandomAccess.Write(handle, run.Bytes.AsSpan(0, run.Length), start + run.Offset);
        run.Offset += run.Length;
        run.Length = 0;
    }

    /// <summary>A run of consecutive bytes that have not been written yet.</summary>
    private sealed class Run(byte[] bytes)
    {
        public byte[] Bytes => bytes;

        public int Offset { get; set; }

        public int Length { get; set; }
    }
}
