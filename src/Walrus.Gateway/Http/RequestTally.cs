using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Watching;

namespace Walrus.Gateway.Http;

/// <summary>Counts requests of one kind by what became of them.</summary>
internal sealed class RequestTally
{
    private const string Done = "done";
    private const string Refused = "refused";
    private const string Failed = "failed";
    private const string Abandoned = "abandoned";

    private static readonly object BrokenOff = new();

    private readonly Counter<long> _counter;
    private readonly Histogram<double> _duration;

    /// <summary>A tally that starts at nothing.</summary>
    /// <param name="meters">Makes the meter.</param>
    /// <param name="name">Name of the counter.</param>
    /// <param name="unit">What is counted, in braces.</param>
    /// <param name="description">What is counted, in a sentence.</param>
    public RequestTally(IMeterFactory meters, string name, string unit, string description)
    {
        _counter = meters.Create(WalrusTelemetry.Name).CreateCounter<long>(name, unit, description);
        _duration = meters.CreateDuration(
            $"{name}.duration", "Duration of successful requests.");
        // An increase shows only in a series that was there before it.
        foreach (string result in new[] { Done, Refused, Failed, Abandoned })
            Add(result, 0);
    }

    /// <summary>The same handler, counted.</summary>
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

    /// <summary>Notes that the gateway broke off its answer: the client sees that, the status does not show it.</summary>
    public static void NoteBrokenOff(HttpContext http) => http.Items[BrokenOff] = BrokenOff;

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
