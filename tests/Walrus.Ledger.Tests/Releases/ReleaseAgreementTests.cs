using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Releases;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;
using static Walrus.Ledger.Tests.Support.OpenLedger;

namespace Walrus.Ledger.Tests.Releases;

public sealed class ReleaseAgreementTests
{
    private const ulong LargeStake = 300_000_000 * Wal;

    private readonly TestLedger _ledger = new(shards: 100);

    private LedgerMachine Machine => _ledger.Machine;

    private IEnumerable<string> Lagging => Machine.LaggingMembers().Select(static node => node.Name).Order();

    [Fact]
    public void The_current_release_matches_the_assembly_version()
    {
        Version version = typeof(Release).Assembly.GetName().Version!;
        Assert.Equal($"{version.Major}.{version.Minor}", Release.Current.ToString());
    }

    [Theory]
    [InlineData("1.1", "1.1")]
    [InlineData("1.10", "1.10")]
    [InlineData("2.0", "2.0")]
    [InlineData("0.9", "1.0")]
    [InlineData("1.1.0", "1.0")]
    [InlineData(" 1.1", "1.0")]
    [InlineData("1.+1", "1.0")]
    [InlineData("1.\u0661", "1.0")]
    [InlineData("1.99999", "1.0")]
    [InlineData("1.", "1.0")]
    [InlineData(null, "1.0")]
    public void A_missing_or_malformed_release_is_parsed_as_1_0(string? text, string release) =>
        Assert.Equal(release, Release.Parse(text).ToString());

    [Fact]
    public void A_feature_is_rejected_until_every_member_has_announced_the_release()
    {
        _ledger.State("1.1", 0, 1);
        _ledger.State("1.10", 2);
        Assert.Equal(["node-3"], Lagging);
        AssertUnknown();

        _ledger.State("1.1", 3);
        Assert.Empty(Lagging);
        _ledger.Vote(_ledger.Propose(0, Opening), true, 0, 1, 2);
        _ledger.NextEpoch();
        Assert.False(Machine.IsActive(Feature.OpenNetwork));
        _ledger.NextEpoch();
        Assert.True(Machine.IsActive(Feature.OpenNetwork));
        Assert.Equal(Machine.StateHash(), _ledger.Replay().StateHash());
    }

    [Fact]
    public void Only_features_and_parameters_of_release_1_0_are_accepted_until_all_members_upgrade()
    {
        IEnumerable<int> numbers = Enumerable.Range(0, 1000);
        Assert.Equal(
            [1, 2, 3, 10, 11, 12, 13, 14, 15, 16, 17, 20, 21],
            numbers.Where(number => IsAdmitted(new GovernedChange.SetParameter((GovernedParameter)number, 1))));
        Assert.Equal([1, 2], numbers.Where(number => IsAdmitted(new GovernedChange.Activate((Feature)number))));

        _ledger.State("1.1", 0, 1, 2, 3);
        Assert.True(IsAdmitted(new GovernedChange.SetParameter((GovernedParameter)30, 1)));

        bool IsAdmitted(GovernedChange change) => ReleaseAgreement.Admits(Machine.State, change);
    }

    [Fact]
    public void A_candidate_must_upgrade_only_if_it_has_enough_stake_to_join_the_committee()
    {
        _ledger.State("1.1", 0, 1, 2, 3);
        _ledger.Join(key: 50, Wal);
        Assert.Empty(Lagging);

        ObjectId newcomer = _ledger.Join(key: 51, LargeStake);
        Assert.Equal(["node-51"], Lagging);
        AssertUnknown();
        _ledger.Ok(_ledger.Developer, _ledger.Statement(newcomer, "1.1"));
        _ledger.Propose(0, Opening);
    }

    [Fact]
    public void A_member_of_the_next_committee_must_upgrade_even_if_its_stake_is_being_withdrawn()
    {
        _ledger.State("1.1", 0, 1, 2, 3);
        StakedWal stake = _ledger.Stake(_ledger.Developer, _ledger.RegisterNode(_ledger.Developer, key: 50), LargeStake);
        _ledger.EndVoting();
        _ledger.Ok(_ledger.Developer, new RequestWithdrawal(stake.Id));
        AssertUnknown();
        _ledger.NextEpoch();
        AssertUnknown();
        _ledger.NextEpoch();
        _ledger.Propose(0, Opening);
    }

    [Fact]
    public void An_open_proposal_still_takes_effect_if_nodes_with_an_old_release_appear()
    {
        _ledger.State("1.1", 0, 1, 2, 3);
        ObjectId proposal = _ledger.Propose(0, Opening);
        _ledger.State("", 3);
        _ledger.Join(key: 50, LargeStake);
        Assert.Equal(["node-3", "node-50"], Lagging);
        AssertUnknown();

        _ledger.Vote(proposal, true, 0, 1, 2);
        _ledger.NextEpoch();
        _ledger.NextEpoch();
        Assert.True(Machine.IsActive(Feature.OpenNetwork));
        Assert.Empty(Lagging);
    }

    [Fact]
    public void A_feature_marked_in_the_genesis_is_active_from_the_first_block()
    {
        TestLedger open = Found();
        Assert.Equal(new Epoch(1), open.Machine.ActiveFeatures[Feature.OpenNetwork]);
        Assert.Equal(Release.OfOpenNetwork, open.Machine.ReleaseOf(open.Machine.FindNode(open.NodeId(0))!));
        open.Aborts(Reason.EFeatureActive, open.NodeAccounts[0], new ProposeChange(open.NodeId(0), Opening, new Epoch(0)));
        Assert.Empty(LedgerInvariants.Check(open.Machine));
    }

    [Fact]
    public void Sending_WAL_to_a_feature_marker_address_does_not_activate_the_feature()
    {
        Address mark = Found().Machine.Genesis.Accounts.Single(static account => account.Balance == 0).Address;
        _ledger.Ok(_ledger.Developer, new TransferWal(mark, 1));
        _ledger.NextEpoch();
        LedgerMachine restored = Make.Restored(Machine.Genesis, Machine.BeginSnapshot());
        Assert.Empty(restored.ActiveFeatures);
    }

    private void AssertUnknown() =>
        _ledger.Aborts(Reason.EUnknownFeature, _ledger.NodeAccounts[1], new ProposeChange(_ledger.NodeId(1), Opening, new Epoch(0)));
}
