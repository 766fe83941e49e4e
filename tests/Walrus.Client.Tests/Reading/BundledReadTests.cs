using Walrus.Client.Reading;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Tests.Reading;

/// <summary>Tests bundled reads with blobs of 34 rows, of which each node holds three or four.</summary>
[Scenario]
public sealed class BundledReadTests : ReadingNetwork
{
    private const int Length = 200_001;

    protected override int Shards => 100;

    [Theory]
    [InlineData(ConsistencyCheck.Default)]
    [InlineData(ConsistencyCheck.Strict)]
    internal async Task Read_sends_one_sliver_request_per_node(ConsistencyCheck check)
    {
        EncodedBlob blob = Stored(Length);
        Assert.Equal(blob.Bytes, await ReadAsync(blob, check: check));
        Assert.All(Network.Ways, static way => Assert.Single(way.SliverRequests));
    }

    [Fact]
    public async Task Each_sliver_is_fetched_once_for_any_prefetch_window_size()
    {
        EncodedBlob blob = Stored(Length);
        foreach (int width in (int[])[1, 3, 22, 33, 34])
        {
            BlobReader reader = new(Network.Clients, Memory, Network.Work, Network.Time, new() { WindowSlivers = width });
            await using BlobRead read = await reader.OpenAsync(blob.Id, Network.Committee, null, ConsistencyCheck.Default, Test);
            using MemoryStream bytes = new();
            await read.CopyToAsync(bytes, Test);
            Assert.Equal(blob.Bytes, bytes.ToArray());
            Assert.Equal(34 * blob.Sliver(default, Axis.Primary).Length, read.Served.Bytes.Values.Sum());
        }
    }

    [Fact]
    public async Task Nodes_without_bundle_support_are_probed_once_and_not_reported()
    {
        EncodedBlob blob = Stored(Length);
        Network.Break(NodeFault.NoBundles, Enumerable.Range(0, 10));
        Assert.Equal(blob.Bytes, await ReadAsync(blob));
        Assert.Equal(blob.Bytes, await ReadAsync(blob));
        Assert.Equal(10 + 2 * 34, Network.Ways.Sum(static way => way.SliverRequests.Count));
        Assert.Empty(Observed);
    }

    [Theory]
    [InlineData((int)NodeFault.Lie, NodeObservationKind.Wrong)]
    [InlineData((int)NodeFault.Swap, NodeObservationKind.Wrong)]
    [InlineData((int)NodeFault.Endless, NodeObservationKind.Wrong)]
    [InlineData((int)NodeFault.Truncate, NodeObservationKind.Unreachable)]
    [InlineData((int)NodeFault.ResetBundles, NodeObservationKind.Unreachable)]
    internal async Task Read_survives_a_bad_bundle_and_reports_its_node(int fault, NodeObservationKind kind)
    {
        EncodedBlob blob = Stored(Length);
        Network.Break((NodeFault)fault, 4);
        Assert.Equal(blob.Bytes, await ReadAsync(blob));
        Assert.Equal([("node-4", kind)], Observed.Select(static seen => (seen.Node.Name, seen.Kind)).Distinct());
    }

    [Fact]
    public async Task Read_survives_a_hanging_node()
    {
        EncodedBlob blob = Stored(Length);
        Network.Break(NodeFault.Hang, 4);
        Assert.Equal(blob.Bytes, await Network.PumpAsync(ReadAsync(blob)));
    }

    [Fact]
    public async Task Sliver_missing_from_a_bundle_is_reported()
    {
        EncodedBlob blob = Stored(Length);
        Network.Nodes[HolderOf(blob, 12)].Drop(blob.Id, new SliverPairIndex(12), Axis.Primary);
        Assert.Equal(blob.Bytes, await ReadAsync(blob));
        Assert.Equal([(NodeObservationKind.Missing, 12)], Observed.Select(static seen => (seen.Kind, (int)seen.Pair!.Value.Value)));
    }

    [Fact]
    public async Task Valid_slivers_from_bad_bundles_are_used_when_no_others_are_available()
    {
        EncodedBlob blob = Stored(Length), other = Stored(Length, seed: 2);
        Network.Break(NodeFault.Refuse, Enumerable.Range(4, 6).Select(row => HolderOf(blob, row)));
        for (int row = 0; row < 4; row++)
            Network.Nodes[HolderOf(blob, row)].Add(
                blob.Id, new SliverPairIndex(row), Axis.Primary, other.Sliver(new SliverPairIndex(row), Axis.Primary));
        Assert.Equal(blob.Bytes, await ReadAsync(blob, check: ConsistencyCheck.Strict));
    }
}
