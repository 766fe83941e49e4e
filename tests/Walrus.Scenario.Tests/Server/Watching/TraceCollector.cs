using System.Collections.Concurrent;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>An OpenTelemetry (OTLP) collector on loopback that records the spans that it receives.</summary>
internal sealed class TraceCollector : IAsyncDisposable
{
    private readonly ConcurrentQueue<TracedSpan> _spans = new();
    private readonly WebApplication _application;

    private TraceCollector(int port)
    {
        Address = new Uri($"http://127.0.0.1:{port}");
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(Address.AbsoluteUri);
        _application = builder.Build();
        _application.MapPost("/v1/traces", (RequestDelegate)TakeAsync);
        // Accept and discard metrics and logs.
        _application.MapPost("/v1/{signal}", static () => Results.Ok());
    }

    /// <summary>The address on which the collector listens.</summary>
    public Uri Address { get; }

    /// <summary>All spans received so far.</summary>
    public IReadOnlyCollection<TracedSpan> Spans => _spans;

    public static async Task<TraceCollector> StartAsync()
    {
        TraceCollector collector = new(FreePorts.Take());
        await collector._application.StartAsync();
        return collector;
    }

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private async Task TakeAsync(HttpContext http)
    {
        using MemoryStream body = new();
        await http.Request.Body.CopyToAsync(body);
        TraceRequest request = TraceRequest.Parser.ParseFrom(body.ToArray());
        foreach (ScopeSpans scope in request.ResourceSpans.SelectMany(static resource => resource.ScopeSpans))
        {
            foreach (Span span in scope.Spans)
                _spans.Enqueue(new TracedSpan(scope.Scope.Name, span));
        }
    }
}

/// <summary>A span of a trace.</summary>
/// <param name="Source">The name of the span's activity source.</param>
internal sealed record TracedSpan(string Source, Span Span)
{
    public string Name => Span.Name;

    public ByteString Trace => Span.TraceId;

    public ByteString Id => Span.SpanId;

    public ByteString Parent => Span.ParentSpanId;

    /// <summary>Returns a string attribute, or null if the span has no attribute with this key.</summary>
    public string? Text(string key) => Span.Attributes.FirstOrDefault(attribute => attribute.Key == key)?.Value.StringValue;
}
