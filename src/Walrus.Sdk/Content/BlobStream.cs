using System.IO.Pipelines;
using System.Net.Http.Headers;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;

namespace Walrus.Sdk;

/// <summary>
/// A seekable stream over stored content. It reads from one download, and starts another after a seek or a broken connection.
/// </summary>
internal sealed class BlobStream : SeekableReadStream
{
    private readonly GatewayConnection _gateway;
    private readonly Func<long, CancellationToken, Task<Download>> _start;
    private Download? _download;
    private long _downloadPosition;

    private BlobStream(GatewayConnection gateway, Func<long, CancellationToken, Task<Download>> start, Download first)
        : base(first.TotalLength) =>
        (_gateway, _start, _download) = (gateway, start, first);

    public static async Task<Stream> OpenAsync(
        GatewayConnection gateway, Func<long, CancellationToken, Task<Download>> start, long position, CancellationToken cancellationToken)
    {
        Download first = await gateway.RequestAsync(limit => start(position, limit), cancellationToken).ConfigureAwait(false);
        return new BlobStream(gateway, start, first) { Position = position, _downloadPosition = position };
    }

    protected override async ValueTask<int> ReadAtPositionAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int count = await _gateway.RequestAsync(limit => ReadOnceAsync(buffer, limit), cancellationToken).ConfigureAwait(false);
        _gateway.Options.Progress?.Report(new TransferProgress(IsUpload: false, Position + count, Length));
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        EndDownload();
        base.Dispose(disposing);
    }

    private async Task<int> ReadOnceAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (_downloadPosition != Position)
            EndDownload();
        // The position stays invalid if the read fails, so that the next read starts a new download.
        _downloadPosition = -1;
        try
        {
            _download ??= await _start(Position, cancellationToken).ConfigureAwait(false);
            int count = await _download.Body.ReadAtLeastAsync(buffer, 1, throwOnEndOfStream: true, cancellationToken).ConfigureAwait(false);
            _downloadPosition = Position + count;
            return count;
        }
        catch (IOException exception)
        {
            throw new WalrusException(
                WalrusError.Unavailable, $"The read failed at byte {Position} of {Length}: {exception.Message}", exception);
        }
    }

    private void EndDownload()
    {
        _download?.Dispose();
        _download = null;
    }
}

/// <summary>A sequential download from an offset to the end of the content. It advances only as fast as it is read.</summary>
internal sealed class Download(Stream body, long totalLength, Action stop) : IDisposable
{
    public Stream Body => body;

    public long TotalLength => totalLength;

    public static async Task<Download> RequestAsync(
        GatewayConnection gateway, string path, long offset, long? end, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request =
            new(HttpMethod.Get, path) { Headers = { Range = offset == 0 && end is null ? null : new RangeHeaderValue(offset, end - 1) } };
        HttpResponseMessage answer = await gateway.SendAsync(request, cancellationToken).ConfigureAwait(false);
        if (answer.Content.Headers is { ContentLength: { } length } headers && (headers.ContentRange?.From ?? 0) == offset)
            return new Download(
                await answer.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false), offset + length, answer.Dispose);
        answer.Dispose();
        throw new WalrusException(
            WalrusError.VerificationFailed, $"The gateway's response has no length, or does not start at byte {offset}.");
    }

    public static Download Produce(BlobRead read) => Produce(read.Metadata.UnencodedLength, async (destination, stop) =>
    {
        await using (read.ConfigureAwait(false))
            await read.CopyToAsync(destination, stop).ConfigureAwait(false);
    });

    public static Download Produce(QuiltFileRead read, long offset) => Produce(read.Length, async (destination, stop) =>
    {
        using (read)
        {
            if (offset > 0)
                await read.SelectAsync(new ByteRange(offset, read.Length - offset), stop).ConfigureAwait(false);
            await read.CopyToAsync(destination, stop).ConfigureAwait(false);
        }
    });

    public void Dispose()
    {
        stop();
        body.Dispose();
    }

    private static Download Produce(long totalLength, Func<Stream, CancellationToken, Task> copy)
    {
        Pipe pipe = new(new PipeOptions(minimumSegmentSize: 64 << 10, useSynchronizationContext: false));
        CancellationTokenSource stop = new();
        // If the copy fails, the reader receives the exception through the pipe.
        _ = copy(pipe.Writer.AsStream(), stop.Token)
            .ContinueWith(done => pipe.Writer.Complete(done.Exception?.InnerException), TaskScheduler.Default);
        return new Download(pipe.Reader.AsStream(), totalLength, stop.Cancel);
    }
}
