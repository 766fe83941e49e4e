using System.Globalization;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Hardware;

namespace Walrus.Network.Tests.Hosting.Disks;

/// <summary>A layout has one word for each listed disk: a letter for each of its nodes, and its size. A new disk has no letter.</summary>
public sealed class GrowthPlanTests
{
    [Theory]
    [InlineData("a100 b100 c100 d100 100", 1)]
    [InlineData("a100 b100 c100 d100 100 100", 2)]
    [InlineData("a100 b100 c100 d100 99 99 99 99", 4)]
    [InlineData("a100 b100 c100 100", 1)]
    [InlineData("abcd100 100 100 100 100 100", 2)]
    [InlineData("a100 b100 c100 d100 90", 1)]
    [InlineData("a100 b100 c100 d100 100 10", 1)]
    [InlineData("a100 b100 c100 d100 a100 100", 1)]
    public void A_new_disk_gets_a_node_if_the_room_grows(string layout, int added)
    {
        NodeChange change = Plan(layout);
        Assert.Equal(added, change.Added);
        Assert.Empty(change.Unused);
    }

    [Theory]
    [InlineData("abcd100 100 100 100")]
    [InlineData("a100 b100 c100 d100 a100 b100")]
    [InlineData("a100 b100 c100 d100 10")]
    [InlineData("a100 b100 c100 d100 75")]
    [InlineData("a100 b100 c100 d100 400 400 400 400")]
    public void No_node_is_added_unless_a_new_disk_gives_more_room_that_way(string layout)
    {
        NodeChange change = Plan(layout);
        Assert.Equal((0, 0), (change.Added, change.Unused.Length));
    }

    [Fact]
    public void A_folder_on_the_device_of_another_disk_gets_no_node()
    {
        SizedDisk[] disks = Parse("a100 b100 c100 d100 100");
        disks[4] = disks[4] with { Device = disks[0].Device };
        Assert.Equal(0, new GrowthPlan(disks, ["a", "b", "c", "d"], shards: 301).Make().Added);
    }

    [Fact]
    public void No_node_is_added_if_there_are_too_few_shards_to_lower_every_share() =>
        Assert.Equal(0, new GrowthPlan(Parse("a100 b100 c100 d100 100"), ["a", "b", "c", "d"], shards: 12).Make().Added);

    [Theory]
    [InlineData("abcd100 10", 0, "10")]
    [InlineData("ab100 cd100 30", 0, "30")]
    [InlineData("abcd100 100 5", 0, "5")]
    [InlineData("abcd100 30", 0, "")]
    [InlineData("abcd100 30", 80, "30")]
    public void A_disk_that_would_cost_too_much_room_stays_unused(string layout, long stored, string unused) =>
        Assert.Equal(unused, string.Join(' ', Plan(layout, stored: stored).Unused.Select(static disk => disk.Size)));

    [Theory]
    [InlineData("a100 b100 c100 d100 e100", "f", "f")]
    [InlineData("a100 b100 c100 d100", "ef", "ef")]
    [InlineData("a100 b100 c100", "def", "de")]
    [InlineData("a100 b100 c100", "d", "")]
    [InlineData("a100 b100 c100 d100 e100 100", "f", "")]
    [InlineData("a100 b100 c100 d100 100", "ef", "e")]
    [InlineData("a100 b100 c100 d100 a10", "e", "e")]
    [InlineData("a100 b100 c100 d100 e10", "e", "e")]
    [InlineData("a100 b100 c100 d100 e100", "e", "")]
    [InlineData("a100 b100 c100 d100 a100", "e", "")]
    public void A_disk_takes_its_node_with_it_unless_another_can_inherit_it(string layout, string bereft, string leaving)
    {
        NodeChange change = Plan(layout, bereft);
        Assert.Equal((0, leaving), (change.Added, string.Concat(change.Leaving)));
    }

    [Fact]
    public void Dead_disks_take_only_as_many_nodes_as_writes_can_do_without() =>
        Assert.Equal(["e"], Plan("a100 b100 c100 d100", "ef", arePresent: false).Leaving);

    private static NodeChange Plan(string layout, string bereft = "", bool arePresent = true, long stored = 0)
    {
        string[] nodes = [.. (layout + bereft).Where(char.IsLetter).Distinct().Select(char.ToString)];
        return new GrowthPlan(Parse(layout), nodes, shards: 301)
        {
            Bereft = [.. bereft.Select(node => ($"{node}", arePresent))],
            StoredBytes = stored,
        }.Make();
    }

    private static SizedDisk[] Parse(string layout) =>
    [
        .. from word in layout.Split(' ').Index()
           let size = long.Parse(string.Concat(word.Item.Where(char.IsDigit)), CultureInfo.InvariantCulture)
           let nodes = word.Item.Where(char.IsLetter).Select(char.ToString).ToArray()
           select new SizedDisk(new KnownDisk(Guid.Empty, word.Index, "", IsOnSystemDisk: false, size, nodes), size, $"{word.Index}"),
    ];
}
