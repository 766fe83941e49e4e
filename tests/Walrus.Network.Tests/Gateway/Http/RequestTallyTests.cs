using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Gateway.Http;

namespace Walrus.Network.Tests.Gateway.Http;

public sealed class RequestTallyTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly MeterListener _listener = new();
    private readonly Dictionary<string, long> _counts = [];
    private readonly RequestTally _tally;

    public RequestTallyTests()
    {
        IMeterFactory meters = _services.GetRequiredService<IMeterFactory>();
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (ReferenceEquals(instrument.Meter.Scope, meters))
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((_, count, tags, _) =>
        {
            string result = (string)tags[0].Value!;
            _counts[result] = _counts.GetValueOrDefault(result) + count;
        });
        _listener.Start();
        _tally = new RequestTally(meters, "walrus.tests", "{test}", "Requests of these tests.");
    }

    [Fact]
    public void All_result_counters_start_at_zero() =>
        Assert.Equal(new Dictionary<string, long> { ["done"] = 0, ["refused"] = 0, ["failed"] = 0, ["abandoned"] = 0 }, _counts);

    [Theory]
    [InlineData(200, "done"), InlineData(304, "done"), InlineData(404, "refused"),
        InlineData(429, "refused"), InlineData(500, "failed"), InlineData(504, "failed")]
    public async Task A_response_is_counted_by_its_status_code(int code, string result)
    {
        await AnswerAsync(http => http.Response.StatusCode = code);
        RequireOnly(result);
    }

    [Fact]
    public async Task A_handler_that_throws_counts_as_failed()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => AnswerAsync(static _ => throw new InvalidOperationException()));
        RequireOnly("failed");
    }

    [Fact]
    public async Task A_client_disconnect_counts_as_abandoned()
    {
        await Assert.ThrowsAsync<OperationCanceledException>(() => AnswerAsync(static http =>
        {
            http.RequestAborted = new CancellationToken(canceled: true);
            http.RequestAborted.ThrowIfCancellationRequested();
        }));
        RequireOnly("abandoned");
    }

    [Fact]
    public async Task A_response_that_the_gateway_aborts_counts_as_failed()
    {
        await AnswerAsync(static http =>
        {
            RequestTally.RecordAborted(http);
            http.RequestAborted = new CancellationToken(canceled: true);
        });
        RequireOnly("failed");
    }

    public void Dispose()
    {
        _listener.Dispose();
        _services.Dispose();
    }

    private Task AnswerAsync(Action<HttpContext> answer) => _tally.Count(http =>
    {
        answer(http);
        return Task.CompletedTask;
    })(new DefaultHttpContext());

    private void RequireOnly(string result) =>
        Assert.Equal([result], _counts.Where(static count => count.Value > 0).Select(static count => count.Key));
}
