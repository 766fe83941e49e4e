using Walrus.Gateway.Publishing;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests stores whose blob's grain is blocked by a frozen process, or is merely slow.</summary>
[Collection(GatewayCollection.Name)]
public sealed class SilentProcessTests(GatewayFixture fixture)
{
    private readonly TaskCompletionSource _thaw = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly NetworkClock _clock = new(TimeProvider.System);

    [Fact]
    public async Task Identical_stores_do_without_a_blocked_grain_and_pay_once()
    {
        TestPublisher publisher = CreatePublisher(ping: () => _thaw.Task);
        Arrival arrival = publisher.Publisher.Now();
        byte[] bytes = GatewayFixture.Bytes(351, 1000);

        PublishOutcome[] outcomes = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => publisher.StoreAsync(bytes, arrival: arrival)));

        Assert.Single(outcomes.Select(static outcome => Assert.IsType<PublishOutcome.NewlyCreated>(outcome).Blob.Id).Distinct());
        Assert.Single(fixture.Network.Ledger.Read(machine => machine.FindBlob(outcomes[0].BlobId)!.Objects));
    }

    [Fact]
    public async Task A_store_that_finds_its_object_on_the_ledger_reports_no_cost()
    {
        TestPublisher publisher = CreatePublisher(ping: () => _thaw.Task);
        Arrival arrival = publisher.Publisher.Now();
        byte[] bytes = GatewayFixture.Bytes(354, 1003);
        var payer = Assert.IsType<PublishOutcome.NewlyCreated>(await publisher.StoreAsync(bytes, arrival: arrival));

        var other = Assert.IsType<PublishOutcome.NewlyCreated>(await publisher.StoreAsync(bytes, arrival: arrival));

        Assert.NotEqual(0ul, payer.Cost);
        Assert.Equal((payer.Blob.Id, 0ul), (other.Blob.Id, other.Cost));
        Assert.Equal(1, publisher.Registrations);
    }

    [Fact]
    public async Task A_later_store_gets_its_own_object_after_the_blocked_calls_have_arrived()
    {
        TestPublisher publisher = CreatePublisher(ping: () => _thaw.Task);
        byte[] bytes = GatewayFixture.Bytes(352, 1000);
        var first = Assert.IsType<PublishOutcome.NewlyCreated>(await publisher.StoreAsync(bytes));
        Arrival arrival = publisher.Publisher.Now();

        _thaw.SetResult();

        var second = Assert.IsType<PublishOutcome.NewlyCreated>(await publisher.StoreAsync(bytes, arrival: arrival));
        Assert.NotEqual(first.Blob.Id, second.Blob.Id);
    }

    [Fact]
    public async Task A_store_keeps_waiting_for_a_slow_grain_while_every_process_responds()
    {
        int pings = 0;
        TestPublisher publisher = CreatePublisher(() =>
        {
            Interlocked.Increment(ref pings);
            return Task.CompletedTask;
        });
        Task<PublishOutcome> store = publisher.StoreAsync(GatewayFixture.Bytes(353, 1000));

        await Until("the processes have answered several pings", () => Volatile.Read(ref pings) >= 6);

        Assert.Equal(0, publisher.Registrations);
        _thaw.SetResult();
        Assert.IsType<PublishOutcome.NewlyCreated>(await store);
    }

    private TestPublisher CreatePublisher(Func<Task> ping) =>
        new(fixture.Network, silent: new SilentProcesses(ping, _clock)) { WrapGrain = grain => new BlockedGrain(grain, _thaw.Task) };

    private sealed class BlockedGrain(IBlobStoreGrain grain, Task thaw) : IBlobStoreGrain
    {
        public async Task<StoreTurn> JoinAsync(StoreClaim claim, bool wait)
        {
            await thaw;
            return await grain.JoinAsync(claim, wait) with { DecidesSteps = false };
        }

        public async Task RenewAsync(Guid operation)
        {
            await thaw;
            await grain.RenewAsync(operation);
        }

        public async Task FinishAsync(StoreClaim claim, SharedResult? result)
        {
            await thaw;
            await grain.FinishAsync(claim, result);
        }
    }
}
