using System.Net;
using System.Net.Http.Headers;
using Walrus.Client.Http;
using Walrus.Client.Work;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// A request body in borrowed memory. Handlers may still be reading the body after the response has arrived, so call
/// <see cref="CloseAsync"/> before releasing the memory.
/// </summary>
internal sealed class UploadContent : HttpContent
{
    private const int LargeBody = 64 << 10;

    // The sockets' buffers and a node's first bundle take this much even if its disk hangs.
    private const int BufferedBytes = 8 << 20;

    private readonly ReadOnlyMemory<byte>[] _pieces;
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _gate = new();
    private Task _copy = Task.CompletedTask;

    public UploadContent(params ReadOnlyMemory<byte>[] pieces)
    {
        _pieces = pieces;
        Headers.ContentType = new MediaTypeHeaderValue(WalrusJson.BcsMediaType);
    }

    /// <summary>Is told while the receiver is taking in a long body.</summary>
    public Progress? Progress { get; init; }

    /// <summary>Cancels any running copy, and waits until it no longer reads the memory.</summary>
    public async Task CloseAsync()
    {
        Task copy;
        lock (_gate)
        {
            _closing.Cancel();
            copy = _copy;
        }

        // The sender of the request observes any failure. Here it only matters that the copy has ended.
        await copy.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _closing.Token.ThrowIfCancellationRequested();
            return _copy = CopyAsync(stream, cancellationToken);
        }
    }

    private async Task CopyAsync(Stream stream, CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
        // Flushing first makes the body a single whole write, which an in-process connection passes on without copying.
        if (_pieces is [{ Length: >= LargeBody }])
            await stream.FlushAsync(linked.Token).ConfigureAwait(false);
        long written = 0;
        foreach (ReadOnlyMemory<byte> piece in _pieces)
        {
            await stream.WriteAsync(piece, linked.Token).ConfigureAwait(false);
            written += piece.Length;
            if (written > BufferedBytes)
                Progress?.Record();
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = _pieces.Sum(static piece => (long)piece.Length);
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _closing.Dispose();
        base.Dispose(disposing);
    }
}
