using Walrus.Core.Identifiers;
using Walrus.Runtime.Accounts;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Networks.Load;

/// <summary>Moves stake to different nodes in every epoch, which also moves shards.</summary>
internal sealed class WanderingStake(WalrusNetwork network, int nodes)
{
    private const int Favourites = 2;

    // This is twice the stake of a genesis node, so each favored node gets nearly the maximum number of shards.
    private const ulong Share = 300_000_000_000_000_000;

    private readonly Queue<ObjectId> _leaving = [];
    private ObjectId[] _staked = [];
    private int _turn;

    /// <summary>Moves the stake to the next nodes, with effect from the next epoch.</summary>
    public async Task MoveAsync()
    {
        while (_leaving.TryDequeue(out ObjectId left))
            await network.Holder.WithdrawAsync(left);
        foreach (ObjectId former in _staked)
            await LeaveAsync(former);
        _staked = new ObjectId[Favourites];
        for (int i = 0; i < Favourites; i++)
            _staked[i] = await network.Holder.StakeAsync(network.Nodes[_turn++ % nodes], Share);
    }

    private async Task LeaveAsync(ObjectId stake)
    {
        try
        {
            await network.Holder.RequestWithdrawalAsync(stake);
            _leaving.Enqueue(stake);
        }
        catch (LedgerRefusedException ex) when (ex.Reason == "EWithdrawDirectly")
        {
            // The node is not in any committee, so the stake can be withdrawn immediately.
            await network.Holder.WithdrawAsync(stake);
        }
    }
}
