using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Network.Tests.Server.Disks;

/// <summary>A layout string has one word per disk, with one letter for each node on that disk. "-" is a new disk.</summary>
public sealed class DiskPlanTests
{
    private static readonly Dictionary<string, int> Shards = new() { ["a"] = 3, ["b"] = 3, ["c"] = 2, ["d"] = 2 };

    [Theory]
    [InlineData("-", "abcd")]
    [InlineData("- -", "ac bd")]
    [InlineData("ad bc", "ad bc")]
    [InlineData("abcd -", "bd ac")]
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
        Assert.Equal(new ToleranceBody(writes, reads), new Margin(nodes, 10, EncodingType.RS2, new(devices)).OfDisks());
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(4, 2)]
    [InlineData(5, 1)]
    [InlineData(8, 1)]
    public void An_added_disk_takes_over_few_nodes_and_no_node_moves_to_an_old_disk(int oldDisks, int mostMoves)
    {
        Dictionary<string, int> shards = Enumerable.Range(0, 10).ToDictionary(static node => $"{node}", static node => node == 0 ? 31 : 30);
        KnownDisk[] disks =
            [.. Enumerable.Range(0, oldDisks + 1).Select(static number => new KnownDisk(Guid.Empty, number, "", false, Size: 1000, []))];
        ILookup<KnownDisk, string> before = new DiskAssignment(disks[..^1], shards).Plan();
        disks = Array.ConvertAll(disks, disk => disk with { Nodes = [.. before[disk]] });

        ILookup<KnownDisk, string> after = new DiskAssignment(disks, shards).Plan();

        Assert.InRange(after[disks[^1]].Count(), 1, mostMoves);
        Assert.All(disks[..^1], disk => Assert.Empty(after[disk].Except(disk.Nodes)));
        Assert.Equal((10 + oldDisks) / (oldDisks + 1), after.Max(static nodes => nodes.Count()));
    }

    private static string Plan(string layout)
    {
        KnownDisk[] disks = [.. layout.Split(' ').Select(static (nodes, number) =>
            new KnownDisk(Guid.Empty, number, "", IsOnSystemDisk: false, Size: 1000, [.. nodes.Trim('-').Select(char.ToString)]))];
        ILookup<KnownDisk, string> plan = new DiskAssignment(disks, Shards).Plan();
        return string.Join(' ', disks.Select(disk => string.Concat(plan[disk].Order(StringComparer.Ordinal))));
    }
}
