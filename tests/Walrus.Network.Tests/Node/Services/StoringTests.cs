using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Services;

/// <summary>Tests that a node stores, confirms and serves the uploads that it accepts (HTTP API 7.1 to 7.4).</summary>
[Collection(NodeCollection.Name)]
public sealed class StoringTests(NodeFixture fixture)
{
    private BlsPublicKey Key => BlsPublicKey.Parse(fixture.Member.PublicKey.Span);

    [Fact]
    public async Task An_uploaded_blob_is_stored_confirmed_and_served()
    {
        TestBlob blob = fixture.NewBlob();
        using NodeApi api = fixture.Api(fixture.Member);
        Assert.Equal("\"nonexistent\"", (await api.GetAsync($"/v1/blobs/{blob.Id}/status")).Data);
        await fixture.RegisterAsync(blob);
        await fixture.UploadAsync(blob, fixture.Member);

        Assert.Equal(BcsFormat.ToBytes(blob.Metadata.WithId()), (await api.GetAsync(NodeApi.Metadata(blob.Id))).Body);
        Assert.Equal("\"stored\"", (await api.GetAsync($"{NodeApi.Metadata(blob.Id)}/status")).Data);
        Assert.Equal((200, "\"metadata already stored\""), CodeAndData(await api.PutAsync(NodeApi.Metadata(blob.Id), blob.MetadataBytes)));
        foreach (SliverPairIndex pair in fixture.Committee.PairsOf(fixture.Member, blob.Id))
        {
            string path = NodeApi.Sliver(blob.Id, pair, Axis.Secondary);
            Assert.Equal(blob.SliverBytes(pair, Axis.Secondary), (await api.GetAsync(path)).Body);
            Assert.Equal("\"stored\"", (await api.GetAsync($"{path}/status")).Data);
            Assert.Equal((200, "\"sliver already stored\""), CodeAndData(await api.PutAsync(path, blob.SliverBytes(pair, Axis.Secondary))));
        }

        ProtocolMessage confirmed = (await api.GetAsync($"/v1/blobs/{blob.Id}/confirmation/permanent")).Signed.Verify(Key);
        Assert.Equal(new ProtocolMessage(fixture.Committee.Epoch, new StorageConfirmation(blob.Id, BlobPersistence.Permanent)), confirmed);
        Assert.Matches(
            """^{"permanent":{"endEpoch":6,"isCertified":false,.*"initialCertifiedEpoch":null}}$""",
            (await api.GetAsync($"/v1/blobs/{blob.Id}/status")).Data);
    }

    [Fact]
    public async Task A_deletable_blob_is_confirmed_only_for_its_own_object()
    {
        TestBlob blob = fixture.NewBlob(), other = fixture.NewBlob();
        ObjectId registered = await fixture.RegisterAsync(blob, deletable: true),
            foreign = await fixture.RegisterAsync(other, deletable: true);
        await fixture.UploadAsync(blob, fixture.Member);
        using NodeApi api = fixture.Api(fixture.Member);
        string path = $"/v1/blobs/{blob.Id}/confirmation";
        ProtocolMessage confirmed = (await api.GetAsync($"{path}/deletable/{registered}")).Signed.Verify(Key);
        Assert.Equal(new StorageConfirmation(blob.Id, BlobPersistence.Deletable(registered)), confirmed.Body);
        (await api.GetAsync($"{path}/deletable/{foreign}")).AssertRefused(
            400, "FAILED_PRECONDITION", "NOT_REGISTERED", $"blob {blob.Id} is not registered as the deletable object {foreign}");
        (await api.GetAsync($"{path}/permanent")).AssertRefused(
            400, "FAILED_PRECONDITION", "NOT_REGISTERED", $"blob {blob.Id} is not registered as permanent");
    }

    [Fact]
    public async Task A_confirmation_waits_for_the_registration()
    {
        TestBlob blob = fixture.NewBlob();
        using NodeApi api = fixture.Api(fixture.Member);
        Task<NodeAnswer> waiting = api.GetAsync($"/v1/blobs/{blob.Id}/confirmation/permanent?wait_for_registration=true");
        await fixture.RegisterAsync(blob);
        (await waiting).AssertRefused(400, "MISSING_SLIVERS");
    }

    [Fact]
    public async Task Health_lists_the_shards_assigned_to_the_node()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        string health = (await api.GetAsync("/v1/health?detailed=true")).Data;
        Assert.Contains($"\"epoch\":{fixture.Committee.Epoch},\"publicKey\":\"{Convert.ToBase64String(fixture.Member.PublicKey.Span)}\",\"nodeStatus\":\"Active\"", health, StringComparison.Ordinal);
        string shards = string.Join(',', fixture.Member.Shards.Select(static shard => $$"""{"shard":{{shard}},"status":"ready"}"""));
        Assert.Contains($"\"shardDetail\":{{\"owned\":[{shards}]", health, StringComparison.Ordinal);
    }

    private static (int, string) CodeAndData(NodeAnswer answer) => (answer.Code, answer.Data);
}
