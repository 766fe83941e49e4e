using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Walrus.Client.Watching;

/// <summary>The meter and activity source that all Walrus components share, so that all telemetry appears under one name.</summary>
internal static class WalrusTelemetry
{
    /// <summary>The name of the meter and of the activity source.</summary>
    public const string Name = "Walrus";

    // The histogram buckets cover durations from a fast disk write up to the upload deadline.
    private static readonly double[] Seconds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

    /// <summary>The activity source for the steps in a request's trace.</summary>
    public static ActivitySource Activities { get; } = new(Name);

    /// <summary>Creates a histogram of durations in seconds.</summary>
    public static Histogram<double> CreateDuration(this IMeterFactory meters, string name, string description)
    {
        ArgumentNullException.ThrowIfNull(meters);
        return meters.Create(Name)
            .CreateHistogram(name, "s", description, tags: null, new InstrumentAdvice<double> { HistogramBucketBoundaries = Seconds });
    }
}
