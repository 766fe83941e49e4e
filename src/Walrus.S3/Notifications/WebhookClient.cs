using System.Collections.Concurrent;
using System.Net.Http.Headers;
using Walrus.Client.Http;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>The result of one request to a webhook.</summary>
/// <param name="Result">The status code, or a word for the kind of failure. Metrics use it as a label.</param>
/// <param name="Cause">A description of the failure, which contains no part of the URL. It is null if the event was accepted.</param>
internal sealed record Attempt(string Result, string? Cause)
{
    public const string Timeout = "timeout";

    public int Status { get; private init; }

    public bool IsAccepted => Cause is null;

    /// <summary>Whether the status says that something is wrong with this event. The excluded codes ask for a retry.</summary>
    public bool RejectsEvent => Status is >= 400 and < 500 and not (408 or 421 or 425 or 429) && !IsAmbiguous;

    /// <summary>Whether the status may concern this event, but may also be due to a wrong token or a missing route.</summary>
    public bool IsAmbiguous => Status is 401 or 403 or 404 or 405 or 407;

    /// <summary>Whether the target seems to be down or overloaded. Other failures may concern only this event.</summary>
    public bool IsOutage => Status is 0 or 429 or 502 or 503 or 504;

    public bool IsTimeout => Result == Timeout;

    public static Attempt Of(int status)
    {
        string? cause = status switch
        {
            >= 200 and < 300 => null,
            >= 300 and < 400 => $"It responded with {status}, and redirects are not followed.",
            401 or 403 => $"It responded with {status}. Check its token.",
            _ => $"It responded with {status}.",
        };
        return new Attempt($"{status}", cause) { Status = status };
    }
}

/// <summary>Posts events to the webhooks that the operator has named. No other URL is ever called.</summary>
internal sealed class WebhookClient(S3Setup setup, NetworkClock clock) : IDisposable
{
    private readonly ConcurrentDictionary<string, Webhook> _targets =
        new(setup.Settings.Webhooks.ToDictionary(static target => target.Name));

    private readonly Lazy<HttpMessageInvoker> _http = new(static () => new HttpMessageInvoker(HttpHandlers.Create(static sockets =>
    {
        sockets.AllowAutoRedirect = false;
        sockets.UseCookies = false;

        // Traces would record the URL, whose path may be a secret.
        sockets.ActivityHeadersPropagator = null;
    })));

    public ICollection<string> Targets => _targets.Keys;

    public bool Knows(string target) => _targets.ContainsKey(target);

    /// <summary>Adds or replaces a target. A test network uses this for servers that start after it.</summary>
    public void Add(Webhook target) => _targets[target.Name] = target;

    public async Task<Attempt> PostAsync(string name, StoredEvent stored, CancellationToken cancellationToken)
    {
        Webhook target = _targets[name];
        using HttpRequestMessage request = new(HttpMethod.Post, target.Url);
        request.Headers.Authorization = target.Authorization;
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("Walrus.Cloud", productVersion: null));
        request.Content = new ReadOnlyMemoryContent(EventJson.ForWebhook(stored, setup.Settings.Region, target.Format));
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");

        using CancellationTokenSource timeout = new(setup.Settings.Notifications.RequestTimeout, clock.Underlying);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            // The invoker returns after the headers, so a large or endless body costs nothing.
            using HttpResponseMessage response = await _http.Value.SendAsync(request, either.Token);
            return Attempt.Of((int)response.StatusCode);
        }
        catch (ProxiedRequestException ex) when (ex.StatusCode is { } status && target.Url.Scheme == Uri.UriSchemeHttp)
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

    private Attempt Describe(Exception failure) => failure switch
    {
        OperationCanceledException =>
            new(Attempt.Timeout, $"It did not respond within {setup.Settings.Notifications.RequestTimeout.TotalSeconds} s."),
        _ when ConnectionFailure.IsRefused(failure) => new("refused", "It refused the connection."),
        HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } => new("dns", "Its host name is unknown."),
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            new("tls", ConnectionFailure.WithAdvice("The TLS handshake failed.", failure)),
        ProxiedRequestException => new("proxy", "It could not be reached through the proxy. NO_PROXY exempts a host."),
        _ => new("broken", "The connection failed before it responded."),
    };
}
