using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Walrus.Ledger.Commands;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Replication;

public sealed class LedgerWakeUpsTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Storage_purchases_wake_grains_after_a_delay_but_other_changes_wake_them_immediately()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 12 });
        FakeTimeProvider time = new();
        LedgerWakeUps wakeUps = new(network.Services(0).GetRequiredService<LedgerReplica>(), Pause, time);

        // The network's startup blocks may still trigger a wake-up, so retry.
        Task next;
        int attempts = 0;
        do
        {
            Assert.InRange(++attempts, 1, 10);
            next = wakeUps.Next();
            await network.Nodes[0].SubmitAsync(new ReserveSpace(1 << 20, 1));
            await network.Nodes[0].SubmitAsync(new ReserveSpace(1 << 20, 1));
        }
        while (next.IsCompleted);

        while (!next.IsCompleted)
        {
            Test.ThrowIfCancellationRequested();
            time.Advance(Pause);
            await Task.Yield();
        }

        next = wakeUps.Next();
        await network.Nodes[0].SubmitAsync(new ReserveSpace(1 << 20, 1));
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await next.WaitAsync(Test);
    }
}
