using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Releases;

/// <summary>
/// Tests how the ledger handles blocks from a later release. Such a block is simulated with a header that differs from the header this
/// release computes.
/// </summary>
public sealed class LaterReleaseTests
{
    private const Feature Later = (Feature)900;

    private readonly TestLedger _ledger = new();

    private LedgerMachine Machine => _ledger.Machine;

    [Fact]
    public void A_proposal_that_only_a_later_release_accepts_requires_an_upgrade()
    {
        _ledger.State("7.3", 0, 1, 2);
        _ledger.State("7.2", 3);
        Bytes32 before = Machine.StateHash();
        Block block = Differing(Proposal());
        UpgradeRequiredException upgrade = Assert.Throws<UpgradeRequiredException>(() => Machine.Apply(block));
        Assert.EndsWith("Upgrade to release 7.2.", upgrade.Message, StringComparison.Ordinal);
        Assert.Equal((block.Header.Height, before), (upgrade.Height, Machine.StateHash()));
    }

    [Fact]
    public void An_upgrade_is_required_when_the_last_member_announces_its_release_in_the_same_block()
    {
        _ledger.State("7.2", 0, 1, 2);
        Block block = Differing(_ledger.Sign(_ledger.NodeAccounts[3], _ledger.Statement(_ledger.NodeId(3), "7.2")), Proposal());
        Assert.Throws<UpgradeRequiredException>(() => Machine.PrepareClaimed(block));
    }

    [Fact]
    public void A_block_that_differs_for_another_reason_is_reported_as_divergence()
    {
        _ledger.State("7.2", 0, 1, 2);
        Assert.Throws<LedgerDivergedException>(() => Machine.Apply(Differing(Proposal())));

        _ledger.State("7.2", 3);
        SignedTransaction payment = _ledger.Sign(_ledger.Developer, new TransferWal(Make.Address(9), 1));
        Assert.Throws<LedgerDivergedException>(() => Machine.Apply(Differing(payment)));
    }

    [Fact]
    public void A_proposal_that_both_releases_abort_does_not_require_an_upgrade()
    {
        _ledger.State("7.2", 0, 1, 2, 3);
        Assert.Equal(Reason.EUnknownFeature, _ledger.Outcome(Proposal()).Effects!.Status.AbortReason);
        Assert.Equal(Machine.Head, _ledger.Replay().Head);
    }

    [Fact]
    public void A_genesis_with_an_unknown_feature_loads_but_requires_an_upgrade_to_execute_blocks()
    {
        LedgerMachine machine = Make.Machine(Make.Genesis().With(Later));
        Assert.Equal(4, machine.CurrentCommittee.Members.Count);
        Assert.Equal(
            $"Release {Release.Current} cannot execute block 1: the network has switched on feature 900. Upgrade to a later release.",
            Assert.Throws<UpgradeRequiredException>(() => machine.Prepare([], 1)).Message);
    }

    [Fact]
    public void A_state_with_an_unknown_parameter_requires_an_upgrade_to_apply_blocks()
    {
        Block next = Machine.Prepare([], 1).Produced.Block;
        Machine.State.Markets.Governance.Value = Machine.State.Markets.Governance.Value.With((GovernedParameter)900, 1);
        string message = Assert.Throws<UpgradeRequiredException>(() => Machine.Apply(next)).Message;
        Assert.Contains("has set parameter 900", message, StringComparison.Ordinal);
    }

    private SignedTransaction Proposal() =>
        _ledger.Sign(_ledger.NodeAccounts[0], new ProposeChange(_ledger.NodeId(0), new GovernedChange.Activate(Later), new Epoch(0)));

    private Block Differing(params SignedTransaction[] transactions)
    {
        Block own = Machine.Prepare(transactions, _ledger.NowMs).Produced.Block;
        return own with { Header = own.Header with { EventRoot = Make.Bytes(1) } };
    }
}
