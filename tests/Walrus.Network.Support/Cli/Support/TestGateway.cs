using System.Net;
using System.Text;
using Walrus.Client.Http;

namespace Walrus.Network.Support.Cli.Support;

/// <summary>An in-memory gateway that returns the responses that the test configured. Responses to HEAD requests have no body.</summary>
internal sealed class TestGateway : HttpMessageHandler
{
    private readonly Dictionary<string, (HttpStatusCode Code, byte[] Json)> _answers = [];

    /// <summary>A handler that fails every request with a connection error.</summary>
    public static HttpMessageHandler Unreachable { get; } = new Silence();

    /// <summary>The method and path of each request, in order.</summary>
    public List<string> Requests { get; } = [];

    /// <summary>Returns the ledger API's info response for a network.</summary>
    public static string Info(int shards, int maxEpochsAhead) =>
        $$$"""{"networkId":"0x{{{new string('1', 64)}}}","epoch":1,"epochState":"active","nShards":{{{shards}}},"maxEpochsAhead":{{{maxEpochsAhead}}},"prices":{"storagePricePerUnit":"1","writePricePerUnit":"1"},"head":{"height":1},"committee":{"members":[]}}""";

    /// <summary>Returns the info response with the additional time fields that the store commands need.</summary>
    public static string Details(int shards, int maxEpochsAhead) =>
        Info(shards, maxEpochsAhead).Replace(
            "\"head\":{\"height\":1}", "\"epochDurationMs\":86400000,\"head\":{\"height\":1,\"time\":\"2026-01-01T00:00:00Z\"}",
            StringComparison.Ordinal);

    public void Answer(string path, string json) => _answers[path] = (HttpStatusCode.OK, Encoding.UTF8.GetBytes(json));

    public void Answer(string path, ErrorEnvelope refusal) => _answers[path] = ((HttpStatusCode)refusal.HttpCode, refusal.ToJsonUtf8());

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string path = request.RequestUri!.AbsolutePath;
        Requests.Add($"{request.Method} {path}");
        (HttpStatusCode code, byte[] json) = _answers.GetValueOrDefault(path, (HttpStatusCode.NotFound, []));
        return Task.FromResult(
            new HttpResponseMessage(code) { Content = new ByteArrayContent(request.Method == HttpMethod.Head ? [] : json) });
    }

    private sealed class Silence : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");
    }
}
