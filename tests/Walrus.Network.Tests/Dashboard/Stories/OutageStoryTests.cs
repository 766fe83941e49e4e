using Bunit;
using Walrus.Client.Json;
using Walrus.Dashboard.Parts;
using Walrus.Dashboard.Stories;
using Walrus.Dashboard.Views;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Stories;

/// <summary>Tests what the pages of epochs say about nodes that were down.</summary>
public sealed class OutageStoryTests : BunitContext
{
    private const ulong DayMs = 24 * 60 * 60 * 1000;

    private readonly ChallengeBench _bench = new(nodes: 4, shards: 40);

    public OutageStoryTests() => _bench.Store(2);

    [Fact]
    public void Nodes_with_the_same_story_share_an_entry()
    {
        NetworkView view = new(_bench.Ledger.Take(1, 2, 3));

        IRenderedComponent<StoryCard> card = Render<StoryCard>(story => story.AddCascadingValue(view).Add(static it => it.Epoch, 1u));

        string entry = Assert.Single(card.FindAll("article")).TextContent;
        Assert.Matches("(?s)node-1 is down.*The same applies to node-2 and node-3", entry);
    }

    [Fact]
    public void An_outage_that_began_on_another_day_has_both_dates()
    {
        IncidentBody stop = new("node_stopped", "node-1", StartMs: 9 * DayMs, EndMs: 10 * DayMs + 60_000, FirstEpoch: 1, LastEpoch: 1);
        NetworkView view = new(_bench.Ledger.Take() with { Now = Words.At(stop.EndMs!.Value), Incidents = [stop] });

        NodeStory story = Assert.Single(EpochStory.Of(view, 1)!.Nodes);

        Assert.Equal("node-1 was stopped from 00:00 on 10 Jan to 00:01 on 11 Jan.", story.Details);
    }

    [Fact]
    public void A_challenge_that_did_not_count_leaves_no_node_unproven()
    {
        _bench.PauseFor(0);
        _bench.End();

        IRenderedComponent<EpochStrip> strip =
            Render<EpochStrip>(epochs => epochs.Add(static it => it.View, new NetworkView(_bench.Ledger.Take())));

        Assert.Equal("did not count", strip.Find("a[href='epochs/1'] small").TextContent);
    }
}
