using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>A proxy between a keeper and its chain, which lets a test observe and reject requests.</summary>
internal sealed class RpcProxy : IAsyncDisposable
{
    private readonly WebApplication _server;
    private readonly HttpClient _chain;

    public RpcProxy(Uri chain)
    {
        _chain = new HttpClient { BaseAddress = chain };
        Faults = new ProviderFaults(ForwardAsync);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, Port));
        _server = builder.Build();
        _server.Run(AnswerAsync);
    }

    public int Port { get; } = FreePorts.Take();

    public Uri Url => new($"http://127.0.0.1:{Port}");

    public ProviderFaults Faults { get; }

    public ConcurrentQueue<(string Method, JsonElement Parameters)> Requests { get; } = new();

    /// <summary>Called with each request's method and parameters. Returns an error message, or null to forward the request.</summary>
    public Func<string, JsonElement, Task<string?>> Before { get; set; } = static (_, _) => Task.FromResult<string?>(null);

    /// <summary>Called after the chain has responded and before the keeper receives the response.</summary>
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
        JsonElement parameters = request.GetProperty("params");
        Requests.Enqueue((method, parameters));
        JsonObject response;
        if (await Before(method, parameters) is { } message)
        {
            response = ProviderFaults.Error(message);
        }
        else
        {
            (http.Response.StatusCode, response) = await Faults.RespondAsync(method, JsonArray.Create(parameters)!);
            await After(method);
        }

        byte[] body = Encoding.UTF8.GetBytes(response.ToJsonString());
        http.Response.ContentLength = body.Length;
        await http.Response.Body.WriteAsync(body);
    }

    private async Task<JsonObject> ForwardAsync(string method, JsonArray parameters)
    {
        JsonObject request = new() { ["jsonrpc"] = "2.0", ["id"] = 1, ["method"] = method, ["params"] = parameters.DeepClone() };
        using StringContent content = new(request.ToJsonString(), Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _chain.PostAsync("", content);
        return JsonNode.Parse(await response.Content.ReadAsStringAsync())!.AsObject();
    }
}
