using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Queries;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Holders;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Runtime.Holders;

public sealed class StakeBookTests
{
    private const ulong Wal = 1_000_000_000;

    private readonly StakeBook _book = new(new ProofBook());
    private readonly TestLedger _ledger = new(stake: 100 * Wal);

    [Fact]
    public void The_worth_of_a_stake_that_can_be_withdrawn_is_its_payment()
    {
        HashSet<string> seen = [];
        for (int seed = 0; seed < 12; seed++)
        {
            RandomHolder holder = new(seed);
            for (int epoch = 0; epoch < 20; epoch++)
                holder.RunEpoch();
            seen.UnionWith(holder.Seen);
        }

        Assert.Equal(
            ["a late stake", "a node that has left", "a penalty", "a request before the start", "a reward", "a reward after commission"],
            seen.Order(StringComparer.Ordinal));
    }

    [Fact, Scenario]
    public void A_page_reads_only_its_holders_stakes_among_100_000()
    {
        _ledger.Stake(_ledger.Developer, _ledger.NodeId(0), Wal);
        _ledger.Stake(_ledger.Developer, _ledger.NodeId(1), Wal);
        MemoryStateStore store = new();
        Walrus.Ledger.Stores.StoreOptions uncached = new(store) { CacheBytes = 0 };
        LedgerMachine stored = LedgerMachine.Create(_ledger.Machine.Genesis, FakeBls.Certificates, uncached, StoreComparison.Options);
        long alone = CountReads();

        for (int i = 0; i < 2000; i++)
            _ledger.Ok(_ledger.Treasury, Enumerable.Repeat(new StakeWal(_ledger.NodeId(i % 4), Wal), 50));

        Assert.InRange(alone, 2, 20);
        Assert.InRange(CountReads(), 2, alone + 1);

        long CountReads()
        {
            foreach (Block block in _ledger.Blocks.Skip((int)stored.Head.Height))
                stored.Apply(block);
            long before = store.Reads;
            Assert.Equal(2, _book.ReadPage(stored, _ledger.Developer.Address, after: null, limit: 100).Stakes.Length);
            return store.Reads - before;
        }
    }

    [Fact]
    public void A_page_ends_after_50_stakes()
    {
        _ledger.Ok(_ledger.Developer, Enumerable.Repeat(new StakeWal(_ledger.NodeId(0), Wal), 51));

        StakePageBody first = _book.ReadPage(_ledger.Machine, _ledger.Developer.Address, after: null, limit: 1000);
        StakePageBody rest = _book.ReadPage(_ledger.Machine, _ledger.Developer.Address, first.After, limit: 1000);

        Assert.Equal((50, 1, null), (first.Stakes.Length, rest.Stakes.Length, rest.After));
    }

    [Fact]
    public void Pages_list_every_stake_once_and_every_epoch_once()
    {
        _ledger.Register(_ledger.Developer, root: 1, epochs: 50);
        ObjectId[] ids = [.. Enumerable.Range(0, 3).Select(node => _ledger.Stake(_ledger.Developer, _ledger.NodeId(node), 50 * Wal).Id)];
        _ledger.Ok(_ledger.Treasury, new AddSubsidy(40 * Wal, Epochs: 40));
        _ledger.PassEpochs(36);

        StakePageBody first = Read(after: null, limit: 2), second = Read(first.After, limit: 2);
        Assert.Equal(ids.Order(), first.Stakes.Concat(second.Stakes).Select(static stake => stake.Id));
        Assert.Null(second.After);
        StakeBody stake = first.Stakes[0];
        EpochEarningBody[] all = [.. stake.Earnings, .. _book.Describe(_ledger.Machine, [stake.Id], stake.Earnings[^1].Epoch)[0].Earnings];
        Assert.Equal(Enumerable.Range(2, 35).Reverse(), all.Select(static past => (int)past.Epoch));
        Assert.Equal(stake.Earned(), all.Aggregate(0UL, static (sum, past) => sum + past.Earned));
    }

    [Fact]
    public void A_stake_warns_of_a_higher_commission_and_of_a_retired_node()
    {
        _ledger.Stake(_ledger.Developer, _ledger.NodeId(0), Wal);
        Ed25519Account provider = _ledger.NodeAccounts[0];
        Assert.Empty(Warnings());

        _ledger.Ok(provider, new SetCommissionRate(_ledger.NodeId(0), 1250));
        Assert.Equal(["node-0 raises its commission from 0% to 12.5% in epoch 3."], Warnings());
        _ledger.PassEpochs(2);
        _ledger.Ok(provider, new SetCommissionRate(_ledger.NodeId(0), 100));
        Assert.Empty(Warnings());

        _ledger.Ok(provider, new RetireNode(_ledger.NodeId(0)));
        Assert.Equal(["node-0 was retired by its operator, and may stop at any time."], Warnings());

        IEnumerable<string> Warnings() => Read(after: null, limit: 10).Stakes.Single().Warnings.Select(static warning => warning.Message);
    }

    [Fact]
    public void A_few_FROST_on_a_huge_pool_are_a_yield_above_zero()
    {
        TestLedger rich = new();
        rich.Register(rich.Developer, root: 1);
        Assert.Null(StakeEarnings.FindRecentYield(rich.Machine, rich.NodeId(0)));
        rich.NextEpoch();
        Assert.Equal("<0.000001%", HumanText.Percent(StakeEarnings.FindRecentYield(rich.Machine, rich.NodeId(0))!.Value));
    }

    [Theory]
    [InlineData(0, "0%")]
    [InlineData(0.000_000_012_3, "0.0000012%")]
    [InlineData(0.004_32, "0.43%")]
    [InlineData(0.125, "12.5%")]
    [InlineData(12.34, "1,234%")]
    public void A_percentage_keeps_its_first_digits(double fraction, string text) => Assert.Equal(text, HumanText.Percent(fraction));

    [Fact]
    public void Every_feature_has_a_sentence_for_voters() =>
        Assert.Equal(Features.All.Length, Features.All.Select(GovernanceText.Explain).Distinct().Count());

    private StakePageBody Read(ObjectId? after, int limit) => _book.ReadPage(_ledger.Machine, _ledger.Developer.Address, after, limit);
}
