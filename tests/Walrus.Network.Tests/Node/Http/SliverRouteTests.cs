using System.Net.Http.Headers;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Services;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>
/// Tests when slivers are accepted and served (HTTP API 7.2). <see cref="SliverGuardTests"/> covers their validation.
/// </summary>
[Collection(NodeCollection.Name)]
public sealed class SliverRouteTests(NodeFixture fixture)
{
    [Theory]
    [InlineData(null)]
    [InlineData("application/json")]
    public async Task The_content_type_of_a_sliver_upload_is_ignored(string? type)
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        using NodeApi api = fixture.Api(fixture.Member);
        ByteArrayContent body = new(blob.SliverBytes(pair, Axis.Secondary));
        body.Headers.ContentType = type is null ? null : MediaTypeHeaderValue.Parse(type);
        NodeAnswer answer = await api.SendAsync(HttpMethod.Put, NodeApi.Sliver(blob.Id, pair, Axis.Secondary), body);
        Assert.Equal((201, "\"sliver stored successfully\""), (answer.Code, answer.Data));
    }

    [Theory]
    [InlineData("GET", "")]
    [InlineData("PUT", "")]
    [InlineData("GET", "/status")]
    public async Task An_out_of_range_pair_index_is_rejected(string method, string rest)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.SendAsync(new HttpMethod(method), NodeApi.Sliver(fixture.Old.Id, new SliverPairIndex(10), Axis.Primary) + rest))
            .AssertRefused(
                400, "INVALID_ARGUMENT", "INDEX_OUT_OF_RANGE", "sliver pair 10 is out of range: the network has 10 shards");
    }

    [Theory]
    [InlineData("")]
    [InlineData("/status")]
    public async Task Reading_a_sliver_of_an_unassigned_shard_is_rejected(string rest)
    {
        SliverPairIndex pair = fixture.PairOf(fixture.Stranger, fixture.Old);
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync(NodeApi.Sliver(fixture.Old.Id, pair, Axis.Primary) + rest)).AssertRefused(400, "SHARD_NOT_ASSIGNED");
    }

    [Fact]
    public async Task Slivers_of_a_blocked_blob_are_refused()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync(NodeApi.Sliver(fixture.Denied.Id, fixture.PairOf(fixture.Member, fixture.Denied), Axis.Primary))).AssertRefused(
            451, "UNAVAILABLE_FOR_LEGAL_REASONS", "FORBIDDEN_BLOB", $"blob {fixture.Denied.Id} is blocked");
    }

    [Fact]
    public async Task Slivers_of_an_expired_blob_are_neither_served_nor_accepted()
    {
        SliverPairIndex pair = fixture.PairOf(fixture.Member, fixture.Ended);
        string path = NodeApi.Sliver(fixture.Ended.Id, pair, Axis.Primary);
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync(path)).AssertRefused(404, "SLIVER_NOT_FOUND");
        (await api.PutAsync(path, fixture.Ended.SliverBytes(pair, Axis.Primary))).AssertRefused(400, "NOT_REGISTERED");
    }

    [Fact]
    public async Task Slivers_of_an_inconsistent_blob_are_rejected()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        await fixture.Network.Holder.SubmitAsync(new InvalidateBlobId(fixture.Certify(new InvalidBlobIdMessage(blob.Id))));
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PutAsync(NodeApi.Sliver(blob.Id, pair, Axis.Primary), blob.SliverBytes(pair, Axis.Primary)))
            .AssertRefused(400, "INVALID_BLOB");
    }
}
