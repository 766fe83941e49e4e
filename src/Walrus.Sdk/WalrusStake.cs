using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus;

/// <summary>WAL that an account has staked with a storage node, as the gateway reports it. Amounts are in FROST.</summary>
public sealed class WalrusStake
{
    private readonly StakeBody _body;

    internal WalrusStake(StakeBody body) => _body = body;

    /// <summary>The stake's id.</summary>
    public ObjectId Id => _body.Id;

    /// <summary>The node's id.</summary>
    public ObjectId Node => _body.Node;

    /// <summary>The node's name.</summary>
    public string NodeName => _body.NodeName;

    /// <summary>The amount that was staked.</summary>
    public ulong Principal => _body.Principal;

    /// <summary>The principal with its rewards. If the stake can be withdrawn, this is the payment.</summary>
    public ulong Worth => _body.Worth;

    /// <summary>What the stake earned in each of its last 30 epochs, newest first.</summary>
    public IReadOnlyList<(Epoch Epoch, ulong Earned)> Earnings =>
        [.. _body.Earnings.Select(static past => (new Epoch(past.Epoch), past.Earned.Value))];

    /// <summary>Whether the stake can be withdrawn now.</summary>
    public bool CanWithdraw => _body.CanWithdraw;

    /// <summary>Whether its withdrawal has been requested.</summary>
    public bool IsWithdrawalRequested => _body.WithdrawEpoch is not null;

    /// <summary>The first epoch in which the stake can be withdrawn, if any request that this needs is sent now.</summary>
    public Epoch WithdrawableEpoch => new(_body.WithdrawableEpoch);

    /// <summary>Sentences that say if the node fails proofs, leaves the committee, or has a high or rising commission.</summary>
    public IReadOnlyList<string> Warnings => [.. _body.Warnings.Select(static warning => warning.Message)];
}
