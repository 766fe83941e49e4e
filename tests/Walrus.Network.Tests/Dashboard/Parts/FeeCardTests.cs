using Bunit;
using Walrus.Dashboard.Explorer;
using Walrus.Dashboard.Parts;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Parts;

public sealed class FeeCardTests : BunitContext
{
    private readonly TestLedger _ledger = new(Make.Genesis().With(GovernedParameter.CommitteeOrdering, 1));

    [Fact]
    public void A_network_without_fees_shows_no_fees_or_fee_parameters()
    {
        Assert.Empty(Show().Markup.Trim());
        Assert.DoesNotContain(Rules.Of(LedgerFacts.Of(_ledger.Machine)), static rule => rule.Name == "Default maximum fee");
    }

    [Fact]
    public void The_card_shows_the_fee_and_block_utilization()
    {
        _ledger.SwitchOnOpenNetwork();
        for (int i = 0; i < 40; i++)
            _ledger.Run(_ledger.Developer, new RemoveAttribute(Make.Id(9), new string('x', 124_700)));

        string[] facts = [.. Show().FindAll("dd").Select(static fact => fact.TextContent)];

        Assert.Equal(["about 176 FROST", "40,000 FROST", "40,000 FROST", "49% full", "49% left", "100% left"], facts);
        Assert.Contains(("Default maximum fee", "10 WAL"), Rules.Of(LedgerFacts.Of(_ledger.Machine)));
    }

    [Fact]
    public void An_empty_transaction_has_a_summary()
    {
        Phrase summary = CommandWords.Summarize(_ledger.Sign(_ledger.Developer).Transaction);

        Assert.EndsWith("sends an empty transaction", summary.ToString(), StringComparison.Ordinal);
    }

    private IRenderedComponent<FeeCard> Show() =>
        Render<FeeCard>(parameters => parameters.Add(static card => card.Ledger, LedgerFacts.Of(_ledger.Machine)));
}
