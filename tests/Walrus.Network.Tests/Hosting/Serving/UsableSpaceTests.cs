using Walrus.Hosting.Hardware;
using Walrus.Hosting.Serving;

namespace Walrus.Network.Tests.Hosting.Serving;

public sealed class UsableSpaceTests
{
    [Fact]
    public void Disks_that_fill_evenly_need_no_explanation() =>
        Assert.Empty(UsableSpace.Describe([Disk("/a", 100, "node-0", "node-1"), Disk("/b", 98, "node-2", "node-3")]));

    [Fact]
    public void The_smallest_node_is_named_as_the_limit_of_the_others() => Assert.Equal(
        [
            "50 GiB of 100 GiB on /a", "50 GiB of 50 GiB on /b",
            "Every node stores the same share, and node-1 has only 50 GiB, on /b.",
        ],
        UsableSpace.Describe([Disk("/a", 100, "node-0"), Disk("/b", 50, "node-1")]));

    [Fact]
    public void A_disk_without_a_node_is_called_unused() => Assert.Equal(
        ["100 GiB of 100 GiB on /a", "0 bytes of 10 GiB on /b", "A disk stays unused if it is too small for the share of a node."],
        UsableSpace.Describe([Disk("/a", 100, "node-0", "node-1"), Disk("/b", 10)]));

    private static KnownDisk Disk(string folder, long gibibytes, params string[] nodes) =>
        new(Guid.Empty, Number: 0, folder, IsOnSystemDisk: false, gibibytes << 30, nodes);
}
