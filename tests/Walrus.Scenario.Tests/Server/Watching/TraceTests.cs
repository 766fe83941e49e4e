using System.Diagnostics;
using System.Net;
using Google.Protobuf;
using Walrus.Scenario.Tests.Server.OldData;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>Tests the traces that a collector receives from a server with Aspire's settings.</summary>
public sealed class TraceTests(WatchedNetwork network) : IClassFixture<WatchedNetwork>
{
    private const int Nodes = 10, Large = 200_000;
    private const string UnknownBlob = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

    private static readonly string[] Steps = ["encode", "register", "upload", "certify"];

    private string Node => $"http://127.0.0.1:{network.Ports.NodeBase}";

    [Fact]
    public async Task A_store_reads_encode_register_upload_and_certify()
    {
        Caller caller = new();
        await SendAsync($"PUT {network.Gateway.BaseAddress}v1/blobs?epochs=5", caller, Bytes.Random(seed: 5, Large));

        AssertIsStore(await WaitForStoreAsync(caller), caller, "PUT /v1/blobs");
    }

    [Fact]
    public async Task An_S3_put_continues_the_callers_trace_down_to_the_nodes()
    {
        Caller caller = new();
        await CreateBucketAsync("photos");
        await network.S3.SendAsync(HttpMethod.Put, "/photos/cat.jpg", Bytes.Random(seed: 6, Large), headers: caller.Headers);

        TracedSpan[] trace = await WaitForStoreAsync(caller);
        AssertIsStore(trace, caller, "PutObject photos");
        Assert.Equal("photos", trace.Single(span => span.Parent == caller.Span).Text("aws.s3.bucket"));
    }

    [Fact]
    public async Task Puts_that_arrive_together_each_lead_to_their_store()
    {
        await CreateBucketAsync("together");
        Caller[] callers = [.. Enumerable.Range(0, 8).Select(static _ => new Caller())];
        await Task.WhenAll(callers.Select((caller, index) =>
            network.S3.SendAsync(HttpMethod.Put, $"/together/{index}", Bytes.Random(index, Large), headers: caller.Headers)));

        foreach (Caller caller in callers)
        {
            TracedSpan put = await WaitForRequestAsync(caller);
            ByteString store = put.Span.Links.SingleOrDefault()?.TraceId ?? caller.Trace;
            IEnumerable<string> names = network.Collector.Spans.Where(span => span.Trace == store).Select(static span => span.Name);
            Assert.Equal(string.Join(' ', Steps), string.Join(' ', names.Where(Steps.Contains)));
        }
    }

    [Fact]
    public async Task A_refused_S3_request_names_its_operation()
    {
        Caller caller = new();
        await network.S3.CallAsync("GET /missing/key", headers: caller.Headers, expected: HttpStatusCode.NotFound);

        Assert.Equal("GetObject missing", (await WaitForRequestAsync(caller)).Name);
    }

    [Fact]
    public async Task The_requests_of_one_trace_have_ids_of_their_own_which_their_spans_name()
    {
        Caller caller = new();
        using HttpClient http = new();
        http.DefaultRequestHeaders.Add("traceparent", caller.Headers["traceparent"]);
        HashSet<string?> ids = [];
        for (int count = 0; count < 2; count++)
        {
            using HttpResponseMessage response = await http.GetAsync(new Uri($"{network.S3.Variables["AWS_ENDPOINT_URL"]}/missing/key"));
            Assert.True(ids.Add(response.Headers.GetValues("x-amz-request-id").Single()));
        }

        IEnumerable<TracedSpan> requests = network.Collector.Spans.Where(span => span.Parent == caller.Span);
        await Until("both requests are traced", () => requests.Count() == 2);
        Assert.Equal(ids.Order(), requests.Select(static span => span.Text("aws.request_id")).Order());
    }

