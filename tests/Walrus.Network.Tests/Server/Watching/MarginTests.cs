using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Hosting.Health;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Server.Watching;

/// <summary>Tests the reported redundancy of ten nodes with ten shards each. Reading a compact blob requires 67 shards.</summary>
public sealed class MarginTests
{
    [Theory]
    [InlineData(10, 0, OutlookBody.Ok)]
    [InlineData(10, 2, OutlookBody.Notice)]
    [InlineData(5, 0, OutlookBody.Ok)]
    [InlineData(5, 2, OutlookBody.Warning)]
    [InlineData(5, 4, OutlookBody.Critical)]
    [InlineData(1, 0, OutlookBody.Ok)]
    [InlineData(1, 1, OutlookBody.Notice)]
    [InlineData(1, 3, OutlookBody.Warning)]
    public void The_status_the_health_and_the_dashboard_agree_and_count_disks(int disks, int down, string level)
    {
        Margin margin = Create(disks, (node, member) => member with { Responds = node >= down });
        NetworkMoment moment = new TestLedger(nodes: 10, shards: 100).Take([.. Enumerable.Range(0, down)]);
        moment = moment with { Ledger = moment.Ledger with { Weakest = EncodingType.Compact }, Layout = margin.Layout };
        bool isExhausted = level is OutlookBody.Warning or OutlookBody.Critical;

        Assert.Equal(level, ClusterOutlook.DescribeRedundancy(margin, []).Level);
        Assert.Equal(isExhausted, margin.IsExhausted);
        Assert.Equal(isExhausted, ColumnProblems.Explain(margin) is not null);
        Assert.Equal(isExhausted, NetworkHealth.Of(moment).Level >= Level.Warning);
    }

    [Fact]
    public void Redundancy_is_not_good_while_a_listed_disk_is_out_although_every_shard_is_complete()
    {
        Margin margin = Create(disks: 10, static (_, member) => member);
        OutlookBody row = ClusterOutlook.DescribeRedundancy(margin with { Layout = margin.Layout with { HasDiskOut = true } }, []);
        Assert.Equal(("reduced", "Redundancy is reduced"), (row.DescribeTimeLeft(), row.Headline()));
    }

    [Fact]
    public void Shards_that_are_still_moving_to_a_new_disk_do_not_count()
    {
        Margin margin = Create(disks: 5, static (_, member) => member);
        margin = margin with { Layout = margin.Layout with { Rebuilding = ["node-0", "node-1"] } };
        Assert.Equal((true, false, 0), (margin.IsExhausted, margin.IsBroken, margin.OfDisks().Reads));
    }

    [Theory]
    [InlineData(10, null, true)]
    [InlineData(1, null, false)]
    [InlineData(10, "is down", false)]
    [InlineData(10, "lacks data", false)]
    public void A_move_of_shards_replaces_the_warning_only_if_nothing_else_justifies_it(int disks, string? trouble, bool isMoving)
    {
        Margin margin = Create(disks, (node, member) => (node, trouble) switch
        {
            (0, "is down") => member with { Responds = false },
            (0, "lacks data") => member with { Incomplete = 1, HasRepairs = true },
            _ => member with { IsFetching = true, HasRepairs = true },
        });

        OutlookBody row = ClusterOutlook.DescribeRedundancy(margin, []);
        Assert.Equal(0, row.Margin);
        Assert.Equal(isMoving, margin.OfDisks().Describe("disk").StartsWith("Shards are moving", StringComparison.Ordinal));
        Assert.Equal(disks == 1, row.LacksMargin());
    }

    [Fact]
    public void The_backlog_of_a_busy_server_does_not_use_up_the_margin()
    {
        Margin margin = Create(disks: 5, static (_, member) => member with { HasRepairs = true });
        Assert.Equal((true, false), (margin.IsWhole, margin.IsExhausted));
    }

    private static Margin Create(int disks, Func<int, MemberState, MemberState> change)
    {
        IEnumerable<int> nodes = Enumerable.Range(0, 10);
        return new Margin(
            [.. nodes.Select(node => change(node, new MemberState($"node-{node}", Shards: 10)))], Shards: 100, EncodingType.Compact,
            new DiskLayout([.. nodes.Select(node => new NodeDeviceBody($"node-{node}", $"{node * disks / 10}"))]));
    }
}
