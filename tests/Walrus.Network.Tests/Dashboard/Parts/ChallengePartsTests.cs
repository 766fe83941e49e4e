using Bunit;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Parts;
using Walrus.Dashboard.Views;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Parts;

/// <summary>Tests the components that show a storage challenge's rounds and disputes.</summary>
public sealed class ChallengePartsTests : BunitContext
{
    private readonly ChallengeBench _bench = new(nodes: 4, shards: 40);

    public ChallengePartsTests() => _bench.Store(5);

    [Fact]
    public void A_round_card_marks_each_completed_step()
    {
        _bench.PauseFor(0);
        _bench.Ok(Node(0), _bench.Nonce(Node(0), 0));
        IRenderedComponent<RoundCard> running = Show();
        Assert.Equal("Running", running.Find(".badge").TextContent);
        Assert.Equal(["Start", "Nonces"], running.FindAll(".done b").Select(static step => step.TextContent));

        _bench.Hold(1);
        IRenderedComponent<RoundCard> held = Show(round: 1);
        Assert.Equal(4, held.FindAll(".done").Count);
        Assert.Contains("4 nodes answered for 40 shards", held.Markup, StringComparison.Ordinal);
    }

    [Fact]
    public void The_dispute_table_has_a_cell_for_each_pair_of_nodes()
    {
        _bench.Hold(0);
        Assert.Contains("No answer is disputed", ShowDisputes().Markup, StringComparison.Ordinal);
        _bench.Ok(Node(0), _bench.Dispute(Node(0), Node(3)));
        _bench.Ok(Node(1), _bench.Dispute(Node(1), Node(2)));
        IRenderedComponent<DisputeTable> table = ShowDisputes();
        Assert.Equal(["Disputed by", "node-2", "node-3"], table.FindAll("thead th").Select(static cell => cell.TextContent));
        Assert.Equal(
            ["node-0", "·", "10", "node-1", "10", "·"], table.FindAll("tbody th, tbody td").Select(static cell => cell.TextContent));
    }

    private ObjectId Node(int index) => _bench.Ledger.IdOf(index);

    private ChallengeView Challenge => ChallengeView.Of(_bench.Ledger.Take(), 1)!;

    private IRenderedComponent<RoundCard> Show(int round = 0) =>
        Render<RoundCard>(parameters => parameters.Add(static card => card.Round, Challenge.Rounds[round]));

    private IRenderedComponent<DisputeTable> ShowDisputes() =>
        Render<DisputeTable>(parameters => parameters.Add(static table => table.Matrix, Challenge.Disputes));
}
