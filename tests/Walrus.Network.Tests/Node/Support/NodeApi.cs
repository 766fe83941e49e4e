using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Network.Support.Gateway.Documents;
using Walrus.Node.Documents;

namespace Walrus.Network.Tests.Node.Support;

/// <summary>A raw HTTP client for a storage node. It checks every response against the node's OpenAPI document.</summary>
internal sealed class NodeApi(HttpClient http) : IDisposable
{
    private static readonly ApiContract Contract = new(NodeDocument.Create());

    public static string Sliver(BlobId blob, SliverPairIndex pair, Axis axis) =>
        $"/v1/blobs/{blob}/slivers/{pair}/{(axis == Axis.Primary ? "primary" : "secondary")}";

    public static string Metadata(BlobId blob) => $"/v1/blobs/{blob}/metadata";

    public Task<NodeAnswer> GetAsync(string path, CancellationToken? cancellation = null) =>
        SendAsync(HttpMethod.Get, path, null, cancellation);

    public Task<NodeAnswer> PutAsync(string path, byte[] body, CancellationToken? cancellation = null) =>
        SendAsync(HttpMethod.Put, path, new ByteArrayContent(body), cancellation);

    public Task<NodeAnswer> PostAsync(string path, byte[] body, string? authorization = null) => SendAsync(
        HttpMethod.Post, path, new ByteArrayContent(body), headers: authorization is null ? [] : [("Authorization", authorization)]);

    /// <summary>Sends an arbitrary request with the given headers.</summary>
    public async Task<NodeAnswer> SendAsync(
        HttpMethod method, string path, HttpContent? content = null, CancellationToken? cancellation = null,
        params (string Name, string Value)[] headers)
    {
        CancellationToken token = cancellation ?? TestContext.Current.CancellationToken;
        using HttpRequestMessage request = new(method, new Uri(path, UriKind.Relative)) { Content = content };
        foreach ((string name, string value) in headers)
            Assert.True(request.Headers.TryAddWithoutValidation(name, value));
        using HttpResponseMessage response = await http.SendAsync(request, token);
        await Contract.RequireAsync(response);
        return new NodeAnswer(
            (int)response.StatusCode, response.Content.Headers.ContentType, response.Headers.RetryAfter?.ToString(),
            await response.Content.ReadAsByteArrayAsync(token))
        {
            Length = response.Content.Headers.ContentLength,
            Headers = response.Headers.Concat(response.Content.Headers).ToDictionary(
                static header => header.Key, static header => string.Join(", ", header.Value), StringComparer.OrdinalIgnoreCase),
        };
    }

    public void Dispose() => http.Dispose();
}

/// <summary>A node's HTTP response.</summary>
internal sealed record NodeAnswer(int Code, MediaTypeHeaderValue? ContentType, string? RetryAfter, byte[] Body)
{
    public string Text => Encoding.UTF8.GetString(Body);

    /// <summary>The Content-Length header. For HEAD, this is the length of the omitted body.</summary>
    public long? Length { get; init; }

    /// <summary>All headers, by name.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>The <c>data</c> property of a success response, as JSON.</summary>
    public string Data
    {
        get
        {
            Assert.True(Code is >= 200 and < 300, $"{Code}: {Text}");
            using JsonDocument json = JsonDocument.Parse(Body);
            JsonElement success = json.RootElement.GetProperty("success");
            Assert.Equal(Code, success.GetProperty("code").GetInt32());
            return success.GetProperty("data").GetRawText();
        }
    }

    public SignedMessage Signed
    {
        get
        {
            using JsonDocument json = JsonDocument.Parse(Data);
            return SignedMessage.FromJson(json.RootElement.TryGetProperty("signed", out JsonElement signed) ? signed : json.RootElement);
        }
    }

    /// <summary>Asserts that the response is an error with exactly this envelope (HTTP API 2.1).</summary>
    public void AssertRefused(
        int code, string status, string reason, string message, string metadata = "{}", string domain = "storage.walrus.space")
    {
        Assert.Equal(
            $$$"""{"error":{"status":"{{{status}}}","code":{{{code}}},"message":"{{{message}}}","details":[{"@type":"ErrorInfo","reason":"{{{reason}}}","domain":"{{{domain}}}","metadata":{{{metadata}}}}]}}""",
            Text);
        Assert.Equal((code, "application/json"), (Code, ContentType?.ToString()));
        Assert.Equal(code is 429 or 503 ? "1" : null, RetryAfter);
    }

    /// <summary>Asserts that the response is an error with this reason, and ignores the message.</summary>
    public void AssertRefused(int code, string reason)
    {
        Assert.Contains($"\"reason\":\"{reason}\"", Text, StringComparison.Ordinal);
        Assert.Equal(code, Code);
    }

    /// <summary>
    /// Asserts that the response is a plain-text error, which is sent before the node processes a request (HTTP API 2.2).
    /// </summary>
    public void AssertPlainText(int code, string text) =>
        Assert.Equal((code, "text/plain; charset=utf-8", text), (Code, ContentType?.ToString(), Text));
}
