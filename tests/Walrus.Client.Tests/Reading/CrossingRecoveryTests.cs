using CsCheck;
using Walrus.Client.Reading;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Tests.Reading;

/// <summary>
/// Tests row recovery with a blob of 34 rows on ten nodes. With up to three nodes down, recovering a row downloads no more than the row's
/// size.
/// </summary>
[Scenario]
public sealed class CrossingRecoveryTests : ReadingNetwork
{
    private const int Length = 200_001;

    private EncodedBlob Blob => field ??= Stored(Length);

    private int RowBytes => Blob.Metadata.SliverLength(Axis.Primary);

    protected override int Shards => 100;

    [Fact]
    public async Task Reading_a_range_in_a_missing_row_downloads_only_one_row_of_data()
    {
        Network.Break(NodeFault.Refuse, HoldersOf(5, 6, 7));
        Assert.Equal((RowBytes, false), await CostOfAsync(new ByteRange(6 * RowBytes + 10, 100)));
    }

    [Fact]
    public async Task Whole_blob_is_read_without_a_rebuild_when_three_nodes_are_down()
    {
        Network.Break(NodeFault.Refuse, HoldersOf(0, 4, 33));
        (long bytes, bool wasRebuilt) = await CostOfAsync(range: null);
        Assert.InRange(bytes, 34 * RowBytes, 34 * (RowBytes + 10));
        Assert.False(wasRebuilt);
    }

    [Fact]
    public Task Any_range_is_read_correctly_with_any_window_and_any_three_nodes_down() =>
        Gen.Select(Gen.Shuffle(Enumerable.Range(0, 10).ToArray(), 3), Gen.Int[1, 40], Gen.Int[0, Length - 1], Gen.Double.Unit).ForAllAsync(
            async drawn =>
            {
                var (gone, width, offset, share) = drawn;
                Network.Break(NodeFault.None, Enumerable.Range(0, 10));
                Network.Break(NodeFault.Refuse, gone);
                BlobReader reader = new(Network.Clients, Memory, Network.Work, Network.Time, new() { WindowSlivers = width });
                Assert.False((await CostOfAsync(new ByteRange(offset, (int)(share * (Length - offset))), reader)).WasRebuilt);
            },
            iter: 40);

    [Theory]
    [InlineData((int)NodeFault.Hang)]
    [InlineData((int)NodeFault.Truncate)]
    [InlineData((int)NodeFault.Endless)]
    [InlineData((int)NodeFault.Fail)]
    public async Task Failed_helper_node_is_replaced_by_other_nodes(int fault)
    {
        Network.Break(NodeFault.Refuse, HoldersOf(6));
        Network.Break((NodeFault)fault, HoldersOf(8, 9));
        Assert.Equal((RowBytes, false), await Network.PumpAsync(CostOfAsync(new ByteRange(6 * RowBytes, RowBytes))));
    }

    [Fact]
    public async Task Recovery_waits_for_a_slow_helper_node_that_cannot_be_replaced()
    {
        Network.Break(NodeFault.Refuse, HoldersOf(5, 6, 7));
        Network.Ways[HolderOf(Blob, 9)].Latency = 1.5 * Options.SlowAfter;
        Assert.Equal((RowBytes, false), await Network.PumpAsync(CostOfAsync(new ByteRange(6 * RowBytes, RowBytes))));
    }

    [Fact]
    public async Task Corrupt_symbols_cause_a_rebuild_that_returns_the_correct_bytes()
    {
        Network.Break(NodeFault.Refuse, HoldersOf(6));
        EncodedBlob other = Stored(Length, seed: 2);
        foreach (SliverPairIndex pair in Network.Committee.PairsOf(Network.Committee.Members[HolderOf(Blob, 9)], Blob.Id))
            Network.Nodes[HolderOf(Blob, 9)].Add(Blob.Id, pair, Axis.Secondary, other.Sliver(pair, Axis.Secondary));
        Assert.True((await CostOfAsync(new ByteRange(6 * RowBytes, RowBytes))).WasRebuilt);
        Assert.DoesNotContain(Observed, static seen => seen.Kind == NodeObservationKind.Wrong);
    }

    [Fact]
    public async Task Read_succeeds_and_reports_only_the_node_that_sent_corrupt_symbols()
    {
        Network.Break(NodeFault.Refuse, HoldersOf(6));
        Network.Break(NodeFault.Lie, HoldersOf(9));
        Assert.True((await CostOfAsync(new ByteRange(6 * RowBytes, RowBytes))).WasRebuilt);
        IEnumerable<NodeObservation> lies = Observed.Where(static seen => seen.Kind == NodeObservationKind.Wrong);
        Assert.Equal([$"node-{HolderOf(Blob, 9)}"], lies.Select(static seen => seen.Node.Name).Distinct());
    }

    [Fact]
    public async Task Nodes_without_the_symbols_route_are_not_queried_again_or_reported()
    {
        Network.Nodes.ForEach(static node => node.ServesSymbolBundles = false);
        Network.Break(NodeFault.Refuse, HoldersOf(6));
        for (int read = 0; read < 3; read++)
            Assert.True((await CostOfAsync(range: null)).WasRebuilt);
        Network.Ways.ForEach(static way => way.SliverRequests.Clear());
        await CostOfAsync(range: null);
        Assert.DoesNotContain(
            Network.Ways.SelectMany(static way => way.SliverRequests), static path => path.EndsWith("/symbols", StringComparison.Ordinal));
        Assert.Equal([$"node-{HolderOf(Blob, 6)}"], Observed.Select(static seen => seen.Node.Name).Distinct());
    }

    private int[] HoldersOf(params int[] rows) => Array.ConvertAll(rows, row => HolderOf(Blob, row));

    /// <summary>Reads a range and checks its bytes. Returns the bytes that the nodes served, and whether the blob was rebuilt.</summary>
    private async Task<(long Bytes, bool WasRebuilt)> CostOfAsync(ByteRange? range, BlobReader? reader = null)
    {
        await using BlobRead read =
            await (reader ?? Reader).OpenAsync(Blob.Metadata, Network.Committee, range, ConsistencyCheck.Default, Test);
        using MemoryStream bytes = new();
        await read.CopyToAsync(bytes, Test);
        Assert.Equal(Blob.Bytes[(int)read.Range.Offset..(int)read.Range.End], bytes.ToArray());
        return (read.Served.Bytes.Values.Sum(), read.Rebuilt is not null);
    }
}
