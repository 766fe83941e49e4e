using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Trace;

namespace Walrus.ServiceDefaults.Tests;

/// <summary>Tests that the operator's sampler still chooses among the requests, and never adds background work.</summary>
public sealed class ForegroundSamplerTests
{
    private const string Request = "Microsoft.AspNetCore.Hosting.HttpRequestIn";

    [Theory]
    [InlineData(null, null, true, true, false)]
    [InlineData("unknown", null, true, true, false)]
    [InlineData("always_on", null, true, true, true)]
    [InlineData("always_off", null, false, false, false)]
    [InlineData("traceidratio", "0", false, false, false)]
    [InlineData("traceidratio", "many", true, true, true)]
    [InlineData("parentbased_always_off", null, false, true, false)]
    [InlineData("parentbased_traceidratio", "0.0", false, true, false)]
    [InlineData("parentbased_traceidratio", "1", true, true, false)]
    public void The_named_sampler_decides_about_requests_only(
        string? name, string? ratio, bool withoutCaller, bool withRecordedCaller, bool withUnrecordedCaller)
    {
        Sampler sampler = Create(name, ratio);

        Assert.Equal(withoutCaller, Records(sampler, Request, parent: default));
        Assert.Equal(withRecordedCaller, Records(sampler, Request, Caller(ActivityTraceFlags.Recorded)));
        Assert.Equal(withUnrecordedCaller, Records(sampler, Request, Caller(ActivityTraceFlags.None)));
        Assert.False(Records(sampler, "timer", parent: default));
        Assert.False(Records(sampler, "step", Caller(ActivityTraceFlags.None)));
    }

    [Fact]
    public async Task A_loop_that_outlives_its_request_leaves_the_trace()
    {
        Sampler sampler = Create("always_on", ratio: null);
        TaskCompletionSource answered = new();
        using Activity request = new Activity(Request) { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        Task<bool> later = answered.Task.ContinueWith(_ => Records(sampler, "step", request.Context), TaskScheduler.Default);
        Assert.True(Records(sampler, "step", request.Context));

        request.Stop();
        answered.SetResult();

        Assert.False(await later);
    }

    private static ForegroundSampler Create(string? name, string? ratio) => ForegroundSampler.Create(
        new ConfigurationBuilder().AddInMemoryCollection([new("OTEL_TRACES_SAMPLER", name), new("OTEL_TRACES_SAMPLER_ARG", ratio)])
            .Build());

    private static ActivityContext Caller(ActivityTraceFlags flags) =>
        new(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), flags, isRemote: true);

    private static bool Records(Sampler sampler, string name, ActivityContext parent) =>
        sampler.ShouldSample(new SamplingParameters(parent, ActivityTraceId.CreateRandom(), name, ActivityKind.Internal)).Decision
            == SamplingDecision.RecordAndSample;
}
