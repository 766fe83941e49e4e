using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Walrus.Client.Text;
using Walrus.Core.Parameters;
using Walrus.Gateway.Http;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// The body of a request on its way into a spool. An answer that is given before all of it was read ends the connection: the rest of
/// the body would otherwise have to be received, however long it is, before the next request.
/// </summary>
internal sealed class UploadBody
{
    private readonly HttpContext _http;
    private bool _isRead;

    public UploadBody(HttpContext http)
    {
        _http = http;
        // The endpoint has a limit of its own, whose answer explains it.
        ServerBodyLimit.Lift(http);
        http.Response.OnStarting(static state => ((UploadBody)state).CloseUnlessRead(), this);
    }

    /// <summary>Reads the body, however slowly it comes.</summary>
    /// <exception cref="RefusalException">It exceeds the limit, or pauses for too long.</exception>
    /// <exception cref="SpoolFullException">There is no room for it.</exception>
    public Task CopyToAsync(BlobSpool spool, BodyLimit limit, TimeSpan silence, TimeProvider time) =>
        CopyToAsync(spool.WriteAsync, 0, limit, silence, time);

    /// <summary>As the other overload, into anything that takes bytes.</summary>
    /// <param name="write">Takes them.</param>
    /// <param name="length">Bytes of the body that came before.</param>
    /// <param name="limit">Most bytes of the whole body.</param>
    /// <param name="silence">How long it may pause.</param>
    /// <param name="time">The clock.</param>
    public async Task CopyToAsync(
        Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> write, long length, BodyLimit limit, TimeSpan silence, TimeProvider time)
    {
        PipeReader reader = _http.Request.BodyReader;
        using CancellationTokenSource pause = new(silence, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(pause.Token, _http.RequestAborted);
        while (!_isRead)
        {
            pause.CancelAfter(silence);
            ReadResult read = await ReadAsync(reader, pause, silence, stop.Token);
            try
            {
                length += read.Buffer.Length;
                if (length > limit.Bytes)
                    throw new RefusalException(StatusCodes.Status413PayloadTooLarge, limit.Explain(null));
                foreach (ReadOnlyMemory<byte> segment in read.Buffer)
                    await write(segment, _http.RequestAborted);
            }
            finally
            {
                // Also before a refusal: the server cannot continue with a reader that is in use.
                reader.AdvanceTo(read.Buffer.End);
            }

            _isRead = read.IsCompleted;
        }
    }

    private async ValueTask<ReadResult> ReadAsync(
        PipeReader reader, CancellationTokenSource pause, TimeSpan silence, CancellationToken stop)
    {
        try
        {
            return await reader.ReadAsync(stop);
        }
        catch (OperationCanceledException) when (pause.IsCancellationRequested && !_http.RequestAborted.IsCancellationRequested)
        {
            throw new RefusalException(
                StatusCodes.Status408RequestTimeout, $"no data was received for {silence.TotalSeconds:0} seconds");
        }
    }

    private Task CloseUnlessRead()
    {
        if (!_isRead && _http.Features.Get<IHttpRequestBodyDetectionFeature>() is not { CanHaveBody: false })
            _http.Response.Headers.Connection = "close";
        return Task.CompletedTask;
    }
}

/// <summary>Largest body of <c>PUT /v1/blobs</c>, and the message for a client that exceeds it (HTTP API 3).</summary>
internal sealed class BodyLimit(long bytes, RedStuffParameters parameters)
{
    /// <summary>The limit in bytes.</summary>
    public long Bytes { get; } = Math.Min(bytes, parameters.MaxBlobSize);

    /// <summary>One line that names the limit and the smallest usual network that would take the blob.</summary>
    public string Explain(long? size)
    {
        string limit = Bytes < parameters.MaxBlobSize
            ? $"the body exceeds the limit of {Bytes} bytes, set by --max-body-size"
            : $"the body exceeds the limit of {Bytes} bytes of this network of {parameters.Shards} shards";
        if (size is not { } needed || needed <= parameters.MaxBlobSize)
            return limit;
        return ShardAdvice.ForBlob(needed) is { } larger
            ? $"{limit}; {larger.Shards} shards would hold {needed} bytes"
            : $"{limit}; no number of shards up to 1000 holds {needed} bytes in one blob";
    }
}
