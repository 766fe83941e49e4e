using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Walrus.Evm.Tests;

/// <summary>Stands between a keeper and its chain, so that a test can see and refuse its requests.</summary>
internal sealed class RpcProxy : IAsyncDisposable
{
    private readonly WebApplication _server;
    private readonly HttpClient _chain;

    public RpcProxy(Uri chain)
    {
        _chain = new HttpClient { BaseAddress = chain };
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, Port));
        _server = builder.Build();
        _server.Run(AnswerAsync);
    }

    public int Port { get; } = FreePorts.Take();

    /// <summary>Gets each request's method and parameters. Returns an error message, or null to pass it on.</summary>
    public Func<string, JsonElement, Task<string?>> Before { get; set; } = static (_, _) => Task.FromResult<string?>(null);

    /// <summary>Runs when the chain has answered, and the keeper does not know it yet.</summary>
    public Func<string, Task> After { get; set; } = static _ => Task.CompletedTask;

    public Task StartAsync() => _server.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _chain.Dispose();
    }

    private async Task AnswerAsync(HttpContext http)
    {
        using StreamReader reader = new(http.Request.Body);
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

        http.Response.ContentLength = answer.Length;
        await http.Response.Body.WriteAsync(answer);
    }
}
