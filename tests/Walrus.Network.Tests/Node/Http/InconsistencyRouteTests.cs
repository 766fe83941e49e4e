using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Recovery;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests the format of an attestation (HTTP API 7.6). <see cref="ProofJudgeTests"/> covers proof validation.</summary>
[Collection(NodeCollection.Name)]
public sealed class InconsistencyRouteTests(NodeFixture fixture)
{
    private static readonly SliverIndex Row = new(2);

    [Fact]
    public async Task An_attestation_is_not_wrapped_in_a_signed_property()
    {
        TestBlob blob = await fixture.WithMetadataAsync(fixture.NewBlob().WithWrongRoot(new SliverPairIndex(Row.Value)));
        string text = (await PostAsync(blob)).Text;
        Assert.Matches(
            """^{"success":{"code":200,"data":{"serializedMessage":"AgAD[A-Za-z0-9+/]+=*","signature":"[A-Za-z0-9+/]{128}"}}}$""", text);
    }

    [Fact]
    public async Task A_proof_is_rejected_if_the_node_has_no_metadata()
    {
        TestBlob blob = fixture.NewBlob();
        (await PostAsync(blob))
            .AssertRefused(400, "FAILED_PRECONDITION", "METADATA_NOT_FOUND", $"this node has no metadata of blob {blob.Id}");
    }

    private async Task<NodeAnswer> PostAsync(TestBlob blob)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        InconsistencyProof proof = new(Axis.Primary, Row, blob.SymbolsOf(Row, Axis.Primary));
        return await api.PostAsync($"/v1/blobs/{blob.Id}/inconsistencyProof/primary", proof.ToBytes());
    }
}
