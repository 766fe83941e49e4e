using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Gateway.Documents;
using Walrus.Hosting.Gateway;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Documents;

namespace Walrus.Network.Tests.Gateway.Documents;

[Collection(GatewayCollection.Name)]
public sealed class ApiDocumentTests(GatewayFixture fixture)
{
    [Fact]
    public void The_document_matches_the_mapped_routes()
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
    public void Sample_requests_include_only_the_essential_parameters(string operation, string parameter) =>
        Assert.Equal([parameter], new ApiContract(GatewayDocument.Create()).SampleOf(operation));

    [Fact]
    public async Task The_page_lists_every_operation_and_loads_no_external_resources()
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
    public async Task The_page_and_the_document_support_head_requests(string path)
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
