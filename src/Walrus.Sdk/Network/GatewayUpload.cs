using System.Globalization;
using System.Net;
using Walrus.Client.Storing;
using Walrus.Core.Encoding;

namespace Walrus.Sdk;

/// <summary>
/// One store through a gateway, over all its attempts. <see cref="PublisherClient"/> writes the request and reads the answer. This handler
/// delivers it under one idempotency key, and a large blob as a resumable upload, so that a retry sends only the missing bytes.
/// </summary>
internal sealed class GatewayUpload(GatewayConnection gateway, IBlobSource source, string? key) : HttpMessageHandler, IProgress<long>
{
    private const long MinResumableBytes = 8 << 20;

    private Uri? _location;
    private int _uncertainAttempts;

    public async Task<StoreReceipt> RunAsync(StoreOrder order, CancellationToken cancellationToken)
    {
        using HttpClient http = new(this, disposeHandler: false) { BaseAddress = gateway.Http.BaseAddress, Timeout = Timeout.InfiniteTimeSpan };
        try
        {
            return await gateway.RetryAsync(
                () => new PublisherClient(http) { Token = gateway.Options.UploadTokens?.Invoke() }.StoreAsync(source, order, this, cancellationToken),
                cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException failure)
        {
            failure.MayHavePaid = _uncertainAttempts > 0;
            throw;
        }
    }

    public void Report(long value) => gateway.Options.Progress?.Report(new TransferProgress(IsUpload: true, value, source.Length));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // An HttpClient refuses a request that has passed through another one.
        using HttpRequestMessage store = new(request.Method, request.RequestUri);
        foreach ((string name, IEnumerable<string> values) in request.Headers)
            store.Headers.TryAddWithoutValidation(name, values);
        if (key is not null)
            store.Headers.Add("Idempotency-Key", key);
        if (source.Length >= MinResumableBytes && gateway.Options.MaxAttempts > 1)
            return await ResumeAsync(store, cancellationToken).ConfigureAwait(false);
        store.Content = request.Content;
        return await SendBodyAsync(store, cancellationToken).ConfigureAwait(false);
    }

    private async Task<HttpResponseMessage> ResumeAsync(HttpRequestMessage store, CancellationToken cancellationToken)
    {
        long? offset = _location is null ? null : await FindOffsetAsync(cancellationToken).ConfigureAwait(false);
        if (offset is null)
        {
            store.Headers.ExpectContinue = null;
            store.Headers.Add("Upload-Complete", "?0");
            store.Headers.Add("Upload-Length", source.Length.ToString(CultureInfo.InvariantCulture));
            using HttpResponseMessage created = await gateway.SendAsync(store, cancellationToken).ConfigureAwait(false);
            _location = Uri.TryCreate(store.RequestUri, created.Headers.Location, out Uri? location) && location.Authority == store.RequestUri!.Authority
                ? location
                : throw new WalrusException(WalrusError.Refused, "The gateway did not name a location of its own for a resumable upload.");
        }

        using HttpRequestMessage rest = new(HttpMethod.Patch, _location) { Content = new Remainder(source, offset ?? 0, this) };
        rest.Content.Headers.ContentType = new("application/partial-upload");
        rest.Headers.Add("Upload-Offset", (offset ?? 0).ToString(CultureInfo.InvariantCulture));
        rest.Headers.Add("Upload-Complete", "?1");
        return await SendBodyAsync(rest, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The number of bytes that the gateway has; null when it has lost the upload.</summary>
    private async Task<long?> FindOffsetAsync(CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Head, _location);
        using HttpResponseMessage answer = await gateway.Http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return answer.IsSuccessStatusCode && answer.Headers.TryGetValues("Upload-Offset", out IEnumerable<string>? values)
            && long.TryParse(values.First(), NumberStyles.None, CultureInfo.InvariantCulture, out long offset) && offset <= source.Length ? offset : null;
    }

    private async Task<HttpResponseMessage> SendBodyAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        _uncertainAttempts++;
        HttpResponseMessage answer = await gateway.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
        if ((int)answer.StatusCode is >= 400 and < 500)
            _uncertainAttempts--;
        return answer;
    }

    private sealed class Remainder(IBlobSource source, long start, IProgress<long> progress) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => SerializeToStreamAsync(stream, context, default);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            byte[] buffer = new byte[256 << 10];
            for (long offset = start; offset < source.Length; offset += buffer.Length)
            {
                Memory<byte> part = buffer.AsMemory(0, (int)Math.Min(buffer.Length, source.Length - offset));
                source.Read(offset, part.Span);
                await stream.WriteAsync(part, cancellationToken).ConfigureAwait(false);
                progress.Report(offset + part.Length);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = source.Length - start;
            return true;
        }
    }
}
