using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Trace;

namespace Walrus.ServiceDefaults;

/// <summary>
/// Lets the operator's sampler choose among the requests and the epoch changes, and drops the spans that belong to neither.
/// </summary>
internal sealed class ForegroundSampler(Sampler chosen) : Sampler
{
    private const string Request = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

    /// <summary>
    /// Wraps the sampler that <c>OTEL_TRACES_SAMPLER</c> names. OpenTelemetry ignores that variable once a program sets a sampler, and does
    /// not expose its parser. As there, an unknown name means the default, and an invalid ratio means 1.
    /// </summary>
    public static ForegroundSampler Create(IConfiguration configuration)
    {
        bool hasRatio = double.TryParse(configuration["OTEL_TRACES_SAMPLER_ARG"], CultureInfo.InvariantCulture, out double ratio);
        TraceIdRatioBasedSampler share = new(hasRatio && ratio is >= 0 and <= 1 ? ratio : 1);
        return new ForegroundSampler(configuration["OTEL_TRACES_SAMPLER"]?.Trim().ToLowerInvariant() switch
        {
            "always_on" => new AlwaysOnSampler(),
            "always_off" => new AlwaysOffSampler(),
            "traceidratio" => share,
            "parentbased_always_off" => new ParentBasedSampler(new AlwaysOffSampler()),
            "parentbased_traceidratio" => new ParentBasedSampler(share),
            _ => new ParentBasedSampler(new AlwaysOnSampler()),
        });
    }

    public override SamplingResult ShouldSample(in SamplingParameters samplingParameters)
    {
        // Background work asks for a trace of its own by starting a span of the kind Consumer.
        if (samplingParameters.Name == Request || samplingParameters.Kind == ActivityKind.Consumer)
            return chosen.ShouldSample(samplingParameters);

        // A loop that a request has started inherits the request's span, and must not add to its trace for ever.
        bool continuesTrace = samplingParameters.ParentContext.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
            && Activity.Current is not { IsStopped: true };
        return new SamplingResult(continuesTrace ? SamplingDecision.RecordAndSample : SamplingDecision.Drop);
    }
}
