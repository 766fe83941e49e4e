using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Hosting.Growth;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Staking;
using Walrus.Ledger.Transactions;

namespace Walrus.Network.Tests.Hosting.Growth;

public sealed class StakePlanTests
{
    private readonly KeyRing _keys = new(folder: null, seed: 1);
    private readonly List<Ed25519Account> _nodes = [];
    private readonly Ed25519Account _treasury;
    private readonly LedgerMachine _machine;

    public StakePlanTests()
    {
        NetworkPlan plan = new()
        {
            Shards = 301,
            Epoch = TimeSpan.FromDays(1),
            NodeUrls = [.. Enumerable.Repeat(new Uri("http://node.invalid"), 4)],
            Capacity = 1L << 30,
            Development = false,
        };
        _machine = new LedgerMachine(NetworkFounder.Found(plan, _keys), new CertificateVerifier());
        _treasury = _keys.Account(NetworkFounder.TreasuryAccount);
        _nodes.AddRange(Enumerable.Range(0, 4).Select(index => _keys.Account(NetworkFounder.NodeName(index))));
    }

    private StakePlan Plan => new(_machine, _treasury.Address, [.. _nodes.Select(static node => node.Address)]);

    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(2, 6, 12)]
    public void Newcomers_get_equal_shares_and_no_step_makes_the_shares_uneven(params int[] additions)
    {
        foreach (int count in additions)
        {
            ObjectId[] newcomers = [.. Enumerable.Range(0, count).Select(_ => Register())];
            while (_machine.ForecastCommittee().Members.Count < _nodes.Count)
                Apply(Plan.Admit(newcomers));
        }
    }

    [Fact]
    public void A_founder_whose_stake_is_withdrawn_leaves_the_others_equal_shares()
    {
        ObjectId founder = _machine.CurrentCommittee.Members[0].Node;
        Apply(Plan.Admit([Register()]));

        while (Plan.Withdraw([founder]) is { } step)
            Apply(step);

        Assert.Equal(4, _machine.ForecastCommittee().Members.Count);
        Assert.Null(_machine.ForecastCommittee().Find(founder));
    }

    [Fact]
    public void No_stake_is_lowered_if_somebody_else_stakes_too()
    {
        Ed25519Account other = _keys.Account(NetworkFounder.GatewayAccount);
        Submit(other, new StakeWal(_machine.CurrentCommittee.Members[0].Node, _machine.FindAccount(other.Address)!.Balance / 2));

        StakeStep step = Plan.Admit([Register(), Register()]);

        Assert.Empty(step.Commands);
        Assert.Contains($"walrus send-wal --to {_treasury.Address}", step.Obstacle, StringComparison.Ordinal);
    }

    private ObjectId Register()
    {
        string name = NetworkFounder.NodeName(_nodes.Count);
        (Ed25519Account account, BlsSecretKey key) = (_keys.Account(name), _keys.Protocol(name));
        _nodes.Add(account);
        Submit(_treasury, new TransferWal(account.Address, StakingPool.MinStake));
        Submit(account, new RegisterNode(
            new NodeProfile(name, "http://node.invalid", NetworkKey: default, NodeMetadata.Empty), key.PublicKey,
            ProofOfPossession.Prove(key, _machine.Epoch, account.Address).Bytes, CommissionBp: 0, new NodeVotes(1, 1, 0, 1)));
        return _machine.Nodes().Single(node => node.Name == name).Id;
    }

    /// <summary>Applies a step, and checks the committee that would be selected if the server crashed right after it.</summary>
    private void Apply(StakeStep step)
    {
        Assert.Null(step.Obstacle);
        Submit(_nodes.Append(_treasury).Single(account => account.Address == step.Sender), step.Commands);
        int[] shards = [.. _machine.ForecastCommittee().Members.Select(static member => member.Weight)];
        Assert.InRange(shards.Length, 4, _nodes.Count);
        Assert.InRange(shards.Max() - shards.Min(), 0, 1);
    }

    private void Submit(Ed25519Account sender, params Command[] commands)
    {
        ulong nonce = _machine.FindAccount(sender.Address)!.Nonce, now = _machine.Head.Header.TimestampMs + 1;
        Transaction transaction = new(_machine.Network, sender.Address, nonce, _machine.Epoch.Plus(1), commands);
        Assert.Null(_machine.Simulate(transaction, now).Status.AbortReason);
        _machine.Produce([sender.Sign(transaction)], now);
        Assert.Equal(nonce + 1, _machine.FindAccount(sender.Address)!.Nonce);
    }
}
