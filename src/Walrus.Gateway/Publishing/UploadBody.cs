using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Walrus.Client.Text;
using Walrus.Core.Parameters;
using Walrus.Gateway.Http;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Copies a request body to a spool. If the response starts before the body has been read completely, the connection is closed. Otherwise
/// the server would have to receive the rest of the body, however long, before the next request.
/// </summary>
internal sealed class UploadBody
{
    private readonly HttpContext _http;
    private bool _isRead;

    public UploadBody(HttpContext http)
    {
        _http = http;
        // The endpoint enforces its own limit and returns a more helpful error.
        ServerBodyLimit.Lift(http);
        http.Response.OnStarting(static state => ((UploadBody)state).CloseUnlessRead(), this);
    }

    /// <summary>Reads the body without enforcing a minimum data rate.</summary>
    /// <exception cref="RefusalException">The body exceeds the limit, or the client is idle for too long.</exception>
    /// <exception cref="SpoolFullException">The spool has no room for the body.</exception>
    public Task CopyToAsync(BlobSpool spool, BodyLimit limit, TimeSpan silence, TimeProvider time) =>
        CopyToAsync(spool.WriteAsync, 0, limit, silence, time);

    /// <summary>Copies the body to a callback.</summary>
    /// <param name="write">Receives the bytes.</param>
    /// <param name="length">The number of bytes that were received in earlier parts.</param>
    /// <param name="limit">The maximum size of the whole body.</param>
    /// <param name="silence">How long the client may be idle.</param>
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
                // Advance even on failure, because the server cannot continue while a read is outstanding.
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

/// <summary>The maximum body size of <c>PUT /v1/blobs</c>, and the message for a client that exceeds it (HTTP API 3).</summary>
internal sealed class BodyLimit(long bytes, RedStuffParameters parameters)
{
    /// <summary>The limit in bytes.</summary>
    public long Bytes { get; } = Math.Min(bytes, parameters.MaxBlobSize);

    /// <summary>Returns a one-line message with the limit and the smallest common shard count that could store the blob.</summary>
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
