using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Client.Http;
using Walrus.Client.Text;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Chains;

/// <summary>A JSON-RPC client over HTTP, with timeouts. Providers put API keys in the URL, so messages show only its host.</summary>
internal sealed class RpcClient : IDisposable
{
    private const int MaxAnswerBytes = 32 << 20, MaxMessageLength = 300, MinSecret = 6, TooManyRequests = 429;

    private static readonly char[] UrlSeparators = ['/', '?', '&', '=', ':'];
    private static readonly string[] RateLimitWords = ["rate limit", "rate exceeded", "too many requests"];

    private readonly HttpClient _http;
    private readonly Uri _url;

    public RpcClient(Uri url, TimeSpan timeout)
    {
        _url = url;
        // Disable tracing, because a trace would record the whole URL.
        _http = new HttpClient(HttpHandlers.Create(static sockets => sockets.ActivityHeadersPropagator = null))
        {
            Timeout = timeout,
            MaxResponseContentBufferSize = MaxAnswerBytes,
        };
        if (url.UserInfo.Length > 0)
        {
            string credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo)));
            _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", credentials);
        }
    }

    public string Name => $"{_url.Scheme}://{_url.Authority}";

    /// <exception cref="ChainUnreachableException">The server did not respond, or the response is malformed.</exception>
    /// <exception cref="RpcException">The server returned an error.</exception>
    public async Task<T> QueryAsync<T>(string method, JsonArray parameters, Func<JsonElement, T> read, CancellationToken cancellationToken)
    {
        JsonObject request = new() { ["jsonrpc"] = "2.0", ["id"] = 1, ["method"] = method, ["params"] = parameters };
        (int status, byte[] body) = await PostAsync(request.ToJsonString(), method != "eth_sendRawTransaction", cancellationToken);
        if (status == TooManyRequests)
            throw new RateLimitException($"The chain at {Name} refused {method}: too many requests (HTTP {status}).");
        try
        {
            using var answer = JsonDocument.Parse(body);
            return answer.RootElement.TryGetProperty("error", out JsonElement error) && error.ValueKind != JsonValueKind.Null
                ? throw ToException(method, error)
                : read(answer.RootElement.GetProperty("result"));
        }
        catch (Exception ex)
            when (ex is JsonException or FormatException or OverflowException or InvalidOperationException or KeyNotFoundException)
        {
            throw new ChainUnreachableException($"The chain at {Name} gave no valid response to {method} (HTTP {status}).", ex);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<(int Status, byte[] Body)> PostAsync(string json, bool mayRepeat, CancellationToken cancellationToken)
    {
        try
        {
            using StringContent content = new(json, new MediaTypeHeaderValue("application/json"));
            using HttpResponseMessage response = await _http.PostAsync(_url, content, cancellationToken);
            return ((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellationToken));
        }
        catch (HttpRequestException ex) when (mayRepeat && ex.InnerException is IOException)
        {
            // The server may close an idle connection just as the client reuses it.
            return await PostAsync(json, mayRepeat: false, cancellationToken);
        }
        catch (Exception ex) when (ConnectionFailure.IsBrokenOrTimedOut(ex, cancellationToken))
        {
            string cause = ex is OperationCanceledException
                ? $"no response within {_http.Timeout.TotalSeconds:0.#} s"
                : ConnectionFailure.Describe(ex).TrimEnd('.');
            throw new ChainUnreachableException($"The chain at {Name} cannot be reached: {cause}.", ex);
        }
    }

    private ChainException ToException(string method, JsonElement error)
    {
        string text = (error.GetProperty("message").GetString() ?? "").TrimEnd('.');
        foreach (string secret in $"{_url.UserInfo}{_url.PathAndQuery}".Split(UrlSeparators).Where(static part => part.Length >= MinSecret))
            text = text.Replace(secret, "…", StringComparison.Ordinal);
        string message = $"The chain at {Name} refused {method}: {text[..Math.Min(text.Length, MaxMessageLength)].Visible()}.";
        if (Says("revert"))
            return new RpcException(message, ReadRevertData(error));
        return RateLimitWords.Any(Says) ? new RateLimitException(message) : new RpcException(message);

        bool Says(string words) => text.Contains(words, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Reads the revert data of an error. Most servers put it in <c>data</c>, but Hardhat puts it in <c>data.data</c>.</summary>
    private static byte[] ReadRevertData(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object when json.TryGetProperty("data", out JsonElement inner) => ReadRevertData(inner),
        JsonValueKind.String when json.GetString() is ['0', 'x', ..] hex => Hex.ToBytes(hex),
        _ => [],
    };
}
