using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;

namespace Walrus.Hosting.Transport.Memory;

/// <summary>
/// The client's end of a connection inside a process. As with a socket, one call may read while one writes, and closing it ends both.
/// </summary>
/// <param name="answers">The pipe from the server.</param>
/// <param name="requests">The pipe to the server.</param>
/// <param name="closed">Called once, when this end is closed by either side.</param>
internal sealed class MemoryConnectionStream(PipeReader answers, LendingPipe requests, Action closed) : Stream
{
    private PipeUse _reading;
    private int _isClosed;

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanWrite => true;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>
    /// Aborts pending calls and rejects new ones. If a reason is given, the server's read fails with it. Otherwise, the server receives the
    /// remaining data and then the end of the stream.
    /// </summary>
    public void Close(Exception? reason)
    {
        if (Interlocked.Exchange(ref _isClosed, 1) != 0)
            return;
        if (_reading.Close())
            answers.Complete();
        else
            answers.CancelPendingRead();
        requests.End(reason);
        closed();
    }

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!_reading.TryBegin())
            throw Broken();
        try
        {
            ReadResult read = await answers.ReadAsync(cancellationToken).ConfigureAwait(false);
            if (read.IsCanceled)
                throw Broken();
            // A zero-length read waits for data without consuming any.
            int length = (int)Math.Min(read.Buffer.Length, buffer.Length);
            ReadOnlySequence<byte> taken = read.Buffer.Slice(0, length);
            taken.CopyTo(buffer.Span);
            answers.AdvanceTo(taken.End);
            return length;
        }
        finally
        {
            if (_reading.End())
                await answers.CompleteAsync().ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        requests.WriteAsync(buffer, cancellationToken);

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <inheritdoc/>
    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>Does nothing: writes are not buffered.</summary>
    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public override void Flush() { }

    /// <summary>Synchronous reads are not supported.</summary>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <summary>Synchronous writes are not supported.</summary>
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        Close(reason: null);
        base.Dispose(disposing);
    }

    private static IOException Broken() => new("The connection is closed.", new SocketException((int)SocketError.ConnectionReset));
}

/// <summary>
/// Tracks whether one end of a pipe is in use. The end may be closed at any time, but its memory is released only when no call is using it.
/// </summary>
internal struct PipeUse
{
    private const int Busy = 1;
    private const int Closed = 2;

    private int _state;

    /// <summary>Marks the start of a call.</summary>
    /// <exception cref="InvalidOperationException">Another call is in progress.</exception>
    /// <returns>False when the end is closed.</returns>
    public bool TryBegin() => Interlocked.CompareExchange(ref _state, Busy, 0) switch
    {
        0 => true,
        Busy => throw new InvalidOperationException("Another call is under way at this end of the connection."),
        _ => false,
    };

    /// <summary>Marks the end of a call.</summary>
    /// <returns>True if this end was closed during the call, in which case the caller must complete the pipe.</returns>
    public bool End() => (Interlocked.And(ref _state, ~Busy) & Closed) != 0;

    /// <summary>Closes the end.</summary>
    /// <returns>True if no call is in progress, so the caller must complete the pipe. Otherwise that call completes it.</returns>
    public bool Close() => Interlocked.Or(ref _state, Closed) == 0;
}
