using System.Net;
using System.Net.Http.Headers;
using Walrus.Client.Http;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// A request body in borrowed memory. Handlers may still read a body after the answer has come, so the borrower
/// closes the content and only then gives the memory back: after <see cref="CloseAsync"/> it is no longer read.
/// </summary>
internal sealed class UploadContent : HttpContent
{
    private const int LargeBody = 64 << 10;

    private readonly ReadOnlyMemory<byte>[] _pieces;
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _gate = new();
    private Task _copy = Task.CompletedTask;

    public UploadContent(params ReadOnlyMemory<byte>[] pieces)
    {
        _pieces = pieces;
        Headers.ContentType = new MediaTypeHeaderValue(WalrusJson.BcsMediaType);
    }

    /// <summary>Stops a copy that still runs, and waits until it has let go of the memory.</summary>
    public async Task CloseAsync()
    {
        Task copy;
        lock (_gate)
        {
            _closing.Cancel();
            copy = _copy;
        }

        // Its outcome belongs to the sender of the request; here only its end matters.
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
        // Then what follows is one write, and not the rest of one: a connection within the process passes it on without a copy.
        if (_pieces is [{ Length: >= LargeBody }])
            await stream.FlushAsync(linked.Token).ConfigureAwait(false);
        foreach (ReadOnlyMemory<byte> piece in _pieces)
            await stream.WriteAsync(piece, linked.Token).ConfigureAwait(false);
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
