using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.S3.Model;
using Walrus.Storage;

namespace Walrus.S3.Recovery;

/// <summary>The length and checksum of a <see cref="NameLog"/> after its last complete write.</summary>
internal sealed record NameLogEnd(string Log, long Length, uint Checksum);

/// <summary>Describes where a <c>NameLog</c> starts, and how up to date it is.</summary>
/// <param name="Base">The snapshot to load before replaying the log. Null if the log starts with a full copy of the catalog.</param>
/// <param name="LastSnapshot">The number of the newest snapshot whose changes the log is known to include.</param>
internal sealed record NameLogSummary(ObjectId? Base, long LastSnapshot);

/// <summary>
/// The catalog's changes since a snapshot, encrypted. Changes are appended in batches, called steps. Each disk copies the new steps at its
/// own pace, and they are kept only until then. The format is described in <c>docs/spec/storage-format.md</c>.
/// </summary>
internal sealed class NameLog(string folder, MasterKey key, ObjectId? baseSnapshot) : IDisposable
{
    // Frames of this size stay off the large object heap.
    private const int FrameBytes = 64 << 10, MaxSealedBytes = 2 * FrameBytes;

    private int _users = 1;

    public NameLogEnd End { get; private set; } = new(RandomNumberGenerator.GetHexString(16, lowercase: true), Length: 0, Checksum: 0);

    /// <summary>The raw, encrypted bytes.</summary>
    public LogTail Tail { get; } = new(folder);

    /// <summary>
    /// Decrypts a log, and writes its catalog changes to the <c>steps</c> stream in the snapshot format. Returns a summary of the log, or
    /// null if the log is empty.
    /// </summary>
    /// <exception cref="InvalidDataException">The log is damaged, or was encrypted with another key.</exception>
    public static NameLogSummary? Unseal(Stream log, MasterKey key, Stream steps)
    {
        NameLogSummary? summary = null;
        using BinaryReader reader = new(log, Encoding.UTF8, leaveOpen: true);
        for (log.Position = 0; log.Position < log.Length;)
        {
            byte[] frame = ReadFrame(reader, key);
            ReadOnlySpan<byte> content = frame.AsSpan(sizeof(long));
            if (summary is null)
                summary = new NameLogSummary(content.IsEmpty ? null : BcsFormat.FromBytes<ObjectId>(content), LastSnapshot: 0);
            else
                steps.Write(content);
            summary = summary with { LastSnapshot = BinaryPrimitives.ReadInt64LittleEndian(frame) };
        }

        return summary;
    }

    /// <summary>Appends a step. If this fails, <c>End</c> is unchanged.</summary>
    public async Task AppendAsync(long lastSnapshot, Func<Stream, Task> writeStep)
    {
        NameLogEnd end = End;
        Tail.Truncate(end.Length);
        if (end.Length == 0)
            end = WriteFrame(end, lastSnapshot, baseSnapshot is { } head ? BcsFormat.ToBytes(head) : []);
        await using (BufferedStream step = new(new FrameStream(bytes => end = WriteFrame(end, lastSnapshot, bytes)), FrameBytes))
            await writeStep(step);
        End = end;
    }

    /// <summary>Adds a reference to the log. Its bytes stay until every reference has been disposed.</summary>
    public NameLog Share()
    {
        Interlocked.Increment(ref _users);
        return this;
    }

    public void Dispose()
    {
        if (Interlocked.Decrement(ref _users) == 0)
            Tail.Dispose();
    }

    private static string PurposeAt(long offset) => $"recovery step {offset}";

    private static byte[] ReadFrame(BinaryReader reader, MasterKey key)
    {
        long offset = reader.BaseStream.Position;
        try
        {
            return key.Open(PurposeAt(offset), reader.ReadBytes(Math.Clamp(reader.ReadInt32(), 0, MaxSealedBytes)));
        }
        catch (Exception ex) when (ex is CryptographicException or EndOfStreamException)
        {
            throw new InvalidDataException($"The copy of S3's names is damaged at byte {offset}, or needs another buckets.key.", ex);
        }
    }

    private NameLogEnd WriteFrame(NameLogEnd end, long lastSnapshot, ReadOnlySpan<byte> content)
    {
        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(number, lastSnapshot);
        byte[] box = key.Seal(PurposeAt(end.Length), [.. number, .. content]);
        byte[] prefix = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(prefix, box.Length);
        Tail.Append(prefix);
        Tail.Append(box);
        return new NameLogEnd(end.Log, end.Length + prefix.Length + box.Length, Checksum.Of(box, Checksum.Of(prefix, end.Checksum)));
    }

    /// <summary>A write-only stream that splits its input into frames and passes each frame to a callback.</summary>
    private sealed class FrameStream(Action<ReadOnlySpan<byte>> writeFrame) : Stream
    {
        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            for (int start = 0; start < buffer.Length; start += FrameBytes)
                writeFrame(buffer.Slice(start, Math.Min(FrameBytes, buffer.Length - start)));
        }

        public override void Flush() { }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
