using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Packages;

public sealed class StakingTests
{
    private const ulong Wal = 1_000_000_000;

    [Fact]
    public async Task A_stake_earns_a_subsidy_votes_once_and_pays_what_it_was_said_to_be_worth()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        await network.Walrus.StoreAsync("Only a network that stores something pays."u8.ToArray(), new() { Epochs = 10 });
        using WalrusAccount key = await network.CreateAccountAsync();
        using WalrusClient client = network.CreateClient(new() { Account = key });
        WalrusAccountClient account = client.Account;
        Assert.Equal(WalrusError.NotFound, (await Assert.ThrowsAsync<WalrusException>(() => account.StakeAsync("nobody", Wal))).Error);

        ObjectId id = await account.StakeAsync("node-1", 50 * Wal);
        WalrusTestHolder patron = await network.CreateHolderAsync(2_000_000 * Wal);
        await patron.SubmitAsync(new AddSubsidy(2_000_000 * Wal, Epochs: 2));
        Assert.Equal(0UL, patron.Balance);
        await network.Clock.AdvanceEpochsAsync(2);
        WalrusStake stake = Assert.Single(await account.ListStakesAsync());
        Assert.Equal((id, network.Nodes[1].Id, "node-1", false), (stake.Id, stake.Node, stake.NodeName, stake.CanWithdraw));
        Assert.Equal((new Epoch(2), stake.Worth - stake.Principal), Assert.Single(stake.Earnings));
        Assert.InRange(stake.Worth - stake.Principal, Wal / 100, Wal);

        GovernedChange change = new GovernedChange.SetParameter(GovernedParameter.ChallengeWindows, 512);
        await network.Nodes[0].SubmitAsync(new ProposeChange(network.Nodes[0].Id, change, new Epoch(0)));
        WalrusProposal proposal = Assert.Single(await account.ListProposalsAsync());
        Assert.Equal(("Maximum samples per challenge: 512", false), (proposal.Title, proposal.IsPassing));
        Assert.Equal(50 * Wal, await account.VoteAsync(proposal.Id, support: true));
        Assert.Equal(50 * Wal, network.Ledger.Read(machine => machine.Tally(proposal.Id)!.HoldersFor));
        Assert.Equal(WalrusError.Refused, (await Assert.ThrowsAsync<WalrusException>(() => account.VoteAsync(proposal.Id, true))).Error);

        await account.RequestWithdrawalAsync(id);
        await network.Clock.AdvanceEpochsAsync(1);
        WalrusStake leaving = Assert.Single(await account.ListStakesAsync());
        Assert.Equal((true, true), (leaving.IsWithdrawalRequested, leaving.CanWithdraw));
        Assert.Equal(stake.WithdrawableEpoch, leaving.WithdrawableEpoch);
        await account.WithdrawAsync(id);
        Assert.Equal(50 * Wal + leaving.Worth, await account.GetBalanceAsync());
    }
}
