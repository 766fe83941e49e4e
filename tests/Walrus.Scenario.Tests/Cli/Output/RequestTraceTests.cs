using System.Diagnostics;
using Walrus.Cli.Output;

namespace Walrus.Scenario.Tests.Cli.Output;

/// <summary>This test runs in a separate process, because a trace records every request in the process.</summary>
public sealed class RequestTraceTests
{
    [Fact]
    public Task A_request_that_ends_after_the_trace_is_closed_does_not_fail() => OwnProcess.RunAsync(static () =>
    {
        using TemporaryFolder folder = new();
        using Activity early = new Activity("request").SetTag("name", "early request");
        using Activity late = new Activity("request").SetTag("name", "late request");
        RequestTrace trace = new(folder.Of("trace"));

        trace.Write(early);
        trace.Dispose();
        trace.Write(late);

        string lines = File.ReadAllText(folder.Of("trace"));
        Assert.Contains("early request", lines, StringComparison.Ordinal);
        Assert.DoesNotContain("late request", lines, StringComparison.Ordinal);
    });
}
