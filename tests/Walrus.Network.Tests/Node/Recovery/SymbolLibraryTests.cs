using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;
using Walrus.Storage.Slivers;

namespace Walrus.Network.Tests.Node.Recovery;

/// <summary>
/// Tests that a node's symbols can recover other nodes' slivers, and that it serves no symbols from damaged slivers (HTTP API 7.5).
/// </summary>
[Collection(NodeCollection.Name)]
public sealed class SymbolLibraryTests(NodeFixture fixture)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Axis.Primary)]
    [InlineData(Axis.Secondary)]
    public async Task Symbols_of_all_nodes_recover_a_sliver(Axis axis)
    {
        SliverIndex target = new(7);
        List<GeneralRecoverySymbol> symbols = [];
        foreach (CommitteeMember member in fixture.Committee.Members)
        {
            using NodeApi api = fixture.Api(member);
            NodeAnswer answer = await api.GetAsync(
                $"{Path(fixture.Old)}/recoverySymbols?targetSliver={target}&targetType={Name(axis)}&proofAxis={Name(axis.Orthogonal())}");
            symbols.AddRange(Parse(answer.Body));
        }

        Sliver recovered = SliverRecovery.Recover(symbols, axis, target, fixture.Old.Metadata);
        Assert.Equal(fixture.Old.SliverBytes(fixture.Parameters.PairOf(target, axis), axis), recovered.ToBytes());
    }

    [Fact]
    public async Task Symbols_without_proofs_decode_a_systematic_sliver()
    {
        SliverIndex target = new(1);
        List<DecodingSymbol> symbols = [];
        foreach (CommitteeMember member in fixture.Committee.Members)
        {
            using NodeApi api = fixture.Api(member);
            NodeAnswer answer = await api.GetAsync($"{Path(fixture.Old)}/decodingSymbols?targetSlivers={target}&targetType=primary");
            symbols.AddRange(DecodingSymbolListing.FromBytes(answer.Body)[target].Select(static tagged => tagged.Symbol));
        }

        Sliver decoded = SliverRecovery.Decode(symbols, Axis.Primary, target, fixture.Old.Metadata.SymbolSize, fixture.Parameters);
        Assert.Equal(fixture.Old.SliverBytes(new SliverPairIndex(target.Value), Axis.Primary), decoded.ToBytes());
    }

    [Theory]
    [InlineData("recoverySymbols?targetSliver=10&targetType=primary", "RECOVERY_SYMBOL_OUT_OF_RANGE")]
    [InlineData("recoverySymbols?id=1-2&id=2-10", "RECOVERY_SYMBOL_OUT_OF_RANGE")]
    [InlineData("recoverySymbols?id=0-0&id=0-1&id=0-2&id=0-3&id=0-4&id=0-5&id=0-6&id=0-7&id=0-8&id=0-9&id=1-0", "INVALID_FILTER")]
    [InlineData("decodingSymbols?targetSlivers=1&targetSlivers=4&targetType=primary", "RECOVERY_SYMBOL_OUT_OF_RANGE")]
    [InlineData("decodingSymbols?targetSlivers=7&targetType=secondary", "RECOVERY_SYMBOL_OUT_OF_RANGE")]
    public async Task Requests_for_nonexistent_symbols_are_rejected(string query, string reason)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync($"{Path(fixture.Old)}/{query}")).AssertRefused(400, reason);
    }

    [Fact]
    public async Task A_sliver_that_does_not_match_the_metadata_is_deleted_and_yields_no_symbols()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        ISliverStore store = fixture.NodeOf(fixture.Member).Store;
        SliverKey key = new(blob.Id, fixture.Parameters.ShardOf(pair, blob.Id), Axis.Primary);
        Assert.True(await store.PutSliverAsync(key, fixture.NewBlob().SliverBytes(pair, Axis.Primary), Test));
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync($"{Path(blob)}/recoverySymbols?id={pair}-0&proofAxis=primary")).AssertRefused(
            404, "NOT_FOUND", "SLIVER_NOT_FOUND", $"this node does not have the slivers of blob {blob.Id} that provide these symbols");
        Assert.False(store.ContainsSliver(key));
    }

    private static string Path(TestBlob blob) => $"/v1/blobs/{blob.Id}";

    private static string Name(Axis axis) => axis == Axis.Primary ? "primary" : "secondary";

    private static GeneralRecoverySymbol[] Parse(byte[] body)
    {
        BcsReader reader = new(body);
        GeneralRecoverySymbol[] symbols = reader.Vector<GeneralRecoverySymbol>();
        reader.End();
        return symbols;
    }
}
