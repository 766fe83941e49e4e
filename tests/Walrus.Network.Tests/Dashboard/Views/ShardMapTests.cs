using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Runtime.Contracts;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class ShardMapTests
{
    private readonly TestLedger _ledger = new(nodes: 10, shards: 100);

    [Fact]
    public void Every_shard_has_one_holder()
    {
        ShardMap map = ShardMap.Of(_ledger.Take());
        Assert.Equal(Enumerable.Range(0, 100), map.Holders.SelectMany(static holder => holder.Shards).Order());
        Assert.Empty(map.Leaving);
    }

    [Fact]
    public void Adding_stake_shows_which_shards_will_move()
    {
        _ledger.Sync();
        _ledger.Stake(_ledger.Treasury, _ledger.IdOf(3), _ledger.Machine.StakeOf(_ledger.IdOf(3)));
        ShardMap map = ShardMap.Of(_ledger.Take());
        ShardHolder richer = map.Holders.Single(static holder => holder.Name == "node-3");
        Assert.True(richer.Next > richer.Shards.Length);
        Assert.Equal(richer.Next - richer.Shards.Length, map.Leaving.Length);
        Assert.False(map.IsNextChosen);

        _ledger.NextEpoch();
        ShardMap moving = ShardMap.Of(_ledger.Take());
        Assert.Equal((map.Leaving.Length, 0), (moving.Moved, moving.Arrived));
        Assert.Equal(map.Leaving, moving.Holders.SelectMany(static holder => holder.Arriving).Order());
        _ledger.Sync();
        Assert.Equal(moving.Moved, ShardMap.Of(_ledger.Take()).Arrived);
    }

    [Fact]
    public void The_remaining_time_is_estimated_from_the_transfer_rate()
    {
        _ledger.Sync();
        _ledger.Stake(_ledger.Treasury, _ledger.IdOf(3), _ledger.Machine.StakeOf(_ledger.IdOf(3)));
        _ledger.NextEpoch();
        NetworkMoment moment = _ledger.Take();
        ShardMap map = ShardMap.Of(moment);
        Assert.Null(map.Left);

        ImmutableArray<int> arriving = map.Holders.Single(static holder => holder.Name == "node-3").Arriving;
        ShardReport[] arrived = [.. arriving.Skip(1).Select(static shard => new ShardReport(new ShardIndex(shard), ShardStatus.Ready, 0))];
        moment = moment with
        {
            Now = moment.Now + TimeSpan.FromMinutes(3),
            Nodes = moment.Nodes!.SetItem(
                _ledger.IdOf(3), new NodeSign(Answers: true, new NodeReport("Active", moment.Ledger.Status.Epoch, arrived, 0, 0, []))),
            History = moment.History with { Epochs = [moment.History.Epochs[0] with { Ended = moment.Now }] },
        };
        Assert.Equal(TimeSpan.FromMinutes(3) / (arriving.Length - 1), ShardMap.Of(moment).Left);
    }
}
