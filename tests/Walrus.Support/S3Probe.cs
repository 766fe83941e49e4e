using System.Net;
using Walrus.Client.S3;

namespace Walrus.Support;

/// <summary>Sends signed S3 requests to a running server, using the endpoint and key that the server wrote to its data folder.</summary>
internal sealed class S3Probe(string data)
{
    public Dictionary<string, string> Variables { get; } =
        File.ReadLines(Path.Combine(data, "s3.env")).Select(static line => line.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => pair[1]);

    /// <summary>The clock that dates the signatures.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public async Task<string> SendAsync(
        HttpMethod method, string path, byte[]? body = null, HttpStatusCode expected = HttpStatusCode.OK,
        Dictionary<string, string>? query = null,
        Dictionary<string, string>? headers = null)
    {
        S3Signer signer = new(
            new Uri(Variables["AWS_ENDPOINT_URL"]), Variables["AWS_ACCESS_KEY_ID"],
            Variables["AWS_SECRET_ACCESS_KEY"], Clock);
        using HttpClient http = new();
        using HttpRequestMessage request = signer.CreateRequest(method, path, query, headers, body);
        using HttpResponseMessage response = await http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode == expected, $"{method} {path}: {response.StatusCode} {text}");
        return text;
    }
}