    [Fact]
    public async Task No_span_has_an_objects_key_a_files_name_or_a_query()
    {
        const string Private = "salaries";
        string gateway = $"{network.Gateway.BaseAddress}", s3 = network.S3.Variables["AWS_ENDPOINT_URL"];
        string[] lines =
        [
            $"GET {s3}/missing/{Private}.csv", $"GET {s3}/missing?prefix={Private}", $"GET {s3}/missing/a?{Private}",
            $"GET {s3}/missing/a?AWSAccessKeyId={Private}&Expires=1&Signature={Private}", $"GET {s3}/missing/{Private}?versionId=wrong",
            $"GET {gateway}v1/blobs/by-quilt-id/{UnknownBlob}/{Private}.csv", $"GET {gateway}v1/blobs/{Private}",
            $"GET {gateway}{Private}", $"GET http://127.0.0.1:{network.DashboardPort}/buckets/missing/{Private}",
        ];
        foreach ((string line, Caller caller) in await Task.WhenAll(lines.Select(SendTracedAsync)))
        {
            await WaitForRequestAsync(caller);

            // The bytes also have the fields that the tests do not decode, such as the status and the events.
            IEnumerable<TracedSpan> trace = network.Collector.Spans.Where(span => span.Trace == caller.Trace);
            Assert.All(trace, span => Assert.False(span.Span.ToByteString().ToStringUtf8().Contains(Private), $"{line}: {span.Span}"));
        }

        static async Task<(string, Caller)> SendTracedAsync(string line)
        {
            Caller caller = new();
            await SendAsync(line, caller);
            return (line, caller);
        }
    }

    [Fact]
    public async Task A_read_names_its_route_and_its_blob()
    {
        Caller caller = new();
        await SendAsync($"GET {network.Gateway.BaseAddress}v1/blobs/{UnknownBlob}", caller);

        TracedSpan read = await WaitForRequestAsync(caller);
        Assert.Equal(("/v1/blobs/{blob_id}", UnknownBlob), (read.Text("http.route"), read.Text("walrus.blob")));
    }

    [Fact]
    public async Task A_node_names_the_request_of_a_caller_that_is_traced()
    {
        Caller caller = new();
        await SendAsync($"GET {Node}/v1/blobs/{UnknownBlob}/metadata", caller);

        Assert.Equal("read metadata at node", (await WaitForRequestAsync(caller)).Name);
    }

    [Fact]
    public async Task A_request_is_traced_although_its_caller_records_nothing()
    {
        Caller caller = new(isRecorded: false);
        await network.S3.CallAsync("GET /", headers: caller.Headers);

        Assert.Equal("ListBuckets", (await WaitForRequestAsync(caller)).Name);
    }

