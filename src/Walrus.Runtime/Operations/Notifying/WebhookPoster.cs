using System.Net.Http.Headers;
using Walrus.Client.Http;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>Posts JSON to a URL that may be a secret. The URL reaches no trace, and no description of a failure.</summary>
internal sealed class WebhookPoster(TimeSpan timeout, TimeProvider time) : IDisposable
{
    private readonly Lazy<HttpMessageInvoker> _http = new(static () => new HttpMessageInvoker(HttpHandlers.Create(static sockets =>
    {
        sockets.AllowAutoRedirect = false;
        sockets.UseCookies = false;

        // Traces would record the URL, whose path may be a secret.
        sockets.ActivityHeadersPropagator = null;
    })));

    public async Task<Attempt> PostAsync(
        Uri url, AuthenticationHeaderValue? authorization, ReadOnlyMemory<byte> json, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, url);
        request.Headers.Authorization = authorization;
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("Walrus.Cloud", productVersion: null));
        request.Content = new ReadOnlyMemoryContent(json);
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");

        using CancellationTokenSource limit = new(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            // The invoker returns after the headers, so a large or endless body costs nothing.
            using HttpResponseMessage response = await _http.Value.SendAsync(request, either.Token);
            return Attempt.Of((int)response.StatusCode) with { RetryAfter = ReadPause(response.Headers) };
        }
        catch (ProxiedRequestException ex) when (ex.StatusCode is { } status && url.Scheme == Uri.UriSchemeHttp)
        {
            // Treat the status as the webhook's own response. If a proxy is used, our HTTP handler blames it for HTML error pages, but a
            // webhook can send them too.
            return Attempt.Of((int)status);
        }
        catch (Exception ex) when (ConnectionFailure.IsBrokenOrTimedOut(ex, cancellationToken))
        {
            return Describe(ex);
        }
    }

    public void Dispose()
    {
        if (_http.IsValueCreated)
            _http.Value.Dispose();
    }

    /// <summary>A date is compared with the receiver's own clock, if the response shows that.</summary>
    private TimeSpan? ReadPause(HttpResponseHeaders headers) =>
        headers.RetryAfter?.Delta ?? headers.RetryAfter?.Date - (headers.Date ?? time.GetUtcNow());

    private Attempt Describe(Exception failure) => failure switch
    {
        OperationCanceledException => new(Attempt.Timeout, $"It did not respond within {timeout.TotalSeconds} s."),
        _ when ConnectionFailure.IsRefused(failure) => new("refused", "It refused the connection."),
        HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } => new("dns", "Its host name is unknown."),
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            new("tls", ConnectionFailure.WithAdvice("The TLS handshake failed.", failure)),
        ProxiedRequestException => new("proxy", "It could not be reached through the proxy. NO_PROXY exempts a host."),
        _ => new("broken", "The connection failed before it responded."),
    };
}
