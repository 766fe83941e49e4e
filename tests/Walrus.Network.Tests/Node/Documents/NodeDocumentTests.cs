using Walrus.Network.Support.Gateway.Documents;
using Walrus.Network.Tests.Node.Support;
using Walrus.Node.Documents;

namespace Walrus.Network.Tests.Node.Documents;

[Collection(NodeCollection.Name)]
public sealed class NodeDocumentTests(NodeFixture fixture)
{
    [Fact]
    public void The_OpenAPI_document_matches_the_routes() =>
        Assert.Equal(ApiContract.CallsOf(fixture.RoutesOf(fixture.Member).Endpoints), new ApiContract(NodeDocument.Create()).Calls);

    [Fact]
    public void Every_example_is_valid() => Assert.Empty(new ApiContract(NodeDocument.Create()).WrongExamples);

    [Fact]
    public async Task A_node_serves_its_API_document_as_HTML_and_JSON()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        NodeAnswer page = await api.GetAsync("/v1/api"), document = await api.GetAsync("/openapi/v1.json");
        Assert.Equal((200, "text/html"), (page.Code, page.ContentType?.MediaType));
        Assert.Contains("PUT /v1/blobs/{blob_id}/metadata", page.Text, StringComparison.Ordinal);
        Assert.Equal(NodeDocument.Create().ToUtf8(), document.Body);
    }
}