    [Fact]
    public async Task Polls_and_background_work_start_no_trace_but_an_epoch_change_does()
    {
        await network.S3.CallAsync("PUT /polled");
        await network.S3.CallAsync("HEAD /polled");
        string gateway = $"{network.Gateway.BaseAddress}", s3 = network.S3.Variables["AWS_ENDPOINT_URL"];
        string[] polls =
        [
            $"{gateway}health", $"{gateway}metrics", $"{gateway}v1/network/status", $"{gateway}v1/ledger/info", $"{Node}/v1/health",
            $"{Node}/v1/blobs/{UnknownBlob}/status", $"{s3}/_walrus/health", $"{s3}/minio/health/live",
            $"http://127.0.0.1:{network.DashboardPort}/",
        ];
        foreach (string url in polls)
            await SendAsync($"GET {url}", caller: null);
        await DevelopmentControls.AdvanceAsync(network.Gateway, epochs: 1);
        await Until("the epoch change is traced", () => network.Collector.Spans.Any(static span => span.Name == "change epoch"));
        await Until("the clock's request is traced", () => network.Collector.Spans.Any(static span => span.Name.Contains("clock")));

        // The other tests of this class send a traceparent with each request, except to create their buckets.
        Assert.DoesNotContain(
            network.Collector.Spans.Where(static span => span.Parent.IsEmpty).Select(static span => span.Name).Distinct(),
            static name => name is not ("change epoch" or "POST /dev/v1/clock/advance")
                && !name.StartsWith("CreateBucket ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public async Task One_option_adds_background_work_and_each_grain_call_once(string orleansPropagates)
    {
        await using WatchedNetwork verbose = new()
        {
            Variables = { ["Walrus__TraceAll"] = "true", ["Orleans__EnableDistributedTracing"] = orleansPropagates },
        };
        await verbose.InitializeAsync();
        await verbose.StoreAndReadAsync(seed: 8);
        await Until("a store is traced", () => verbose.Collector.Spans.Any(static span => span.Name == "PUT /v1/blobs"));

        Dictionary<ByteString, TracedSpan> spans = verbose.Collector.Spans.ToDictionary(static span => span.Id);
        ByteString store = spans.Values.First(static span => span.Name == "PUT /v1/blobs").Trace;
        TracedSpan[] calls = [.. spans.Values.Where(static span => span.Source.StartsWith("Microsoft.Orleans", StringComparison.Ordinal))];
        Assert.Contains(calls, static call => call.Parent.IsEmpty);
        Assert.Contains(calls, call => call.Trace == store && call.Name.Contains("ILedgerGrain/SubmitAsync", StringComparison.Ordinal));
        Assert.Contains(spans.Values, span => span.Trace == store && span.Name == "order transaction");
        Assert.DoesNotContain(calls, call =>
            spans.TryGetValue(call.Parent, out TracedSpan? parent) && (parent.Name, parent.Span.Kind) == (call.Name, call.Span.Kind));
    }

    private static void AssertIsStore(TracedSpan[] trace, Caller caller, string name)
    {
        TracedSpan request = Assert.Single(trace, span => span.Parent == caller.Span);
        Assert.Equal(name, request.Name);
        Assert.Equal(Steps, ChildrenOf(request).Select(static span => span.Name));
        TracedSpan[] uploads = ChildrenOf(trace.Single(static span => span.Name == "upload"));
        Assert.Equal(Nodes, uploads.DistinctBy(static span => span.Text("walrus.node")).Count());
        Assert.All(uploads, upload => Assert.Equal(("upload to node", "store at node"), (upload.Name, ChildrenOf(upload).Single().Name)));
        Assert.Equal(1 + Steps.Length + (2 * Nodes), trace.Length);

        TracedSpan[] ChildrenOf(TracedSpan parent) => [.. trace.Where(span => span.Parent == parent.Id)];
    }

    private static async Task SendAsync(string line, Caller? caller, byte[]? body = null)
    {
        using HttpClient http = new();
        using HttpRequestMessage request = new(HttpMethod.Parse(line.Split(' ')[0]), line.Split(' ')[1]);
        request.Content = body is null ? null : new ByteArrayContent(body);
        foreach ((string name, string value) in caller?.Headers ?? [])
            request.Headers.Add(name, value);
        (await http.SendAsync(request)).Dispose();
    }

    /// <summary>Also makes a put, because the first one of a server stores a snapshot of the names in its trace.</summary>
    private async Task CreateBucketAsync(string name)
    {
        await network.S3.CallAsync($"PUT /{name}");
        await network.S3.CallAsync($"PUT /{name}/first", "first", new Caller().Headers);
    }

    private async Task<TracedSpan> WaitForRequestAsync(Caller caller)
    {
        await Until("the request is traced", () => network.Collector.Spans.Any(span => span.Parent == caller.Span));
        return network.Collector.Spans.Single(span => span.Parent == caller.Span);
    }

    /// <summary>Returns a store's spans in the order in which they ended. Slow nodes may finish after the request.</summary>
    private async Task<TracedSpan[]> WaitForStoreAsync(Caller caller)
    {
        await WaitForRequestAsync(caller);
        IEnumerable<TracedSpan> trace = network.Collector.Spans.Where(span => span.Trace == caller.Trace);
        await Until("every upload is traced", () => trace.Count(static span => span.Name == "upload to node") == Nodes);
        return [.. trace];
    }

    /// <summary>The span of an application that calls the server.</summary>
    private sealed class Caller(bool isRecorded = true)
    {
        public ByteString Trace { get; } = ByteString.CopyFrom(Convert.FromHexString(ActivityTraceId.CreateRandom().ToHexString()));

        public ByteString Span { get; } = ByteString.CopyFrom(Convert.FromHexString(ActivitySpanId.CreateRandom().ToHexString()));

        public Dictionary<string, string> Headers => new()
        {
            ["traceparent"] = $"00-{Convert.ToHexStringLower(Trace.Span)}-{Convert.ToHexStringLower(Span.Span)}-0{(isRecorded ? 1 : 0)}",
        };
    }
}
