using System.Globalization;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Walrus.Node.Http;

namespace Walrus.Hosting.Transport.Memory;

/// <summary>
/// The server's end of an in-process connection. <see cref="Client"/> is the other end. Each direction has a pipe, and the pipe to the
/// server avoids copying. Data that was sent before a close is still delivered, but an abort takes effect immediately.
/// </summary>
internal sealed class MemoryConnection : DefaultConnectionContext, IMemoryPoolFeature, IInProcessConnection
{
    private const int MaxUnreadBytes = 1 << 20;
    private const int BlockBytes = 64 << 10;

    /// <summary>The options of the pipe to the client. Neither end ever runs on the other's thread.</summary>
    private static readonly PipeOptions Options = new(
        ConnectionMemory.OfProcess, PipeScheduler.ThreadPool, PipeScheduler.ThreadPool,
        MaxUnreadBytes, MaxUnreadBytes / 2, BlockBytes, useSynchronizationContext: false);

    private static long s_last;

    private readonly CancellationTokenSource _closed = new();
    private readonly Ends _own;

    /// <summary>Creates a connection to the listener at the given endpoint.</summary>
    public MemoryConnection(MemoryEndPoint place)
        : base(string.Create(CultureInfo.InvariantCulture, $"memory-{Interlocked.Increment(ref s_last)}"))
    {
        LendingPipe requests = new();
        Pipe answers = new(Options);
        Client = new MemoryConnectionStream(answers.Reader, requests, FireClosed);
        // Keep the original pipes, because the server may replace Transport.
        Transport = _own = new Ends(requests, answers.Writer);
        LocalEndPoint = RemoteEndPoint = place;
        ConnectionClosed = _closed.Token;
        Features.Set<IMemoryPoolFeature>(this);
        Features.Set<IInProcessConnection>(this);
    }

    /// <summary>The client's end of the connection.</summary>
    public MemoryConnectionStream Client { get; }

    /// <inheritdoc/>
    public System.Buffers.MemoryPool<byte> MemoryPool => ConnectionMemory.OfProcess;

    /// <inheritdoc/>
    public override void Abort(ConnectionAbortedException abortReason) => Client.Close(abortReason);

    /// <summary>Closes the server's end. The client reads the remaining data, and then the end of the stream.</summary>
    public override async ValueTask DisposeAsync()
    {
        await _own.Input.CompleteAsync();
        await _own.Output.CompleteAsync();
        await base.DisposeAsync();
    }

    /// <summary>Signals the close on the thread pool, so that the server's callbacks do not run on the caller's thread.</summary>
    private void FireClosed() =>
        ThreadPool.UnsafeQueueUserWorkItem(static closed => closed.Cancel(), _closed, preferLocal: false);

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
