using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Ledger.Errors;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class StakeOutlookTests
{
    private const ulong Wal = 1_000_000_000;

    private readonly TestLedger _ledger = new(nodes: 10, shards: 100);

    [Fact]
    public void The_outlook_reports_what_the_same_stake_would_have_earned()
    {
        _ledger.Register(_ledger.Developer, root: 1, epochs: 10, size: 1_000_000);
        _ledger.NextEpoch();
        _ledger.NextEpoch();
        ObjectId node = _ledger.IdOf(3);
        ulong before = _ledger.Machine.FindPool(node)!.Balance;
        StakeOutlook outlook = StakeOutlook.Of(_ledger.Machine, node, before);
        Assert.Equal(2u, outlook.Epochs);
        Assert.Equal(_ledger.Machine.StakingRewards(node, before, new Epoch(1), new Epoch(3)), outlook.Earned);
        Assert.Equal(before, _ledger.Machine.FindPool(node)!.Balance);
    }

    [Fact]
    public void A_rejected_stake_gets_a_readable_explanation()
    {
        LedgerException refusal = Assert.Throws<LedgerException>(() => StakeOutlook.Of(_ledger.Machine, _ledger.IdOf(3), Wal - 1));
        Assert.Equal("A stake must be at least 1 WAL.", StakeOutlook.Explain(refusal));
    }
}
