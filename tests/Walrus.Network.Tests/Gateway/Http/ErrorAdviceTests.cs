using System.Net;
using Walrus.Network.Support.Gateway;

namespace Walrus.Network.Tests.Gateway.Http;

/// <summary>Tests that a request that matches no route gets a response that suggests the correct call.</summary>
[Collection(GatewayCollection.Name)]
public sealed class ErrorAdviceTests(GatewayFixture fixture)
{
    [Theory]
    [InlineData("POST", "/v1/blobs", HttpStatusCode.MethodNotAllowed, "curl -X PUT --data-binary @FILE {0}v1/blobs")]
    [InlineData("PUT", "/v1/blobs/hello.txt", HttpStatusCode.MethodNotAllowed, "curl -X PUT --data-binary @FILE {0}v1/blobs")]
    [InlineData("GET", "/v1/blobs", HttpStatusCode.MethodNotAllowed, "curl {0}v1/blobs/BLOB_ID")]
    [InlineData("DELETE", "/v1/blobs/x", HttpStatusCode.MethodNotAllowed, "walrus delete")]
    [InlineData("POST", "/v1/quilts", HttpStatusCode.MethodNotAllowed, "curl -X PUT -F NAME=@FILE {0}v1/quilts")]
    [InlineData("PUT", "/v1/ledger/info", HttpStatusCode.MethodNotAllowed, "GET")]
    [InlineData("GET", "/v2/%1b%5b2J", HttpStatusCode.NotFound, "There is nothing at /v2/%1B%5B2J. All calls: {0}v1/api")]
    public async Task Unmatched_requests_get_a_one_line_usage_hint(string method, string path, HttpStatusCode code, string expected)
    {
        using HttpRequestMessage request = new(new HttpMethod(method), path);
        using HttpResponseMessage answer = await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
        string said = await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.Equal((code, "text/plain"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        Assert.Contains(
            expected.Replace("{0}", fixture.Http.BaseAddress!.ToString(), StringComparison.Ordinal), said, StringComparison.Ordinal);
        Assert.Equal(said.Length - 1, said.IndexOf('\n', StringComparison.Ordinal));
        Assert.Equal("no-store", answer.Headers.NonValidated["Cache-Control"].ToString());
        Assert.Equal(code == HttpStatusCode.MethodNotAllowed, answer.Content.Headers.Allow.Count > 0);
    }

    [Fact]
    public async Task Posting_a_form_suggests_the_quilt_route()
    {
        using MultipartFormDataContent form = new() { { new StringContent("hello"), "file" } };
        using HttpResponseMessage answer =
            await fixture.Http.PostAsync(new Uri("/v1/blobs", UriKind.Relative), form, TestContext.Current.CancellationToken);
        Assert.Contains(
            "/v1/quilts", await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST", "/v1/blobs", HttpStatusCode.MethodNotAllowed)]
    [InlineData("PUT", "/v2", HttpStatusCode.NotFound)]
    [InlineData("POST", "/v1alpha/blobs/concat", HttpStatusCode.RequestEntityTooLarge)]
    public async Task A_client_that_is_still_sending_a_body_receives_the_error(string method, string path, HttpStatusCode code)
    {
        using HttpRequestMessage request = new(new HttpMethod(method), path) { Content = new ByteArrayContent(new byte[30_000_000]) };
        request.Content.Headers.ContentType = new("application/json");
        using HttpResponseMessage answer = await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(code, answer.StatusCode);
        Assert.NotEmpty(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_browser_is_redirected_from_the_root_to_the_API_page()
    {
        using HttpRequestMessage request = new(HttpMethod.Get, "/") { Headers = { { "Accept", "text/html" } } };
        using HttpResponseMessage answer = await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal((HttpStatusCode.OK, "/v1/api"), (answer.StatusCode, answer.RequestMessage!.RequestUri!.AbsolutePath));
    }

    [Fact]
    public async Task A_trailing_slash_is_ignored()
    {
        using HttpResponseMessage answer = await fixture.Http.PutAsync(
            new Uri("/v1/blobs/", UriKind.Relative), new ByteArrayContent([1]), TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }
}
