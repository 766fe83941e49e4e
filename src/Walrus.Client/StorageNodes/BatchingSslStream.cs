using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// A TLS stream that sends and receives many records per system call. A plain <see cref="SslStream"/> makes one or two calls for each 16 KB
/// record, and wakes its peer just as often. An idle connection holds no buffer.
/// </summary>
internal sealed class BatchingSslStream(Stream connection) : SslStream(new RecordBuffer(connection))
{
    private const int BatchBytes = 256 << 10;

    /// <summary>Writes the bytes and flushes them, because HTTP handlers do not flush the stream.</summary>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await base.WriteAsync(buffer, cancellationToken).ConfigureAwait(false);
        await FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>Buffers TLS records. Unlike <see cref="BufferedStream"/>, it allows a write while a read is pending.</summary>
    private sealed class RecordBuffer(Stream connection) : Stream
    {
        // The reader and the writer are never completed: that would return their buffers to the pool while a call may still use them.
        private readonly Stream _input = PipeReader.Create(connection, new(bufferSize: BatchBytes, useZeroByteReads: true)).AsStream();
        private readonly PipeWriter _output = PipeWriter.Create(connection, new(minimumBufferSize: BatchBytes));

        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            _input.ReadAsync(buffer, cancellationToken);

        public override int Read(byte[] buffer, int offset, int count) => _input.Read(buffer, offset, count);

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (_output.UnflushedBytes + buffer.Length > BatchBytes)
                await _output.FlushAsync(cancellationToken).ConfigureAwait(false);
            _output.Write(buffer.Span);
        }

        public override async Task FlushAsync(CancellationToken cancellationToken) =>
            await _output.FlushAsync(cancellationToken).ConfigureAwait(false);

        /// <summary>Writes directly to the connection, without buffering. TLS sends the alert for a failed handshake this way.</summary>
        public override void Write(byte[] buffer, int offset, int count) => connection.Write(buffer, offset, count);

        public override void Flush() => connection.Flush();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            if (disposing)
                connection.Dispose();
            base.Dispose(disposing);
        }
    }
}
