using Bunit;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Parts;
using Walrus.Dashboard.Views;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Parts;

public sealed class ProposalCardTests : BunitContext
{
    private readonly TestLedger _ledger = new(nodes: 10, shards: 100);

    [Fact]
    public void The_card_shows_the_voters_and_whether_the_proposal_passes()
    {
        _ledger.Sync();
        ObjectId proposal = _ledger.Propose(0, new GovernedChange.SetParameter(GovernedParameter.ChallengeWindows, 64));
        _ledger.Vote(proposal, support: true, 0, 1, 2);
        _ledger.Vote(proposal, support: false, 3);
        IRenderedComponent<ProposalCard> card = Show();
        Assert.Equal("Maximum samples per challenge: 64", card.Find("h3").TextContent);
        Assert.Equal("Not passing yet", card.Find(".state").TextContent.Trim());
        Assert.Equal(["node-3"], card.FindAll(".votes .against a").Select(static link => link.TextContent));
        Assert.StartsWith("Nodes, by shards: 30% for, 10% against", card.Find("figcaption").TextContent, StringComparison.Ordinal);

        _ledger.Vote(proposal, support: true, 4, 5, 6, 7);
        Assert.Equal("Passing", Show().Find(".state").TextContent.Trim());
    }

    private IRenderedComponent<ProposalCard> Show()
    {
        NetworkView view = new(_ledger.Take());
        (Proposal proposal, ProposalTally tally) = Assert.Single(view.Moment.Ledger.Proposals);
        return Render<ProposalCard>(parameters =>
            parameters.AddCascadingValue(view).Add(static card => card.Proposal, proposal).Add(static card => card.Tally, tally));
    }
}
