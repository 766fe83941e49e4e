using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Watching;

namespace Walrus.Gateway.Http;

/// <summary>Counts requests of one kind by their outcome.</summary>
internal sealed class RequestTally
{
    private const string Done = "done";
    private const string Refused = "refused";
    private const string Failed = "failed";
    private const string Abandoned = "abandoned";

    private static readonly object BrokenOff = new();

    private readonly Counter<long> _counter;
    private readonly Histogram<double> _duration;

    /// <summary>Creates the counter and a duration histogram.</summary>
    /// <param name="unit">The counter's unit, in braces.</param>
    public RequestTally(IMeterFactory meters, string name, string unit, string description)
    {
        _counter = meters.Create(WalrusTelemetry.Name).CreateCounter<long>(name, unit, description);
        _duration = meters.CreateDuration(
            $"{name}.duration", "Duration of successful requests.");
        // Start each series at zero, because monitoring systems cannot detect an increase without an earlier value.
        foreach (string result in new[] { Done, Refused, Failed, Abandoned })
            Add(result, 0);
    }

    /// <summary>Wraps a handler so that its requests are counted.</summary>
    public RequestDelegate Count(RequestDelegate handler) => async http =>
    {
        long start = Stopwatch.GetTimestamp();
        bool hasEnded = false;
        try
        {
            await handler(http);
            hasEnded = true;
        }
        finally
        {
            string result = ResultOf(http, hasEnded);
            Add(result, 1);
            if (result == Done)
                _duration.Record(Stopwatch.GetElapsedTime(start).TotalSeconds);
        }
    };

    /// <summary>
    /// Records that the gateway aborted the response. The request counts as failed even though its status code indicates success.
    /// </summary>
    public static void RecordAborted(HttpContext http) => http.Items[BrokenOff] = BrokenOff;

    private static string ResultOf(HttpContext http, bool hasEnded)
    {
        if (http.Items.ContainsKey(BrokenOff))
            return Failed;
        if (http.RequestAborted.IsCancellationRequested)
            return Abandoned;
        return !hasEnded || http.Response.StatusCode >= StatusCodes.Status500InternalServerError ? Failed
            : http.Response.StatusCode >= StatusCodes.Status400BadRequest ? Refused
            : Done;
    }

    private void Add(string result, long count) => _counter.Add(count, new KeyValuePair<string, object?>("result", result));
}
