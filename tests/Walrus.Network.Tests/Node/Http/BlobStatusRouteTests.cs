using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests the exact JSON of every blob status (HTTP API 7.4).</summary>
[Collection(NodeCollection.Name)]
public sealed class BlobStatusRouteTests(NodeFixture fixture)
{
    private const string Event = """{"txDigest":"[1-9A-HJ-NP-Za-km-z]{43,44}","eventSeq":"\d+"}""";

    [Fact]
    public async Task Unknown_and_expired_blobs_are_reported_as_nonexistent()
    {
        Assert.Equal("\"nonexistent\"", await StatusAsync(fixture.NewBlob()));
        Assert.Equal("\"nonexistent\"", await StatusAsync(fixture.Ended));
    }

    [Fact]
    public async Task The_status_of_a_permanent_blob_includes_its_end_epoch_and_event()
    {
        const int Seed = 900;
        StoredBlob stored = await fixture.Network.Client.StoreAsync(TestBlob.BytesOf(Seed, 500), epochs: 4, permanent: true);
        TestBlob blob = TestBlob.Of(fixture.Parameters, Seed, 500);
        Assert.Equal(stored.BlobId, blob.Id);
        Assert.Matches(
            $$$"""^{"permanent":{"endEpoch":7,"isCertified":true,"statusEvent":{{{Event}}},"deletableCounts":{"count_deletable_total":0,"count_deletable_certified":0},"initialCertifiedEpoch":3}}$""",
            await StatusAsync(blob));
    }

    [Fact]
    public async Task The_status_of_a_deletable_blob_includes_its_object_counts()
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob, deletable: true);
        await fixture.RegisterAsync(blob, deletable: true);
        Assert.Equal(
            """{"deletable":{"initialCertifiedEpoch":null,"deletableCounts":{"count_deletable_total":2,"count_deletable_certified":0}}}""",
            await StatusAsync(blob));
        Assert.Equal(
            """{"deletable":{"initialCertifiedEpoch":1,"deletableCounts":{"count_deletable_total":1,"count_deletable_certified":1}}}""",
            await StatusAsync(fixture.Old));
    }

    [Fact]
    public async Task An_inconsistent_blob_is_reported_as_invalid()
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        await fixture.Network.Holder.SubmitAsync(new InvalidateBlobId(fixture.Certify(new InvalidBlobIdMessage(blob.Id))));
        Assert.Matches($$$"""^{"invalid":{"event":{{{Event}}}}}$""", await StatusAsync(blob));
    }

    private async Task<string> StatusAsync(TestBlob blob)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        return (await api.GetAsync($"/v1/blobs/{blob.Id}/status")).Data;
    }
}
