using System.Net;
using System.Net.Http.Headers;
using Walrus.Client.Buffers;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Reads;

namespace Walrus.Client.Payments;

/// <summary>Reads blobs from a gateway, with optional vouchers. Reads wait until a running storage challenge ends.</summary>
internal sealed class GatewayBlobs(HttpClient http, ConsistencyCheck check)
{
    private const int CopyBytes = 128 * 1024;

    /// <summary>Receives the number of bytes copied after each write.</summary>
    public Action<int>? Copied { get; init; }

    /// <summary>Gets a blob's unencoded size in bytes.</summary>
    /// <exception cref="BlobRefusedException">The gateway does not have the blob, or rejected the request.</exception>
    /// <exception cref="GatewayUnreachableException">The gateway cannot be reached.</exception>
    public async Task<long> GetSizeAsync(BlobId blob, CancellationToken cancellationToken)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            using HttpRequestMessage request = new(HttpMethod.Head, PathOf(blob));
            using HttpResponseMessage head = await SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (head.IsSuccessStatusCode)
                return LengthOf(head);

            // A HEAD response has no body, so send a GET request to learn the reason for the error.
            using Reply full = await GetAsync(blob, part: null, voucher: null, cancellationToken).ConfigureAwait(false);
            if (full.Response.IsSuccessStatusCode)
                return LengthOf(full.Response);
            // If the GET response only demands payment, the error that failed the HEAD request is gone, so retry HEAD once.
            if (!isFirst || full.Error is not { Status: ErrorStatus.PaymentRequired })
                throw Refusal(blob, full.Response, full.Error);
        }
    }

    /// <summary>
    /// Copies a range of a blob to a stream. Returns null on success, or the error if the gateway rejects the voucher, in which case
    /// nothing is copied.
    /// </summary>
    /// <exception cref="ReadPaymentException">The gateway returned another error, or sent the wrong bytes.</exception>
    public async Task<ErrorEnvelope?> CopyAsync(
        BlobId blob, ByteRange? part, long length, SignedVoucher? voucher, Stream destination, CancellationToken cancellationToken)
    {
        ByteRange rest = part ?? new ByteRange(0, length);
        for (ReadPaymentException? interruption = null; ; part = rest)
        {
            using Reply reply = await GetAsync(blob, part, voucher, cancellationToken).ConfigureAwait(false);
            // Resume only if a storage challenge caused the interruption. A gateway also disconnects when a blob fails its consistency
            // check.
            if (interruption is not null && !reply.WasHeld)
                throw interruption;
            HttpResponseMessage response = reply.Response;
            if (!response.IsSuccessStatusCode)
                return reply.Error is { Status: ErrorStatus.PaymentRequired } ? reply.Error : throw Refusal(blob, response, reply.Error);
            if (response.StatusCode != (part is null ? HttpStatusCode.OK : HttpStatusCode.PartialContent)
                || response.Content.Headers.ContentLength != rest.Length)
                throw new ReadPaymentException("The gateway did not send the requested range.");

            try
            {
                await CopyAsync(response.Content, rest.Length, destination, Advance, cancellationToken).ConfigureAwait(false);
                return null;
            }
            catch (ReadPaymentException ex) when (voucher is null)
            {
                interruption = ex;
            }
        }

        void Advance(int bytes)
        {
            rest = new ByteRange(rest.Offset + bytes, rest.Length - bytes);
            Copied?.Invoke(bytes);
        }
    }

    private async Task<Reply> GetAsync(BlobId blob, ByteRange? part, SignedVoucher? voucher, CancellationToken cancellationToken)
    {
        HeldRead held = new(TimeProvider.System);
        while (true)
        {
            using HttpRequestMessage request = new(HttpMethod.Get, PathOf(blob));
            if (part is { } range)
                request.Headers.Range = new RangeHeaderValue(range.Offset, range.End - 1);
            if (voucher is not null)
                request.Headers.Add(VoucherHeader.Name, VoucherHeader.Format(voucher));
            HttpResponseMessage response = await SendAsync(request, cancellationToken).ConfigureAwait(false);
            if (response.IsSuccessStatusCode)
                return new Reply(response, Error: null, held.HasWaited);

            using HttpContent body = response.Content;
            ErrorEnvelope? error = await EnvelopeAsync(response, cancellationToken).ConfigureAwait(false);
            TimeSpan? retryAfter = response.Headers.RetryAfter?.Delta;
            if (error?.Reason != HeldRead.Reason || !await held.TryWaitAsync(retryAfter, cancellationToken).ConfigureAwait(false))
                return new Reply(response, error, held.HasWaited);
        }
    }

    private Uri PathOf(BlobId blob) => new($"/v1/blobs/{blob}{Query}", UriKind.Relative);

    private string Query => check switch
    {
        ConsistencyCheck.Strict => "?strict_consistency_check=true",
        ConsistencyCheck.Skip => "?skip_consistency_check=true",
        _ => "",
    };

    private static long LengthOf(HttpResponseMessage answer) =>
        answer.Content.Headers.ContentLength ?? throw new ReadPaymentException("The gateway does not say how long the blob is.");

    private async Task<ErrorEnvelope?> EnvelopeAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        try
        {
            using PooledBytes? body = await BoundedBody.ReadAsync(
                answer.Content, StorageNodeLimits.OtherBody, http.Timeout, cancellationToken).ConfigureAwait(false);
            return body is not null && ErrorEnvelope.TryParse(body.Memory, (int)answer.StatusCode, out ErrorEnvelope? envelope)
                ? envelope
                : null;
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            throw new GatewayUnreachableException(http.BaseAddress, ex);
        }
    }

    private BlobRefusedException Refusal(BlobId blob, HttpResponseMessage answer, ErrorEnvelope? envelope)
    {
        if (envelope is not null)
            return new(blob, $"{envelope.Message} ({envelope.Reason})") { Code = envelope.Reason };
        string status = $"HTTP status {(int)answer.StatusCode}";
        bool isOther = LedgerClient.FindSignOfOtherServer(answer) is not null;
        return new(blob, isOther ? $"{status}; {http.BaseAddress} is not a Walrus gateway" : status);
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception ex) when (ConnectionFailure.IsBrokenOrTimedOut(ex, cancellationToken))
        {
            throw new GatewayUnreachableException(http.BaseAddress, ex);
        }
    }

    private static async Task CopyAsync(
        HttpContent content, long length, Stream destination, Action<int> copied, CancellationToken cancellationToken)
    {
        Stream body = await content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        await using (body.ConfigureAwait(false))
        {
            byte[] buffer = new byte[CopyBytes];
            for (long left = length; left > 0;)
            {
                int read = await ReceiveAsync(body, buffer, left, cancellationToken).ConfigureAwait(false);
                await destination.WriteAsync(buffer.AsMemory(0, read), cancellationToken).ConfigureAwait(false);
                left -= read;
                copied(read);
            }
        }
    }

    /// <summary>
    /// Reads the next bytes of a response, and translates connection failures. Writes are handled separately, because a full disk also
    /// throws <see cref="IOException"/>.
    /// </summary>
    private static async ValueTask<int> ReceiveAsync(Stream body, byte[] buffer, long left, CancellationToken cancellationToken)
    {
        try
        {
            return await body.ReadAtLeastAsync(
                buffer.AsMemory(0, (int)Math.Min(buffer.Length, left)), 1, throwOnEndOfStream: true,
                cancellationToken).ConfigureAwait(false);
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            throw new ReadPaymentException($"The gateway disconnected {left} bytes before the end.", ex);
        }
    }

    private sealed record Reply(HttpResponseMessage Response, ErrorEnvelope? Error, bool WasHeld) : IDisposable
    {
        public void Dispose() => Response.Dispose();
    }
}
