using Walrus.Dashboard.Views;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class NodeViewTests
{
    [Theory]
    [InlineData(3, 4, "+1 shard")]
    [InlineData(3, 2, "−1 shard")]
    [InlineData(3, 5, "+2 shards")]
    public void The_change_counts_the_shards_that_come_or_go(int shards, int next, string expected)
    {
        NodeView node = new()
        {
            Facts = null!,
            Level = default,
            State = "up",
            Records = [],
            Notices = [],
            Shards = shards,
            NextShards = next,
        };

        Assert.Equal(expected, node.Change);
    }
}
