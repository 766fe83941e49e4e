using Walrus.Core.Parameters;
using Walrus.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Publishing;

public sealed class BodyLimitTests
{
    [Theory]
    [InlineData(10, 2_000_000, "100 shards would hold")]
    [InlineData(10, 500_000_000, "301 shards would hold")]
    [InlineData(301, 2_000_000_000, "1000 shards would hold")]
    [InlineData(1000, 20_000_000_000, "no number of shards")]
    public void The_message_suggests_the_smallest_network_that_would_hold_the_blob(int shards, long size, string said)
    {
        RedStuffParameters parameters = new(shards);
        BodyLimit limit = new(parameters.MaxBlobSize, parameters);
        Assert.Contains(said, limit.Explain(size), StringComparison.Ordinal);
        Assert.Contains($"{parameters.MaxBlobSize}", limit.Explain(size), StringComparison.Ordinal);
    }

    [Fact]
    public void The_limit_never_exceeds_the_maximum_for_the_shard_count()
    {
        RedStuffParameters parameters = new(10);
        Assert.Equal(parameters.MaxBlobSize, new BodyLimit(long.MaxValue, parameters).Bytes);
        Assert.Equal(1000, new BodyLimit(1000, parameters).Bytes);
    }
}
