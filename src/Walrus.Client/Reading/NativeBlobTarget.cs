using Walrus.Core.Buffers;
using Walrus.Core.Encoding;

namespace Walrus.Client.Reading;

/// <summary>A native memory buffer into which a blob is decoded.</summary>
internal sealed class NativeBlobTarget(long length) : IBlobTarget, IDisposable
{
    private readonly NativeMemoryBlock _memory = NativePool.Rent(length);

    public long Length => length;

    public void Read(long offset, Span<byte> destination) => _memory.Span(offset, destination.Length).CopyTo(destination);

    public void Write(long offset, ReadOnlySpan<byte> bytes) => bytes.CopyTo(_memory.Span(offset, bytes.Length));

    /// <summary>Returns a slice that is valid until this instance is disposed.</summary>
    public ReadOnlyMemory<byte> Slice(long offset, int count) => _memory.Slice(offset, count);

    public void Dispose() => _memory.Dispose();
}
