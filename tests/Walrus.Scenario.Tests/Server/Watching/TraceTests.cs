using Google.Protobuf;

namespace Walrus.Server.Tests.Watching;

/// <summary>Tests the traces that a collector receives when a blob is stored.</summary>
public sealed class TraceTests(WatchedNetwork network) : IClassFixture<WatchedNetwork>
{
    private const int Nodes = 10;

    [Fact]
    public async Task A_single_trace_covers_every_step_of_an_upload()
    {
        await network.StoreAndReadAsync(seed: 5);
        string[] lacking = [];
        await Until(
            "a store is traced",
            () => (lacking = Lacking()).Length == 0,
            () => $"The trace lacks {string.Join(", ", lacking)}. It has:\n"
                + $"{string.Join('\n', Store().Select(static span => $"{span.Source}: {span.Name}").Distinct())}");
    }

    [Fact]
    public async Task Each_grain_call_is_traced_once()
    {
        await network.StoreAndReadAsync(seed: 8);
        await Until("a store is traced", () => Lacking().Length == 0);
        TracedSpan[] store = Store();
        Dictionary<ByteString, TracedSpan> known = store.ToDictionary(static span => span.Id);
        Assert.DoesNotContain(store, span =>
            known.TryGetValue(span.Parent, out TracedSpan? parent) && (parent.Name, parent.Span.Kind) == (span.Name, span.Span.Kind)
            && span.Source.StartsWith("Microsoft.Orleans", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Health_probes_and_metric_scrapes_are_not_traced()
    {
        await network.Gateway.GetStringAsync(new Uri("/metrics", UriKind.Relative));
        await network.StoreAndReadAsync(seed: 6);
        await Until("a store is traced", () => Store().Length > 0);
        Assert.DoesNotContain(network.Collector.Spans, static span => span.Text("url.path") is "/v1/health" or "/metrics");
    }

    [Fact]
    public async Task The_root_span_of_each_trace_is_a_request()
    {
        await network.StoreAndReadAsync(seed: 7);
        await Until("a store is traced", () => Lacking().Length == 0);
        Assert.Empty(network.Collector.Spans.Where(static span => span.Parent.IsEmpty && span.Text("url.path") is null)
            .Select(static span => $"{span.Source}: {span.Name}").Distinct());
    }

    /// <summary>Returns the expected steps that are still missing from the trace.</summary>
    private string[] Lacking()
    {
        TracedSpan[] store = Store();
        HashSet<ByteString> known = [.. store.Select(static span => span.Id)];
        bool Has(string source, string name) =>
            store.Any(span => span.Source == source && span.Name.Contains(name, StringComparison.Ordinal) && known.Contains(span.Parent));
        string?[] sent = [.. store.Where(static span => span is { Source: "Walrus", Name: "upload to node" })
            .Select(static span => span.Text("walrus.node")).Distinct()];
        int served = store.Count(span => span is { Source: "Walrus", Name: "store at node" } && known.Contains(span.Parent));
        (string Step, bool IsThere)[] steps =
        [
            ("the blob actor", Has("Microsoft.Orleans.Application", "IBlobStoreGrain/FinishAsync")),
            ("the ledger actor", Has("Microsoft.Orleans.Application", "ILedgerGrain/SubmitAsync")),
            ("the ledger", Has("Walrus", "order transaction")),
            ("an upload to every node", sent.Length == Nodes),
            ("every node", served == Nodes),
        ];
        return [.. steps.Where(static step => !step.IsThere).Select(static step => step.Step)];
    }

    /// <summary>Returns the spans of the trace that begins with the store request.</summary>
    private TracedSpan[] Store()
    {
        TracedSpan? request =
            network.Collector.Spans.FirstOrDefault(static span => span.Parent.IsEmpty && span.Text("url.path") == "/v1/blobs");
        return request is null ? [] : [.. network.Collector.Spans.Where(span => span.Trace == request.Trace)];
    }
}
