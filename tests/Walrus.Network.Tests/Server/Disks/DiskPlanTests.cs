using Walrus.Client.Json;
using Walrus.Grains.Health;
using Walrus.Hosting.Disks;

namespace Walrus.Server.Tests.Disks;

/// <summary>A layout string has one word per disk, with one letter for each node on that disk. "-" is a new disk.</summary>
public sealed class DiskPlanTests
{
    private static readonly Dictionary<string, int> Shards = new() { ["a"] = 3, ["b"] = 3, ["c"] = 2, ["d"] = 2 };

    [Theory]
    [InlineData("-", "abcd")]
    [InlineData("- -", "ac bd")]
    [InlineData("ad bc", "ad bc")]
    [InlineData("abcd -", "ac bd")]
    [InlineData("bd ac -", "b a cd")]
    [InlineData("abcd - - -", "a b c d")]
    [InlineData("d - b a", "d c b a")]
    [InlineData("d c b a - -", "d c b a a b")]
    [InlineData("a b c a", "a b c d")]
    [InlineData("a b c", "a b cd")]
    public void Nodes_are_spread_evenly_and_keep_their_disks_where_possible(string before, string after)
    {
        Assert.Equal(after, Plan(before));
        Assert.Equal(after, Plan(after));
    }

    [Theory]
    [InlineData("abcd", 0, 0)]
    [InlineData("ac bd", 0, 1)]
    [InlineData("a b c d", 1, 2)]
    [InlineData("a a a b c d", 1, 2)]
    [InlineData("abcd a b c d", 0, 0)]
    [InlineData("a", 1, 2)]
    public void Failure_tolerance_depends_on_how_nodes_share_disks(string layout, int writes, int reads)
    {
        MemberState[] nodes = [.. Shards.Select(static node => new MemberState(node.Key, node.Value))];
        NodeDeviceBody[] devices =
            [.. layout.Split(' ').SelectMany(static (disk, number) => disk.Select(node => new NodeDeviceBody($"{node}", $"{number}")))];
        Assert.Equal(new ToleranceBody(writes, reads), new Margin(nodes, 10, HasCompactBlobs: false, new(devices)).OfDisks());
    }

    private static string Plan(string layout)
    {
        KnownDisk[] disks = [.. layout.Split(' ').Select(static (nodes, number) =>
            new KnownDisk(Guid.Empty, number, "", IsOnSystemDisk: false, Size: 1000, [.. nodes.Trim('-').Select(char.ToString)]))];
        ILookup<KnownDisk, string> plan = new DiskAssignment(disks, Shards).Plan();
        return string.Join(' ', disks.Select(disk => string.Concat(plan[disk].Order(StringComparer.Ordinal))));
    }
}
