using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Gateway.Documents;
using Walrus.Hosting.Gateway;

namespace Walrus.Gateway.Tests.Documents;

[Collection(GatewayCollection.Name)]
public sealed class ApiDocumentTests(GatewayFixture fixture)
{
    [Fact]
    public void The_document_and_the_routes_agree()
    {
        WebApplication application = fixture.Network.Services(0).GetRequiredService<GatewayHost>().Application;
        Assert.Equal(
            ApiContract.CallsOf(((IEndpointRouteBuilder)application).DataSources.SelectMany(static source => source.Endpoints)),
            new ApiContract(GatewayDocument.Create()).Calls);
    }

    [Fact]
    public void Every_example_is_valid() => Assert.Empty(new ApiContract(GatewayDocument.Create()).WrongExamples);

    [Theory]
    [InlineData("readBlob", "blob_id")]
    [InlineData("storeBlob", "epochs")]
    [InlineData("storeQuilt", "epochs")]
    [InlineData("relayBlob", "blob_id")]
    public void Sample_calls_have_only_what_every_such_call_needs(string operation, string parameter) =>
        Assert.Equal([parameter], new ApiContract(GatewayDocument.Create()).SampleOf(operation));

    [Fact]
    public async Task The_page_shows_every_operation_and_loads_nothing_from_elsewhere()
    {
        string page = await TextAsync("/v1/api", "text/html");
        using JsonDocument document = await DocumentAsync();
        foreach (JsonProperty path in document.RootElement.GetProperty("paths").EnumerateObject())
            Assert.All(path.Value.EnumerateObject(), operation =>
                Assert.Contains($"{operation.Name.ToUpperInvariant()} {path.Name}", page, StringComparison.Ordinal));
        Match[] loaded = Regex.Matches(page, "(?:src|href)=\"([^\"]+)\"|from '([^']+)'").ToArray();
        Assert.NotEmpty(loaded);
        Assert.All(loaded, static link => Assert.DoesNotContain("//", link.Value, StringComparison.Ordinal));
        await TextAsync("/v1/api/scalar.js", "text/javascript");
    }

    [Theory]
    [InlineData("/v1/api")]
    [InlineData("/openapi/v1.json")]
    public async Task Page_and_document_have_headers_alone_for_those_who_check_links(string path)
    {
        using HttpRequestMessage request = new(HttpMethod.Head, new Uri(path, UriKind.Relative));
        using HttpResponseMessage answer = await fixture.Http.SendAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        Assert.True(answer.Content.Headers.ContentLength > 0);
    }

    private async Task<JsonDocument> DocumentAsync() => JsonDocument.Parse(await TextAsync("/openapi/v1.json", "application/json"));

    private async Task<string> TextAsync(string path, string type)
    {
        using HttpResponseMessage answer =
            await fixture.Http.GetAsync(new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
        Assert.Equal((HttpStatusCode.OK, type), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        return await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
    }
}
