using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Walrus.Hosting.Transport;

/// <summary>
/// Sits between TLS and the socket, and sends the TLS records of one write together. Kestrel would send each record separately, at the cost
/// of a thread switch and a system call. Kestrel flushes TLS after every write, so no data is left in the buffer.
/// </summary>
internal sealed class RecordBatcher(PipeWriter socket) : PipeWriter
{
    private const int BatchBytes = 256 << 10;

    /// <summary>The connection middleware, which comes before TLS.</summary>
    public static ConnectionDelegate Use(ConnectionDelegate next) => connection =>
    {
        connection.Transport = new Transport(connection.Transport.Input, new RecordBatcher(connection.Transport.Output));
        return next(connection);
    };

    public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
    {
        if (socket.UnflushedBytes + source.Length >= BatchBytes)
            return socket.WriteAsync(source, cancellationToken);
        socket.Write(source.Span);
        return default;
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        socket.FlushAsync(cancellationToken);

    public override Memory<byte> GetMemory(int sizeHint = 0) => socket.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => socket.GetSpan(sizeHint);

    public override void Advance(int bytes) => socket.Advance(bytes);

    public override void CancelPendingFlush() => socket.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => socket.Complete(exception);

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
