using AngleSharp.Dom;
using Bunit;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Contents;
using Walrus.Dashboard.Parts;
using Walrus.Dashboard.Pictures;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Pictures;

/// <summary>Tests what the diagrams draw, and their labels for screen readers.</summary>
public sealed class PictureTests : BunitContext
{
    private readonly TestLedger _ledger = new(nodes: 10, shards: 100, epochMs: 3_600_000);

    public PictureTests() => _ledger.Sync();

    [Fact]
    public void The_ring_has_an_arc_for_each_stage_and_a_position_marker()
    {
        NetworkMoment moment = _ledger.Take();
        IElement ring = Render(EpochClock.Of(moment with { Now = moment.Now + TimeSpan.FromMinutes(36) }));
        Assert.Equal(4, ring.QuerySelectorAll("circle.ahead").Length);
        Assert.Single(ring.QuerySelectorAll("circle.hand"));
        Assert.Equal("Epoch 1: Next committee chosen. 24 min left.", ring.GetAttribute("aria-label"));

        IElement Render(EpochClock clock) =>
            Render<EpochRing>(parameters => parameters.Add(static picture => picture.Clock, clock)).Find("svg");
    }

    [Fact]
    public void The_gauge_shows_the_read_and_write_thresholds()
    {
        NetworkHealth health = NetworkHealth.Of(_ledger.Take(1, 2));
        IElement gauge = Render<ShardGauge>(parameters => parameters.Add(static picture => picture.Health, health)).Find("svg");
        Assert.Equal("80%", gauge.QuerySelector(".fill")!.GetAttribute("width"));
        Assert.Equal(["34%", "67%"], gauge.QuerySelectorAll("line").Select(static line => line.GetAttribute("x1")));
        Assert.StartsWith("80 of 100 shards hold their data.", gauge.GetAttribute("aria-label"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_map_has_a_square_for_each_shard()
    {
        ShardMap map = ShardMap.Of(_ledger.Take(3));
        IElement picture = Render<ShardMapPicture>(parameters => parameters.Add(static picture => picture.Map, map)).Find("svg");
        Assert.Equal(
            100, picture.QuerySelectorAll("path").Sum(static path => path.GetAttribute("d")!.Count(static letter => letter == 'z')));
        Assert.Equal("node-3: 10 shards", Assert.Single(picture.QuerySelectorAll("path.away")).TextContent);
    }

    [Fact]
    public void The_timeline_spans_the_lifetime_of_the_blob()
    {
        IElement line = Render<LifeLine>(parameters =>
            parameters.Add(static line => line.First, 2u).Add(static line => line.Now, 4.5).Add(static line => line.Last, 7u)).Find("svg");
        Assert.Equal("50%", line.QuerySelector("circle")!.GetAttribute("cx"));
        Assert.Equal("Stored in epoch 2, ends when epoch 7 begins; now is epoch 4.", line.GetAttribute("aria-label"));
    }

    [Fact]
    public void The_sliver_map_distinguishes_present_missing_and_unreachable_slivers()
    {
        NodeSlivers[] nodes =
            [new(default, "whole", [0, 1], [0, 1]), new(default, "lacks one", [2, 3], [3]), new(default, "away", [4], null)];
        IElement map = Render<SliverMapPicture>(parameters => parameters.Add(static map => map.Nodes, nodes)).Find("svg");
        Assert.Equal((3, 1, 1), (Count(".present"), Count(".missing"), Count(".away")));
        Assert.StartsWith("3 of 5 pairs", map.GetAttribute("aria-label"), StringComparison.Ordinal);

        int Count(string kind) =>
            map.QuerySelectorAll(kind).Sum(static path => path.GetAttribute("d")!.Count(static letter => letter == 'z'));
    }

    [Fact]
    public void Bars_show_the_earned_and_burned_amounts_of_each_epoch()
    {
        PastEpoch[] epochs = [Past(2, bucket: 100, burned: 50), Past(1, bucket: 200, burned: 0)];
        IRenderedComponent<EarningBars> bars = Render<EarningBars>(parameters => parameters.Add(static bars => bars.History, epochs));
        Assert.Equal(["epochs/1", "epochs/2"], bars.FindAll("a").Select(static link => link.GetAttribute("href")));
        Assert.Equal(["height:0px", "height:32.5px"], bars.FindAll(".burned").Select(static bar => bar.GetAttribute("style")));
        Assert.Equal(["height:130px", "height:32.5px"], bars.FindAll(".paid").Select(static bar => bar.GetAttribute("style")));

        static PastEpoch Past(uint epoch, ulong bucket, ulong burned) =>
            new(new EpochRewardsPaid(new Epoch(epoch), bucket, burned, [], Carried: 0), Challenge: null, Ended: null);
    }

    [Fact]
    public void The_proof_bar_has_a_segment_for_refuted_shards()
    {
        NodeProof proof = new(default, "node", Round: 1, Proven: 7, Refuted: [1, 2], Silent: [3], Lost: null);
        IElement bar = Render<ProofBar>(parameters => parameters.Add(static bar => bar.Proof, proof)).Find("svg");
        Assert.Equal(["10", "7", "2"], bar.QuerySelectorAll("rect").Select(static part => part.GetAttribute("width")));
    }

    [Fact]
    public void The_vote_bar_shows_the_tally_and_the_threshold()
    {
        IRenderedComponent<VoteBar> bar = Render<VoteBar>(parameters =>
            parameters.Add(static bar => bar.Title, "Nodes").Add(static bar => bar.For, 30).Add(static bar => bar.Against, 10)
                .Add(static bar => bar.All, 100).Add(static bar => bar.Needed, 0.5));
        Assert.Equal("Nodes: 30% for, 10% against", bar.Find("figcaption").TextContent);
        Assert.Equal(("30%", "50%"), (bar.Find(".for").GetAttribute("width"), bar.Find("line").GetAttribute("x1")));
    }

    [Fact]
    public void Amounts_show_their_unit_in_a_smaller_font()
    {
        Assert.Equal(
            "<b>1,500<wbr><small> WAL</small></b>",
            Render<Amount>(parameters => parameters.Add(static amount => amount.Text, "1,500 WAL")).Markup.Trim());
        Assert.Equal("<b>0/s</b>", Render<Amount>(parameters => parameters.Add(static amount => amount.Text, "0/s")).Markup.Trim());
    }

    [Fact]
    public void Node_names_in_notices_are_escaped()
    {
        Notice notice = new(Level.Warning, "<script>alert(1)</script> does not answer.", "nodes/1");
        IRenderedComponent<NoticeList> list = Render<NoticeList>(parameters => parameters.Add(static list => list.Notices, [notice]));
        Assert.Empty(list.FindAll("script"));
        Assert.Equal(notice.Text, list.Find("a").TextContent);
    }

    [Fact]
    public void An_empty_notice_list_shows_no_alerts() =>
        Assert.Equal(
            "No alerts.", Render<NoticeList>(parameters => parameters.Add(static list => list.Notices, [])).Find("p").TextContent.Trim());
}
