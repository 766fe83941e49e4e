using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Recovery;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>
/// Tests which symbols a node serves, and for which blobs (HTTP API 7.5). <see cref="SymbolLibraryTests"/> covers recovering
/// slivers from them.
/// </summary>
[Collection(NodeCollection.Name)]
public sealed class SymbolRouteTests(NodeFixture fixture)
{
    private SliverPairIndex[] Pairs => [.. fixture.Committee.PairsOf(fixture.Member, fixture.Old.Id)];

    [Fact]
    public async Task Symbols_requested_by_id_are_returned_in_the_requested_order()
    {
        string[] names = [.. Pairs.Reverse().SelectMany(static pair => (string[])[$"{pair}-9", $"{pair}-0"])];
        GeneralRecoverySymbol[] symbols =
            await SymbolsAsync($"{string.Join('&', names.Select(static name => $"id={name}"))}&proofAxis=primary");
        Assert.Equal(names, symbols.Select(static symbol => symbol.Id.ToString()));
    }

    [Fact]
    public async Task A_request_for_a_target_sliver_returns_all_of_the_nodes_symbols()
    {
        GeneralRecoverySymbol[] symbols = await SymbolsAsync("targetSliver=7&targetType=secondary");
        Assert.Equal(Pairs.Select(static pair => $"{pair}-7").Order(), symbols.Select(static symbol => symbol.Id.ToString()).Order());
    }

    [Theory]
    [InlineData("recoverySymbols?targetSliver=1&targetType=primary")]
    [InlineData("decodingSymbols?targetSlivers=1&targetType=primary")]
    public async Task Symbols_of_unknown_expired_blocked_or_missing_blobs_are_not_served(string query)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync($"/v1/blobs/{fixture.NewBlob().Id}/{query}")).AssertRefused(404, "METADATA_NOT_FOUND");
        (await api.GetAsync($"/v1/blobs/{fixture.Ended.Id}/{query}")).AssertRefused(404, "METADATA_NOT_FOUND");
        (await api.GetAsync($"/v1/blobs/{fixture.Denied.Id}/{query}")).AssertRefused(451, "FORBIDDEN_BLOB");
        TestBlob empty = await fixture.WithMetadataAsync();
        (await api.GetAsync($"/v1/blobs/{empty.Id}/{query}")).AssertRefused(404, "SLIVER_NOT_FOUND");
    }

    private async Task<GeneralRecoverySymbol[]> SymbolsAsync(string query)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        NodeAnswer answer = await api.GetAsync($"/v1/blobs/{fixture.Old.Id}/recoverySymbols?{query}");
        Assert.True(answer.Code == 200, answer.Text);
        BcsReader reader = new(answer.Body);
        GeneralRecoverySymbol[] symbols = reader.Vector<GeneralRecoverySymbol>();
        reader.End();
        return symbols;
    }
}
