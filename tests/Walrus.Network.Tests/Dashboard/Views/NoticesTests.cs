using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Runtime.Contracts;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class NoticesTests
{
    private readonly TestLedger _ledger = new(nodes: 10, shards: 100, epochMs: 3_600_000);

    public NoticesTests() => _ledger.Sync();

    [Fact]
    public void A_healthy_network_has_no_notices() => Assert.Empty(Notices.Of(_ledger.Take()));

    [Fact]
    public void Notices_are_sorted_by_severity_and_link_to_their_nodes()
    {
        NetworkMoment moment = _ledger.Take(away: 4);
        ObjectId damaged = _ledger.IdOf(2), behind = _ledger.IdOf(1);
        moment = moment with
        {
            Trouble = "The journal cannot be read.",
            Nodes = moment.Nodes!
                .SetItem(damaged, new NodeSign(Answers: true, Scrub: new ScrubState(false, null, 10, 1)))
                .SetItem(behind, new NodeSign(Answers: true, new NodeReport("Active", new Epoch(1), [], 7, 0, []))),
        };
        IReadOnlyList<Notice> notices = Notices.Of(moment);
        Assert.Equal([Level.Alarm, Level.Warning, Level.Warning, Level.Notice], notices.Select(static notice => notice.Level));
        Assert.Equal(($"nodes/{behind}", "node-1 is repairing 7 blobs."), (notices[^1].Link, notices[^1].Text));
        Assert.Contains(
            notices, notice => notice.Link == $"nodes/{damaged}" && notice.Text.Contains("1 damaged entry ", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_whose_disk_has_failed_is_neither_repairing_nor_up()
    {
        NodeSign sign = new(Answers: true, new NodeReport("RecoverMetadata", new Epoch(1), [], 7, 0, []))
        {
            Problems = ["node_disk", "disk_failed"],
        };
        NetworkMoment moment = _ledger.Take();
        moment = moment with { Nodes = moment.Nodes!.SetItem(_ledger.IdOf(0), sign) };

        Assert.Equal("node-0 cannot serve its 10 shards: disk failed.", Assert.Single(Notices.Of(moment)).Text);
        Assert.Equal(("disk failed", 0), (NodeView.All(moment)[0].State, NodePoint.Of(sign).Answers));
    }

    [Fact]
    public void A_node_that_has_repaired_its_damage_is_not_said_to_be_repairing()
    {
        NodeSign sign = new(Answers: true, new NodeReport("Active", new Epoch(1), [], 0, 0, []), new ScrubState(false, null, 10, 2));
        NetworkMoment moment = _ledger.Take();

        Notice notice = Assert.Single(Notices.Of(moment with { Nodes = moment.Nodes!.SetItem(_ledger.IdOf(0), sign) }));

        Assert.Equal("node-0 found 2 damaged entries in its last scrub, and has nothing left to repair. Check its disk.", notice.Text);
    }

    [Fact]
    public void An_overdue_epoch_raises_a_notice()
    {
        NetworkMoment moment = _ledger.Take();
        Assert.StartsWith(
            "Epoch 2 is 5 min", Assert.Single(Notices.Of(moment with { Now = moment.Now + TimeSpan.FromMinutes(65) })).Text,
            StringComparison.Ordinal);
    }
}
