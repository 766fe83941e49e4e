using Walrus.Client.Json;
using Walrus.Dashboard.Buckets;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Runtime.Operations.Health;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Buckets;

public sealed class EncodingWordsTests
{
    [Theory]
    [InlineData("compact", 4, 4, "about 1.5 times their size. They survive the loss of 1 of the 4 nodes, or of 1 disk.")]
    [InlineData("full", 4, 4, "Full: files take about 4.4 times their size. They survive the loss of 2 of the 4 nodes, or of 2 disks.")]
    [InlineData("compact", 10, 5, "They survive the loss of 3 of the 10 nodes, or of 1 disk.")]
    [InlineData("full", 10, 1, "They survive the loss of 6 of the 10 nodes, but a disk failure can lose them.")]
    [InlineData("compact", 2, 2, "They survive the loss of none of the 2 nodes.")]
    public void An_encoding_is_described_with_the_figures_of_this_server(string encoding, int nodes, int disks, string end)
    {
        TestLedger ledger = new(nodes, shards: 100);
        DiskLayout layout = new([.. Enumerable.Range(0, nodes).Select(node => new NodeDeviceBody($"node-{node}", $"{node % disks}"))]);

        Assert.EndsWith(end, EncodingWords.Describe(encoding, ledger.Take() with { Layout = layout }), StringComparison.Ordinal);
    }
}
