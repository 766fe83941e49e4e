using Walrus.Client.Encryption;

namespace Walrus.Cli.Network;

/// <summary>
/// Forwards writes to a destination stream, and detects whether the data starts with an encryption header. Leaves the destination open.
/// </summary>
internal sealed class CiphertextWatch(Stream destination) : Stream
{
    private readonly List<byte> _start = [];

    public Stream Destination => destination;

    public bool HasSeenCiphertext => EncryptedFormat.Magic.SequenceEqual([.. _start]);

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override void Write(byte[] buffer, int offset, int count)
    {
        Record(buffer.AsSpan(offset, count));
        destination.Write(buffer, offset, count);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Record(buffer.Span);
        return destination.WriteAsync(buffer, cancellationToken);
    }

    public override void Flush() => destination.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private void Record(ReadOnlySpan<byte> bytes) =>
        _start.AddRange(bytes[..Math.Min(bytes.Length, EncryptedFormat.Magic.Length - _start.Count)]);
}
