using System.Diagnostics;

namespace Walrus.ServiceDefaults.Tests;

public sealed class SpanScrubberTests
{
    [Fact]
    public void A_failed_call_keeps_its_host_and_the_type_of_its_error_but_no_URL_and_no_text()
    {
        using SpanScrubber scrubber = new();
        using Activity span = new("POST hooks.test");
        span.SetTag("server.address", "hooks.test").SetTag("url.full", "https://hooks.test/password").SetTag("walrus.node", "node-1");
        span.SetTag("exception.type", "IOException").SetTag("exception.message", "salaries.csv").SetTag("exception.stacktrace", "at");
        span.SetTag("added.by.a.later.library", "salaries.csv").SetStatus(ActivityStatusCode.Error, "salaries.csv");

        scrubber.OnEnd(span);

        Assert.Equal(["server.address", "walrus.node", "exception.type"], span.TagObjects.Select(static tag => tag.Key));
        Assert.Equal((ActivityStatusCode.Error, null), (span.Status, span.StatusDescription));
    }
}
