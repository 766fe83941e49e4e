using System.Collections.Immutable;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Recovery;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Recovery;

/// <summary>Tests that a node attests that a blob is inconsistent if and only if it receives a valid proof (HTTP API 7.6).</summary>
[Collection(NodeCollection.Name)]
public sealed class ProofJudgeTests(NodeFixture fixture)
{
    private static readonly SliverPairIndex Row = new(2);

    private static readonly Dictionary<string, Func<NodeFixture, TestBlob, byte[]>> Proofs = new()
    {
        ["nothing"] = static (_, _) => [],
        ["one byte too many"] = static (_, blob) => [.. Proof(Symbols(blob)), 0],
        ["no symbols"] = static (_, _) => Proof([]),
        ["a symbol too few"] = static (_, blob) => Proof(Symbols(blob)[1..]),
        ["a symbol twice"] = static (_, blob) => Proof(Symbols(blob).SetItem(0, Symbols(blob)[1])),
        ["a symbol under the proof of another"] = static (_, blob) =>
            Proof(Symbols(blob).SetItem(0, Symbols(blob)[0] with { Proof = Symbols(blob)[1].Proof })),
        ["symbols of another blob"] = static (fixture, _) => Proof(Symbols(fixture.NewBlob())),
        ["a sliver that does not exist"] = static (_, blob) => Proof(Symbols(blob), index: 10),
        ["a sliver that is as the metadata say"] = static (_, blob) => Proof(blob.SymbolsOf(new SliverIndex(3), Axis.Primary), index: 3),
    };

    [Fact]
    public async Task Attestations_from_a_quorum_invalidate_the_blob()
    {
        TestBlob blob = await fixture.WithMetadataAsync(fixture.NewBlob().WithWrongRoot(Row));
        List<SignedMessage> signed = [];
        foreach (CommitteeMember member in fixture.Committee.Members)
        {
            using NodeApi api = fixture.Api(member);
            signed.Add((await api.PostAsync(Path(blob), Proof(Symbols(blob)))).Signed);
        }

        await fixture.Network.Holder.SubmitAsync(new InvalidateBlobId(fixture.Certify(new InvalidBlobIdMessage(blob.Id), signed)));
        using NodeApi asked = fixture.Api(fixture.Member);
        Assert.StartsWith("{\"invalid\":", (await asked.GetAsync($"/v1/blobs/{blob.Id}/status")).Data, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("one byte too many")]
    [InlineData("no symbols")]
    [InlineData("a symbol too few")]
    [InlineData("a symbol twice")]
    [InlineData("a symbol under the proof of another")]
    [InlineData("symbols of another blob")]
    [InlineData("a sliver that does not exist")]
    [InlineData("a sliver that is as the metadata say")]
    public async Task An_invalid_proof_is_rejected(string what)
    {
        TestBlob blob = await fixture.WithMetadataAsync(fixture.NewBlob().WithWrongRoot(Row));
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PostAsync(Path(blob), Proofs[what](fixture, blob))).AssertRefused(400, "INVALID_PROOF");
    }

    [Fact]
    public async Task A_node_that_is_stopped_while_verifying_a_proof_does_not_sign_it()
    {
        TestBlob blob = await fixture.WithMetadataAsync(fixture.NewBlob().WithWrongRoot(Row));
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        node.Local.Stopped = true;
        (await node.Api.PostAsync(Path(blob), Proof(Symbols(blob)))).AssertRefused(
            503, "UNAVAILABLE", "UNAVAILABLE", "part of this node is not responding; please try again later");
    }

    private static string Path(TestBlob blob) => $"/v1/blobs/{blob.Id}/inconsistencyProof/primary";

    private static ImmutableArray<RecoverySymbol> Symbols(TestBlob blob) => blob.SymbolsOf(new SliverIndex(Row.Value), Axis.Primary);

    private static byte[] Proof(ImmutableArray<RecoverySymbol> symbols, int? index = null) =>
        new InconsistencyProof(Axis.Primary, new SliverIndex(index ?? Row.Value), symbols).ToBytes();
}
