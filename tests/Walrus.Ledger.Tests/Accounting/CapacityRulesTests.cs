using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounting;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Accounting;

public sealed class CapacityRulesTests
{
    private static readonly Genesis Old = Make.Genesis(nodes: 4, shards: 12, capacity: 1000);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rise_applies_with_the_deciding_vote_and_outlasts_the_epoch(bool isAfterVoting)
    {
        TestLedger ledger = new(Old.WithNewRules());
        if (isAfterVoting)
            ledger.EndVoting();
        for (int node = 0; node < 3; node++)
        {
            ledger.Aborts(Reason.EStorageExceeded, ledger.Developer, new ReserveSpace(4001, 1));
            ledger.Ok(ledger.NodeAccounts[node], new SetNodeVotes(ledger.NodeId(node), new NodeVotes(100, 2000, 0, 1_000_000)));
        }

        ledger.Register(ledger.Developer, root: 1);
        ledger.CheckReplay();
        Assert.Null(CapacityRules.FindPendingRise(ledger.Machine.State));
        ledger.NextEpoch();
        Assert.Equal(4_000_000UL, ledger.Machine.CapacityForSale);
    }

    [Fact]
    public void A_fall_waits_for_the_next_committee()
    {
        TestLedger ledger = new(Old.WithNewRules());

        ledger.VoteCapacity(10);

        Assert.Equal(4000UL, ledger.Machine.CapacityForSale);
        ledger.NextEpoch();
        Assert.Equal(40UL, ledger.Machine.CapacityForSale);
    }

    [Theory]
    [InlineData(false, 2u)]
    [InlineData(true, 3u)]
    public void Without_the_feature_the_ledger_predicts_when_a_rise_applies(bool isAfterVoting, uint epoch)
    {
        TestLedger ledger = new(Old);
        if (isAfterVoting)
            ledger.EndVoting();

        ledger.VoteCapacity(2000);

        for (; ledger.Machine.Epoch.Value < epoch; ledger.NextEpoch())
            Assert.Equal((8000UL, new Epoch(epoch)), CapacityRules.FindPendingRise(ledger.Machine.State));
        Assert.Equal(8000UL, ledger.Machine.CapacityForSale);
    }
}
