using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Walrus.Gateway.Administration;
using Walrus.Testing;

namespace Walrus.Network.Tests.Gateway.Administration;

public sealed class AdminTests(AdminTests.OwnNetwork fixture) : IClassFixture<AdminTests.OwnNetwork>
{
    private const string Token = "a-token-of-this-test";

    [Theory]
    [InlineData(null)]
    [InlineData("Bearer")]
    [InlineData("Bearer a-token-of-this-tesT")]
    [InlineData("Basic a-token-of-this-test")]
    public async Task Requests_without_a_valid_token_return_401_and_change_nothing(string? authorization)
    {
        foreach ((HttpMethod method, string path) in
            new[] { (HttpMethod.Get, "nodes"), (HttpMethod.Post, "nodes/1/drain"), (HttpMethod.Post, "gateway/drain") })
        {
            using HttpResponseMessage answer = await SendAsync(method, path, authorization);
            Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);
            Assert.Equal("Bearer", answer.Headers.WwwAuthenticate.ToString());
            Assert.False(answer.Headers.Contains("Access-Control-Allow-Origin"));
        }

        Assert.Equal(HttpStatusCode.OK, await HealthAsync());
        Assert.Equal("running", await StateOfAsync(1));
    }

    [Fact]
    public async Task The_node_list_matches_the_development_node_list()
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, "nodes");
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        string[] seen = Nodes(await answer.Content.ReadAsStringAsync());
        Assert.Equal(10, seen.Length);
        Assert.Equal(Nodes(await fixture.Network.Gateway.GetStringAsync(new Uri("/dev/v1/nodes", UriKind.Relative))), seen);
    }

    /// <summary>Up to 3 of the 10 shards may be unavailable. Node 5 runs in a different process from the gateway.</summary>
    [Fact]
    public async Task Nodes_can_be_drained_while_uploads_keep_a_quorum()
    {
        foreach (int node in new[] { 4, 5, 6 })
            await AssertAnswerAsync(HttpStatusCode.OK, $"nodes/{node}/drain");
        Assert.Equal("stopped", await StateOfAsync(5));
        Assert.Contains("QUORUM_AT_RISK", await AssertAnswerAsync(HttpStatusCode.BadRequest, "nodes/7/drain"), StringComparison.Ordinal);
        Assert.Equal("running", await StateOfAsync(7));
        await AssertAnswerAsync(HttpStatusCode.OK, "nodes/7/drain?force=true");
        Assert.Equal("stopped", await StateOfAsync(7));
        await AssertAnswerAsync(HttpStatusCode.OK, "nodes/7/drain");
        await AssertAnswerAsync(HttpStatusCode.NotFound, "nodes/99/drain");
        Assert.Contains("resume it first", await AssertAnswerAsync(HttpStatusCode.BadRequest, "nodes/7/scrub"), StringComparison.Ordinal);
        foreach (int node in new[] { 4, 5, 6, 7 })
            await AssertAnswerAsync(HttpStatusCode.OK, $"nodes/{node}/resume");
        Assert.Equal("running", await StateOfAsync(5));
    }

    [Theory]
    [InlineData("nodes/99/drain?force=true", HttpStatusCode.NotFound)]
    [InlineData("nodes/99/scrub", HttpStatusCode.NotFound)]
    [InlineData("nodes/1/drain?force=maybe", HttpStatusCode.BadRequest)]
    [InlineData("nodes/1/drain?forced=true", HttpStatusCode.BadRequest)]
    public async Task Unknown_nodes_and_malformed_queries_are_rejected(string path, HttpStatusCode expected) =>
        await AssertAnswerAsync(expected, path);

    [Fact]
    public async Task A_drained_gateway_is_unhealthy_but_still_serves_requests()
    {
        await AssertAnswerAsync(HttpStatusCode.OK, "gateway/drain");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, await HealthAsync());
        StoredBlob blob = await fixture.Network.Client.StoreAsync(new byte[] { 1, 2, 3 }, epochs: 1);
        Assert.Equal([1, 2, 3], await fixture.Network.Client.ReadAsync(blob.BlobId));
        await AssertAnswerAsync(HttpStatusCode.OK, "gateway/resume");
        Assert.Equal(HttpStatusCode.OK, await HealthAsync());
    }

    private async Task<string> AssertAnswerAsync(HttpStatusCode expected, string path)
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Post, path);
        string body = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.StatusCode == expected, $"{path}: {answer.StatusCode} {body}");
        return body;
    }

    /// <summary>Returns the fields of each node that do not change over time.</summary>
    private static string[] Nodes(string answer) => [.. JsonElement.Parse(answer).GetProperty("nodes").EnumerateArray()
        .Select(
            static node => $"{node.GetProperty("id")} {node.GetProperty("name")} {node.GetProperty("url")} {node.GetProperty("shards")}")];

    private async Task<string?> StateOfAsync(int index)
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, "nodes");
        return JsonElement.Parse(await answer.Content.ReadAsStringAsync()).GetProperty("nodes")[index]
            .GetProperty("state").GetString();
    }

    private async Task<HttpStatusCode> HealthAsync()
    {
        using HttpResponseMessage answer = await fixture.Network.Gateway.GetAsync(new Uri("/health", UriKind.Relative));
        return answer.StatusCode;
    }

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, string? authorization = $"Bearer {Token}")
    {
        using HttpRequestMessage request = new(method, $"/admin/v1/{path}");
        if (authorization is not null)
            request.Headers.Authorization = AuthenticationHeaderValue.Parse(authorization);
        return await fixture.Network.Gateway.SendAsync(request);
    }

    /// <summary>
    /// A separate network, because these tests stop its nodes. Half of the nodes run in a different process from the gateway.
    /// </summary>
    public sealed class OwnNetwork : IAsyncLifetime
    {
        public WalrusNetwork Network { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Assert.True(AdminToken.TryCreate(Token, out AdminToken? token));
            Network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 2, Seed = 5, AdminToken = token });
        }

        public async ValueTask DisposeAsync() => await Network.DisposeAsync();
    }
}
