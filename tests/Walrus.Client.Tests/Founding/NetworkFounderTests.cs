using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Walrus.Client.Tests.Founding;

public sealed class NetworkFounderTests
{
    [Theory]
    [InlineData("ftp://node-1.test")]
    [InlineData("node-1.test:9185")]
    [InlineData("/node-1")]
    [InlineData("node-1")]
    public void Node_URL_must_use_http_or_https(string url)
    {
        ArgumentException refused = Assert.Throws<ArgumentException>(() => Found("http://node-0.test", url));
        Assert.Contains($"'{url}' of node-1: expected one that begins with http:// or https://", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Genesis_contains_the_normalized_node_URLs() =>
        Assert.Equal(
            ["http://node-0.test", "https://node-1.test:9185"],
            Found("HTTP://node-0.test/", "https://node-1.test:9185").Nodes.Select(static node => node.Url));

    private static Genesis Found(params string[] urls) => NetworkFounder.Found(
        new NetworkPlan
        {
            Shards = 10,
            Epoch = TimeSpan.FromHours(1),
            NodeUrls = [.. urls.Select(static url => new Uri(url, UriKind.RelativeOrAbsolute))],
            Capacity = 1L << 30,
            Development = false,
        },
        new KeyRing(folder: null, seed: 1));
}
