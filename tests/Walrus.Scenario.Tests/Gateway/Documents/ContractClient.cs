using System.Net.Http.Headers;
using System.Text;
using Walrus.Network.Support.Gateway.Documents;

namespace Walrus.Scenario.Tests.Gateway.Documents;

/// <summary>Calls a gateway and validates every response against its OpenAPI document.</summary>
internal sealed class ContractClient(HttpClient http, ApiContract contract)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>Returns a client for another gateway that uses the same document.</summary>
    public ContractClient Of(HttpClient other) => new(other, contract);

    /// <summary>Sends a <c>GET</c> request, and also a <c>HEAD</c> request if the operation supports it.</summary>
    public async Task ReadAsync(int status, string path, params (string Name, string Value)[] headers)
    {
        await SendAsync(status, HttpMethod.Get, path, null, headers);
        if (path.StartsWith('?') || contract.Knows(HttpMethod.Head, path.Split('?')[0]))
            await SendAsync(status, HttpMethod.Head, path, null, headers);
    }

    /// <summary>Sends several requests concurrently, because each response is slow.</summary>
    public async Task ReadTogetherAsync(int status, IEnumerable<string> paths)
    {
        foreach (HttpResponseMessage answer in await Task.WhenAll(
            paths.Select(path => http.GetAsync(new Uri(path, UriKind.Relative), Test))))
        {
            using (answer)
                await contract.CheckAsync(status, answer);
        }
    }

    /// <summary>Sends a request and checks that the response has the given status.</summary>
    /// <returns>The response's <c>Location</c> header.</returns>
    public async Task<string?> SendAsync(
        int status, HttpMethod method, string path, HttpContent? body, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(method, path) { Content = body };
        // Do not send a body that will be rejected, because the connection would be closed partway through it.
        request.Headers.ExpectContinue = body is not null;
        foreach ((string name, string value) in headers)
            Assert.True(request.Headers.TryAddWithoutValidation(name, value));
        using HttpResponseMessage answer = await http.SendAsync(request, Test);
        await contract.CheckAsync(status, answer);
        return answer.Headers.Location?.ToString();
    }

    /// <summary>Creates a body with the given content type.</summary>
    public static HttpContent Body(byte[] bytes, string type = "application/octet-stream") =>
        new ByteArrayContent(bytes) { Headers = { ContentType = MediaTypeHeaderValue.Parse(type) } };

    /// <summary>Creates a JSON body.</summary>
    public static HttpContent Json(string text) => Body(Encoding.UTF8.GetBytes(text), "application/json");
}
