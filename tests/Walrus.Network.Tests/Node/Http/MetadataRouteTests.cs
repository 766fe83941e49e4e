using System.Net.Http.Headers;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Services;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>
/// Tests when metadata is accepted and served (HTTP API 7.1). <see cref="MetadataGuardTests"/> covers its validation.
/// </summary>
[Collection(NodeCollection.Name)]
public sealed class MetadataRouteTests(NodeFixture fixture)
{
    [Theory]
    [InlineData(null)]
    [InlineData("application/octet-stream")]
    [InlineData("Application/Octet-Stream")]
    public async Task Metadata_is_accepted_as_octet_stream_or_without_a_content_type(string? type)
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        NodeAnswer answer = await PutAsync(blob, type);
        Assert.Equal((201, "\"metadata successfully stored\""), (answer.Code, answer.Data));
    }

    [Theory]
    [InlineData("application/json")]
    [InlineData("text/plain; charset=utf-8")]
    public async Task Metadata_with_another_content_type_is_rejected(string type)
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        (await PutAsync(blob, type)).AssertRefused(
            400, "INVALID_ARGUMENT", "INVALID_CONTENT_TYPE", "the content type of metadata must be application/octet-stream");
    }

    [Fact]
    public async Task Metadata_of_an_expired_blob_is_neither_served_nor_accepted()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync(NodeApi.Metadata(fixture.Ended.Id))).AssertRefused(404, "METADATA_NOT_FOUND");
        (await api.PutAsync(NodeApi.Metadata(fixture.Ended.Id), fixture.Ended.MetadataBytes)).AssertRefused(400, "NOT_REGISTERED");
    }

    private async Task<NodeAnswer> PutAsync(TestBlob blob, string? type)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        ByteArrayContent body = new(blob.MetadataBytes);
        body.Headers.ContentType = type is null ? null : MediaTypeHeaderValue.Parse(type);
        return await api.SendAsync(HttpMethod.Put, NodeApi.Metadata(blob.Id), body);
    }
}
