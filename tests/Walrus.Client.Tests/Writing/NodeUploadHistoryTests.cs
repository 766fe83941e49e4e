using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Health;
using Walrus.Client.Tests.Network;
using Walrus.Client.Writing;

namespace Walrus.Client.Tests.Writing;

[Scenario]
public sealed class NodeUploadHistoryTests
{
    private static readonly TimeSpan ProbeWait = TimeSpan.FromMilliseconds(250);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_that_responds_but_cannot_store_is_avoided_for_a_while_or_until_it_confirms_a_blob()
    {
        await using MemoryNetwork network = await MemoryNetwork.StartAsync(nodes: 4, shards: 10);
        FakeTimeProvider time = new();
        NodeUploadHistory history = new(network.Clients.For(network.Committee.Members[0]), time);
        history.RecordOutage("disk full");
        Assert.Null(await history.FindOutageAsync(ProbeWait, Test));

        history.RecordOutage("disk full");
        Assert.Equal("disk full", await history.FindOutageAsync(ProbeWait, Test));
        time.Advance(TimeSpan.FromSeconds(10));
        Assert.Null(await history.FindOutageAsync(ProbeWait, Test));

        history.RecordOutage("disk full");
        history.RecordConfirmation();
        Assert.Null(await history.FindOutageAsync(ProbeWait, Test));
    }

    [Fact]
    public async Task A_node_whose_disk_has_failed_is_avoided_until_the_disk_is_replaced()
    {
        await using MemoryNetwork network = await MemoryNetwork.StartAsync(nodes: 4, shards: 10);
        FakeTimeProvider time = new();
        NodeUploadHistory history = new(network.Clients.For(network.Committee.Members[0]), time);
        network.Nodes[0].Problems = [Problems.DiskFailed.Name];
        history.RecordOutage("no writes");
        await history.FindOutageAsync(ProbeWait, Test);
        history.RecordOutage("no writes");

        time.Advance(TimeSpan.FromDays(1));
        Assert.Equal("no writes", await history.FindOutageAsync(ProbeWait, Test));

        network.Nodes[0].Problems = [];
        Assert.Null(await history.FindOutageAsync(ProbeWait, Test));
    }
}
