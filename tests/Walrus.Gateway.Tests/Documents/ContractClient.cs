using System.Net.Http.Headers;
using System.Text;

namespace Walrus.Gateway.Tests.Documents;

/// <summary>Calls a gateway, and holds every answer against its document.</summary>
internal sealed class ContractClient(HttpClient http, ApiContract contract)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>Calls another gateway with the same document.</summary>
    public ContractClient Of(HttpClient other) => new(other, contract);

    /// <summary>Asks with <c>GET</c>, and with <c>HEAD</c> where there is that.</summary>
    public async Task ReadAsync(int status, string path, params (string Name, string Value)[] headers)
    {
        await SendAsync(status, HttpMethod.Get, path, null, headers);
        if (path.StartsWith('?') || contract.Knows(HttpMethod.Head, path.Split('?')[0]))
            await SendAsync(status, HttpMethod.Head, path, null, headers);
    }

    /// <summary>Asks for several at once, since each answer takes its time.</summary>
    public async Task ReadTogetherAsync(int status, IEnumerable<string> paths)
    {
        foreach (HttpResponseMessage answer in await Task.WhenAll(
            paths.Select(path => http.GetAsync(new Uri(path, UriKind.Relative), Test))))
        {
            using (answer)
                await contract.CheckAsync(status, answer);
        }
    }

    /// <summary>Sends a request that must be answered with this status.</summary>
    /// <returns>Where the answer points to.</returns>
    public async Task<string?> SendAsync(
        int status, HttpMethod method, string path, HttpContent? body, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(method, path) { Content = body };
        // A body that is refused is not sent: the connection would end in the middle of it.
        request.Headers.ExpectContinue = body is not null;
        foreach ((string name, string value) in headers)
            Assert.True(request.Headers.TryAddWithoutValidation(name, value));
        using HttpResponseMessage answer = await http.SendAsync(request, Test);
        await contract.CheckAsync(status, answer);
        return answer.Headers.Location?.ToString();
    }

    /// <summary>A body of this content type.</summary>
    public static HttpContent Body(byte[] bytes, string type = "application/octet-stream") =>
        new ByteArrayContent(bytes) { Headers = { ContentType = MediaTypeHeaderValue.Parse(type) } };

    /// <summary>A JSON body.</summary>
    public static HttpContent Json(string text) => Body(Encoding.UTF8.GetBytes(text), "application/json");
}
