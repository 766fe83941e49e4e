using System.Net;
using Walrus.Evm.Contracts;

namespace Walrus.Scenario.Tests.Evm;

[Needs(Tool.Anvil)]
public sealed class StrangerTests
{
    [Fact]
    public async Task The_keeper_spends_nothing_on_invalid_underpaid_or_incomplete_orders()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync();
        byte[] small = [1], other = [2], large = new byte[1 << 20];
        (byte[] Blob, Func<Order, Order> Change, string Reason)[] cases =
        [
            (small, static order => order with { Amount = order.Amount / 10 }, "storage and gas cost"),
            (small, static order => order with { Root = default }, "its root"),
            (small, static order => order with { Until = order.Until + (30 * Endowment.Day) }, "further ahead"),
            (small, static order => order with { Deadline = order.Deadline - (6 * 3600) + 300 }, "until its deadline"),
            (large, static order => order with { Size = 1 << 20 }, "it declares"),
        ];
        foreach ((byte[] blob, Func<Order, Order> change, string reason) in cases)
        {
            Order order = await rig.OrderAsync([blob], change);
            await rig.UploadAsync(order, blob);
            await rig.UntilAsync(order, "declined");
            Assert.Contains(reason, (await rig.FindAsync(order))!.Reason, StringComparison.Ordinal);
        }

        Order half = await rig.OrderAsync([small, other]);
        Assert.Equal(HttpStatusCode.OK, (await rig.UploadAsync(half, small)).StatusCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await rig.UploadAsync(half, [3])).StatusCode);

        // Once this order is settled, the keeper has also processed all the earlier orders.
        await rig.UntilAsync(await rig.StoreAsync([4]), "settled");
        Assert.Equal([KeeperRig.IdOf(other)], (await rig.FindAsync(half))!.Missing);
        Assert.Equal((1, 1UL), (await rig.CountEventsAsync("BlobRegistered"), await rig.CountTransactionsAsync()));
    }

    [Fact, Suite(Suite.Contracts)]
    public async Task Uploads_of_an_idle_incomplete_order_are_evicted_when_the_spool_is_full()
    {
        await using KeeperRig rig = await KeeperRig.StartAsync(more: ["--spool-size", "64MiB"]);
        byte[][] hoarded = [.. Enumerable.Range(0, 37).Select(static index => new byte[1_800_000 + index])];
        Order hoard = await rig.OrderAsync([.. hoarded, [1]]);
        foreach (byte[] blob in hoarded)
            (await rig.UploadAsync(hoard, blob)).EnsureSuccessStatusCode();
        Assert.Single((await rig.FindAsync(hoard))!.Missing);

        byte[] wanted = new byte[1_700_000];
        Order order = await rig.OrderAsync([wanted]);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await rig.UploadAsync(order, wanted)).StatusCode);
        await rig.AdvanceAsync("""{"seconds":600}""");
        (await rig.UploadAsync(order, wanted)).EnsureSuccessStatusCode();
        await rig.UntilAsync(order, "settled");
        Assert.Equal(hoarded.Length + 1, (await rig.FindAsync(hoard))!.Missing.Length);
    }
}
