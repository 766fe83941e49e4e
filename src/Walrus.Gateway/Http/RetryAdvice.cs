using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Walrus.Gateway.Http;

/// <summary>Middleware that adds <c>Retry-After</c> to every 429 and 503 response.</summary>
internal static class RetryAdvice
{
    /// <summary>Adds <c>Retry-After</c> unless a handler has already set it. Call this before the routes are mapped.</summary>
    public static IApplicationBuilder UseRetryAdvice(this IApplicationBuilder app, TimeSpan pause)
    {
        ArgumentNullException.ThrowIfNull(app);
        string seconds = Math.Ceiling(pause.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        Func<object, Task> advise = state =>
        {
            HttpResponse answer = (HttpResponse)state;
            if (answer.StatusCode is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable
                && answer.Headers.RetryAfter.Count == 0)
                answer.Headers.RetryAfter = seconds;
            return Task.CompletedTask;
        };
        return app.Use(next => http =>
        {
            // Set the header as late as possible, because exception handlers clear the existing headers.
            http.Response.OnStarting(advise, http.Response);
            return next(http);
        });
    }
}
