using System.Globalization;
using System.Net;
using System.Text;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Payments;
using Walrus.Client.StorageNodes;
using Walrus.Core.Encoding;

namespace Walrus.Client.Storing;

/// <summary>Sends HTTP requests whose body is a blob.</summary>
internal static class BlobRequest
{
    /// <summary>Sends a store request and reads the response.</summary>
    /// <exception cref="StoreRefusedException">The response is too long, or <paramref name="read"/> rejects it.</exception>
    /// <exception cref="StoreInterruptedException">The connection broke midway, so the blob may or may not be stored.</exception>
    /// <exception cref="GatewayUnreachableException">The server cannot be reached.</exception>
    /// <exception cref="IOException">The blob cannot be read.</exception>
    public static async Task<T> SendAsync<T>(
        HttpClient http, HttpRequestMessage request, Func<HttpResponseMessage, ReadOnlyMemory<byte>, T> read,
        CancellationToken cancellationToken)
    {
        BlobContent? content = request.Content as BlobContent;
        try
        {
            using HttpResponseMessage answer =
                await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
            using PooledBytes body = await BoundedBody.ReadAsync(
                answer.Content, StorageNodeLimits.OtherBody, cancellationToken).ConfigureAwait(false)
                ?? throw new StoreRefusedException(answer.StatusCode, null, null, "The gateway's response is too long.");
            return read(answer, body.Memory);
        }
        catch (Exception) when (content?.Unreadable is { } unreadable)
        {
            throw new IOException(unreadable.Message, unreadable);
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            throw content is { HasStarted: true }
                ? new StoreInterruptedException(http.BaseAddress, ex)
                : new GatewayUnreachableException(http.BaseAddress, ex);
        }
    }

    /// <summary>Creates the exception for an error response, whose body is an envelope or plain text (HTTP API 2).</summary>
    public static StoreRefusedException Refusal(HttpStatusCode code, ReadOnlyMemory<byte> body)
    {
        if (ErrorEnvelope.TryParse(body, (int)code, out ErrorEnvelope? envelope))
            return new StoreRefusedException(code, envelope.Reason, envelope.Status, envelope.Message);
        string text = Encoding.UTF8.GetString(body.Span).Trim();
        return new StoreRefusedException(
            code, null, null, text.Length > 0 ? text : string.Create(CultureInfo.InvariantCulture, $"The gateway returned {(int)code}."));
    }
}

/// <summary>The bytes of a blob as the body of a request.</summary>
/// <param name="progress">Receives the offset that has been reached.</param>
/// <param name="start">The offset of the first byte to send.</param>
internal sealed class BlobContent(IBlobSource blob, IProgress<long>? progress, long start = 0) : HttpContent
{
    private const int PieceBytes = 1 << 18;

    /// <summary>Whether sending has started, in which case the server may have received data.</summary>
    public bool HasStarted { get; private set; }

    /// <summary>The error from reading the blob, if any. It is saved here because HttpClient's own exception hides it.</summary>
    public IOException? Unreadable { get; private set; }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        HasStarted = true;
        byte[] piece = new byte[(int)Math.Min(PieceBytes, blob.Length - start)];
        for (long offset = start; offset < blob.Length; offset += piece.Length)
        {
            Memory<byte> part = piece.AsMemory(0, (int)Math.Min(piece.Length, blob.Length - offset));
            Read(offset, part.Span);
            await stream.WriteAsync(part, cancellationToken).ConfigureAwait(false);
            progress?.Report(offset + part.Length);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = blob.Length - start;
        return true;
    }

    private void Read(long offset, Span<byte> part)
    {
        try
        {
            blob.Read(offset, part);
        }
        catch (IOException exception)
        {
            Unreadable = exception;
            throw;
        }
    }
}
