using System.Net;
using System.Text;
using System.Text.Json;

namespace Walrus.Evm.Tests;

/// <summary>Stands between a keeper and its chain, so that a test can see and refuse its requests.</summary>
internal sealed class RpcProxy : IAsyncDisposable
{
    private readonly HttpListener _listener = new();
    private readonly HttpClient _chain;
    private readonly Task _serving;

    public RpcProxy(Uri chain)
    {
        _chain = new HttpClient { BaseAddress = chain };
        _listener.Prefixes.Add($"http://127.0.0.1:{Port}/");
        _listener.Start();
        _serving = ServeAsync();
    }

    public int Port { get; } = FreePorts.Take();

    /// <summary>Gets each request's method and parameters. Returns an error message, or null to pass it on.</summary>
    public Func<string, JsonElement, Task<string?>> Before { get; set; } = static (_, _) => Task.FromResult<string?>(null);

    /// <summary>Runs when the chain has answered, and the keeper does not know it yet.</summary>
    public Func<string, Task> After { get; set; } = static _ => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _chain.Dispose();
    }

    private async Task ServeAsync()
    {
        while (true)
            _ = AnswerAsync(await _listener.GetContextAsync());
    }

    private async Task AnswerAsync(HttpListenerContext http)
    {
        using HttpListenerResponse response = http.Response;
        using StreamReader reader = new(http.Request.InputStream);
        string text = await reader.ReadToEndAsync();
        var request = JsonElement.Parse(text);
        string method = request.GetProperty("method").GetString()!;
        byte[] answer;
        if (await Before(method, request.GetProperty("params")) is { } message)
        {
            answer = JsonSerializer.SerializeToUtf8Bytes(new { jsonrpc = "2.0", id = 1, error = new { code = -32005, message } });
        }
        else
        {
            using StringContent content = new(text, Encoding.UTF8, "application/json");
            using HttpResponseMessage passed = await _chain.PostAsync("", content);
            answer = await passed.Content.ReadAsByteArrayAsync();
            await After(method);
        }

        response.ContentLength64 = answer.Length;
        await response.OutputStream.WriteAsync(answer);
    }
}
