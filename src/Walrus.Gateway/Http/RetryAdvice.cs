using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Walrus.Gateway.Http;

/// <summary>Every answer of 429 or 503 says when to try again.</summary>
public static class RetryAdvice
{
    /// <summary>Adds <c>Retry-After</c> where no handler has. Call it before the routes are mapped.</summary>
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
            // Set as late as possible: an exception handler clears the headers that were there before it.
            http.Response.OnStarting(advise, http.Response);
            return next(http);
        });
    }
}
