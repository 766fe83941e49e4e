using System.Net;
using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Gateway.Publishing;

namespace Walrus.Gateway.Resuming;

/// <summary>Makes a handler accept the certificates of the cluster's other gateways.</summary>
internal delegate void TrustGateways(SocketsHttpHandler handler);

/// <summary>
/// Forwards a request to the gateway that has the upload. An upload stays on the gateway that received its first part, but a load balancer
/// may send later parts to any gateway.
/// </summary>
/// <param name="self">The name of this gateway.</param>
/// <param name="find">Finds the other gateways.</param>
/// <param name="intake">Receives the parts that are forwarded.</param>
/// <param name="trust">Configures certificate validation, or null to use the system's certificate authorities.</param>
internal sealed class UploadForwarder(string self, FindGateway find, UploadIntake intake, TrustGateways? trust = null) : IDisposable
{
    private const string Prefix = "Upload-";
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);
    private static readonly string[] Passed = ["Cache-Control", "Content-Length", "Content-Type", "Retry-After"];

    private readonly HttpMessageInvoker _http = new(CreateHandler(trust));

    /// <summary>
    /// Forwards the request to the gateway that holds the upload. Returns false if the id cannot belong to another gateway.
    /// </summary>
    public async Task<bool> TryAnswerAsync(HttpContext http, string upload, UploadBody body)
    {
        if (upload.Length != GatewayName.Length + ResumableUploads.IdLength
            || upload.StartsWith(self, StringComparison.Ordinal) || !upload.All(char.IsAsciiHexDigitLower))
            return false;
        try
        {
            if (find(upload[..GatewayName.Length]) is { } holder)
            {
                await PassAsync(http, new Uri(holder, UploadAddress.Path + upload), body);
                return true;
            }
        }
        catch (Exception ex) when (ConnectionFailure.IsBrokenOrTimedOut(ex, http.RequestAborted)
            && !http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            // The other gateway has just stopped, or the connection failed during the part. The client will query the offset and resume.
        }

        await http.ErrorAsync(
            ErrorStatus.Unavailable, "UPLOAD_UNAVAILABLE",
            "the gateway that has this upload is not responding; continue when it is back, or start the upload again");
        return true;
    }

    public void Dispose() => _http.Dispose();

    private static SocketsHttpHandler CreateHandler(TrustGateways? trust)
    {
        SocketsHttpHandler handler = HttpHandlers.CreateDirect();
        handler.ConnectTimeout = ConnectTimeout;
        trust?.Invoke(handler);
        return handler;
    }

    private async Task PassAsync(HttpContext http, Uri upload, UploadBody body)
    {
        using HttpRequestMessage request = new(new HttpMethod(http.Request.Method), upload);
        if (HttpMethods.IsPatch(http.Request.Method))
        {
            request.Content = new PartContent(http.Request, body, intake);
            // Avoid sending a body that the other gateway would reject.
            request.Headers.ExpectContinue = true;
        }

        foreach (string name in http.Request.Headers.Keys.Where(static name => name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)))
            request.Headers.TryAddWithoutValidation(name, http.Request.Headers[name].ToArray());
        using HttpResponseMessage answer = await _http.SendAsync(request, http.RequestAborted);
        http.Response.StatusCode = (int)answer.StatusCode;
        foreach ((string name, HeaderStringValues values) in answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated))
        {
            if (name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase) || Passed.Contains(name, StringComparer.OrdinalIgnoreCase))
                http.Response.Headers[name] = values.ToString();
        }

        await answer.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
    }

    /// <summary>Streams a part to the other gateway as it arrives.</summary>
    private sealed class PartContent : HttpContent
    {
        private readonly HttpRequest _request;
        private readonly UploadBody _body;
        private readonly UploadIntake _intake;

        public PartContent(HttpRequest request, UploadBody body, UploadIntake intake)
        {
            (_request, _body, _intake) = (request, body, intake);
            Headers.TryAddWithoutValidation("Content-Type", request.ContentType);
        }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            _intake.AppendAsync(_body, stream.WriteAsync, 0);

        protected override bool TryComputeLength(out long length)
        {
            length = _request.ContentLength ?? 0;
            return _request.ContentLength is not null;
        }
    }
}
