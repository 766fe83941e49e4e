using Walrus.Client.Reading;
using Walrus.Client.Tests.Network;

namespace Walrus.Client.Tests.Reading;

/// <summary>Later reads skip an unreachable node, but retry it periodically.</summary>
[Scenario]
public sealed class PassedOverNodesTests : ReadingNetwork
{
    private EncodedBlob _blob = null!;
    private int _down;

    private TimeSpan Retrial => Options.Retrial;

    [Theory]
    [InlineData(28_000)]
    [InlineData(1000)] // This blob is so short that it is decoded whole.
    public async Task Unreachable_node_is_retried_with_one_request_per_interval(int length)
    {
        await ReadWithOneDownAsync(length);
        for (int tries = 1; tries < 4; tries++)
        {
            // Within one interval, repeated reads must not contact the unreachable node again, for any of its shards.
            for (int read = 0; read < 3; read++)
            {
                Assert.Equal(_blob.Bytes, await ReadAsync(_blob));
                Assert.Equal(tries, Observed.Count);
            }
            Network.Time.Advance(Retrial);
            Assert.Equal(_blob.Bytes, await ReadAsync(_blob));
            Assert.Equal(tries + 1, Observed.Count);
        }
    }

    [Fact]
    public async Task Node_is_used_again_after_it_recovers()
    {
        await ReadWithOneDownAsync();
        Network.Break(NodeFault.None, _down);
        Network.Time.Advance(Retrial);
        Assert.Equal(_blob.Bytes, await ReadAsync(_blob));
        await using BlobRead read =
            await Reader.OpenAsync(_blob.Id, Network.Committee, range: null, Core.Encoding.ConsistencyCheck.Default, Test);
        await read.CopyToAsync(Stream.Null, Test);
        Assert.Contains(Network.Committee.Members[_down].NodeId, read.Served.Bytes.Keys);
        Assert.Single(Observed);
    }

    [Fact]
    public async Task Skipped_node_is_queried_when_no_other_node_can_replace_it()
    {
        await ReadWithOneDownAsync();
        Network.Break(NodeFault.None, _down);
        // Stop six other nodes, so that the skipped node holds one of the only four available slivers.
        Network.Break(NodeFault.Refuse, Enumerable.Range(0, 10).Where(node => node != _down).Take(6));
        Assert.Equal(_blob.Bytes, await ReadAsync(_blob));
    }

    /// <summary>Reads a blob once while the node that holds one of its rows refuses connections.</summary>
    private async Task ReadWithOneDownAsync(int length = 28_000)
    {
        _blob = Stored(length); // four rows
        _down = HolderOf(_blob, row: 1);
        Network.Break(NodeFault.Refuse, _down);
        Assert.Equal(_blob.Bytes, await ReadAsync(_blob));
        Assert.Single(Observed);
    }
}
