using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Slivers;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Services;

/// <summary>Tests that slivers that are malformed or do not match their path are rejected and not stored.</summary>
[Collection(NodeCollection.Name)]
public sealed class SliverGuardTests(NodeFixture fixture)
{
    private static readonly Dictionary<string, Func<NodeFixture, Sliver, byte[]>> Bodies = new()
    {
        ["nothing"] = static (_, _) => [],
        ["one byte too few"] = static (_, good) => good.ToBytes()[..^1],
        ["one byte too many"] = static (_, good) => [.. good.ToBytes(), 0],
        ["a symbol size of zero"] = static (_, good) => [.. good.ToBytes()[..^4], 0, 0, .. good.ToBytes()[^2..]],
        ["another symbol size"] = static (_, good) => new Sliver(good.Axis, good.Index, good.SymbolSize + 2, good.Data).ToBytes(),
        ["a symbol too few"] = static (_, good) =>
            new Sliver(good.Axis, good.Index, good.SymbolSize, good.Data[good.SymbolSize..]).ToBytes(),
        ["another bit"] = static (_, good) => good.ToBytes().Select((value, index) => index == 100 ? (byte)(value ^ 1) : value).ToArray(),
        ["another blob's"] = static (fixture, good) => fixture.NewBlob().SliverBytes(new SliverPairIndex(good.Index.Value), good.Axis),
        ["another index"] = static (_, good) =>
            new Sliver(good.Axis, new SliverIndex(good.Index.Value ^ 1), good.SymbolSize, good.Data).ToBytes(),
        ["an index beyond the shards"] = static (_, good) =>
            new Sliver(good.Axis, new SliverIndex(10), good.SymbolSize, good.Data).ToBytes(),
    };

    [Theory]
    [InlineData("nothing", "INVALID_SLIVER")]
    [InlineData("one byte too few", "INVALID_SLIVER")]
    [InlineData("one byte too many", "INVALID_SLIVER")]
    [InlineData("a symbol size of zero", "INVALID_SLIVER")]
    [InlineData("another symbol size", "INVALID_SLIVER")]
    [InlineData("a symbol too few", "INVALID_SLIVER")]
    [InlineData("another bit", "INVALID_SLIVER")]
    [InlineData("another blob's", "INVALID_SLIVER")]
    [InlineData("another index", "SLIVER_INDEX_MISMATCH")]
    [InlineData("an index beyond the shards", "SLIVER_INDEX_MISMATCH")]
    public async Task An_invalid_sliver_is_rejected_and_not_stored(string what, string reason)
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        string path = NodeApi.Sliver(blob.Id, pair, Axis.Primary);
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PutAsync(path, Bodies[what](fixture, blob.Sliver(pair, Axis.Primary)))).AssertRefused(400, reason);
        Assert.Equal("\"nonexistent\"", (await api.GetAsync($"{path}/status")).Data);
        Assert.Equal(201, (await api.PutAsync(path, blob.SliverBytes(pair, Axis.Primary))).Code);
    }

    [Fact]
    public async Task A_sliver_with_the_wrong_axis_is_rejected()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        Sliver secondary = blob.Sliver(pair, Axis.Secondary);
        byte[] disguised =
            new Sliver(Axis.Primary, fixture.Parameters.SliverOf(pair, Axis.Primary), secondary.SymbolSize, secondary.Data).ToBytes();
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PutAsync(NodeApi.Sliver(blob.Id, pair, Axis.Primary), disguised)).AssertRefused(400, "INVALID_SLIVER");
    }

    [Fact]
    public async Task A_sliver_for_an_unassigned_shard_is_rejected()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Stranger, blob);
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PutAsync(NodeApi.Sliver(blob.Id, pair, Axis.Primary), blob.SliverBytes(pair, Axis.Primary)))
            .AssertRefused(400, "SHARD_NOT_ASSIGNED");
    }

    [Fact]
    public async Task A_body_larger_than_the_maximum_sliver_is_rejected()
    {
        SliverPairIndex pair = fixture.PairOf(fixture.Member, fixture.Old);
        int limit = StorageNodeLimits.SliverBody(fixture.Parameters);
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PutAsync(NodeApi.Sliver(fixture.Old.Id, pair, Axis.Primary), new byte[limit + 1])).AssertPlainText(
            413, $"the request body exceeds the limit of {limit} bytes");
    }

    [Fact]
    public async Task Cached_metadata_is_not_used_after_it_is_deleted_from_the_store()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex[] pairs = [.. fixture.Committee.PairsOf(fixture.Member, blob.Id)];
        using NodeApi api = fixture.Api(fixture.Member);
        Assert.Equal(
            201, (await api.PutAsync(NodeApi.Sliver(blob.Id, pairs[0], Axis.Primary), blob.SliverBytes(pairs[0], Axis.Primary))).Code);
        Assert.True(await fixture.NodeOf(fixture.Member).Store.DeleteBlobAsync(blob.Id, TestContext.Current.CancellationToken));
        (await api.PutAsync(NodeApi.Sliver(blob.Id, pairs[1], Axis.Primary), blob.SliverBytes(pairs[1], Axis.Primary)))
            .AssertRefused(400, "METADATA_NOT_FOUND");
    }
}
