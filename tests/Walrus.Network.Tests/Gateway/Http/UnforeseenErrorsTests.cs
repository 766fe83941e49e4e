using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Http;
using Walrus.Gateway.Http;
using Walrus.Network.Support.Gateway;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Network.Tests.Gateway.Http;

[Collection(GatewayCollection.Name)]
public sealed class UnforeseenErrorsTests(GatewayFixture fixture)
{
    [Fact]
    public async Task An_internal_error_returns_a_trace_id()
    {
        string blob = $"{(await fixture.Network.Client.StoreAsync(GatewayFixture.Bytes(120, 100), epochs: 5)).BlobId}";
        await using SocketGateway faulty =
            await SocketGateway.StartAsync(fixture.Network, look: static _ => throw new InvalidOperationException("the key is 12345"));
        using HttpResponseMessage answer =
            await faulty.Http.GetAsync(new Uri($"/v1/blobs/{blob}", UriKind.Relative), TestContext.Current.CancellationToken);
        string body = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.Equal(500, (int)answer.StatusCode);
        Assert.Matches("""^\{"error":\{"status":"INTERNAL","code":500,"message":"[^"]+","details":\[\{"@type":"ErrorInfo","reason":"INTERNAL_ERROR","domain":"global","metadata":\{\}\},\{"@type":"DebugInfo","stackEntries":\[\],"detail":"TraceID: [^"]+"\}\]\}\}$""", body);
    }

    [Fact]
    public async Task An_unhandled_exception_returns_500_without_internal_details()
    {
        (int code, byte[] body) = await AnswerAsync(static _ => throw new InvalidOperationException("the key is 12345"));
        Assert.Equal(500, code);
        Assert.True(ErrorEnvelope.TryParse(body, code, out ErrorEnvelope? envelope));
        Assert.Equal((ErrorStatus.Internal, "INTERNAL_ERROR", "global"), (envelope.Status, envelope.Reason, envelope.Domain));
        Assert.Equal("trace-1", envelope.TraceId);
        Assert.DoesNotContain("12345", Encoding.UTF8.GetString(body), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lost_cluster_process_returns_503()
    {
        foreach (Exception lost in new Exception[]
        {
            new SiloUnavailableException("node-7 at 10.0.0.7"), new TimeoutException(), new LedgerSilentException(new TimeoutException()),
        })
        {
            (int code, byte[] body) = await AnswerAsync(_ => throw lost);
            Assert.Equal(503, code);
            Assert.True(ErrorEnvelope.TryParse(body, code, out ErrorEnvelope? envelope));
            Assert.Equal((ErrorStatus.Unavailable, "TEMPORARILY_UNAVAILABLE"), (envelope.Status, envelope.Reason));
            Assert.DoesNotContain("10.0.0.7", Encoding.UTF8.GetString(body), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_lagging_replica_returns_503_with_Retry_After()
    {
        DefaultHttpContext http = await GuardAsync(static _ => throw new LedgerBehindException());
        Assert.Equal((503, "1"), (http.Response.StatusCode, http.Response.Headers.RetryAfter.ToString()));
        Assert.True(ErrorEnvelope.TryParse(((MemoryStream)http.Response.Body).ToArray(), 503, out ErrorEnvelope? envelope));
        Assert.Equal((ErrorStatus.Unavailable, LedgerBehindException.Reason), (envelope.Status, envelope.Reason));
    }

    [Fact]
    public async Task A_bad_request_exception_keeps_its_status_code()
    {
        (int code, byte[] body) = await AnswerAsync(static _ => throw new BadHttpRequestException("the body ends early", 400));
        Assert.Equal((400, "the body ends early"), (code, Encoding.UTF8.GetString(body)));
    }

    [Fact]
    public async Task An_outage_is_logged_once_a_minute_without_a_stack_trace()
    {
        FakeTimeProvider time = new();
        (LogThrottle throttle, Entries log) = (new(time), []);
        for (int second = 0; second < 100; second++, time.Advance(TimeSpan.FromSeconds(1)))
        {
            DefaultHttpContext http = new();
            await UnforeseenErrors.GuardAsync(http, static _ => throw new TimeoutException("No answer."), log, throttle);
            Assert.Equal(503, http.Response.StatusCode);
        }

        Assert.Equal([null, null], log);
    }

    [Fact]
    public async Task A_successful_response_is_unchanged()
    {
        (int code, byte[] body) = await AnswerAsync(static http => http.Response.WriteAsync("good"));
        Assert.Equal((200, "good"), (code, Encoding.UTF8.GetString(body)));
    }

    private static async Task<(int Code, byte[] Body)> AnswerAsync(RequestDelegate handler)
    {
        DefaultHttpContext http = await GuardAsync(handler);
        return (http.Response.StatusCode, ((MemoryStream)http.Response.Body).ToArray());
    }

    private static async Task<DefaultHttpContext> GuardAsync(RequestDelegate handler)
    {
        DefaultHttpContext http = new() { TraceIdentifier = "trace-1", Response = { Body = new MemoryStream() } };
        await UnforeseenErrors.GuardAsync(http, handler, NullLogger.Instance);
        return http;
    }

    /// <summary>A logger that records the exception of each entry.</summary>
    private sealed class Entries : List<Exception?>, ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(exception);
    }
}
