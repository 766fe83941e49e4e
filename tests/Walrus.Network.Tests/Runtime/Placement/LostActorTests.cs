using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Placement;
using Walrus.Storage.Journals;

namespace Walrus.Network.Tests.Runtime.Placement;

public sealed class LostActorTests(NetworkFixture fixture) : IClassFixture<NetworkFixture>
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Call_is_retried_when_the_target_process_is_lost()
    {
        Queue<Exception> losses = new([new SiloUnavailableException(), new TimeoutException(),
            new OperationCanceledException("Message expired before placement could complete.")]);
        int answer = await LostActor.RepeatAsync(
            () => losses.TryDequeue(out Exception? loss) ? Task.FromException<int>(loss) : Task.FromResult(7), TimeProvider.System, Test);
        Assert.Equal((7, 0), (answer, losses.Count));
    }

    [Fact]
    public async Task Call_canceled_by_the_caller_is_not_retried()
    {
        using CancellationTokenSource gone = new();
        int calls = 0;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => LostActor.RepeatAsync(
            async () =>
            {
                calls++;
                await gone.CancelAsync();
                return await new TaskCompletionSource<int>().Task;
            },
            TimeProvider.System,
            gone.Token));
        Assert.Equal(1, calls);
    }

    /// <summary>Two silos that have not discovered each other yet can both activate the orderer.</summary>
    [Fact]
    public async Task Call_is_retried_when_another_process_holds_the_journal_lock()
    {
        Serializer serializer = fixture.Network.Services(0).GetRequiredService<Serializer>();
        Exception? received = serializer.Deserialize<Exception>(serializer.SerializeToArray<Exception>(new JournalLockedException("here")));
        Assert.Equal(new JournalLockedException("here").Message, Assert.IsType<JournalLockedException>(received).Message);
        int calls = 0;
        Assert.Equal(7, await LostActor.RepeatAsync(
            () => ++calls < 3 ? Task.FromException<int>(received!) : Task.FromResult(7), TimeProvider.System, Test));
    }

    [Fact]
    public async Task Exception_thrown_by_the_actor_is_not_retried()
    {
        int calls = 0;
        await Assert.ThrowsAsync<InvalidOperationException>(() => LostActor.RepeatAsync(
            () =>
            {
                calls++;
                return Task.FromException<int>(new InvalidOperationException());
            },
            TimeProvider.System,
            Test));
        Assert.Equal(1, calls);
    }

    [Fact]
    public async Task Retries_stop_after_the_time_limit()
    {
        ManualTime time = new();
        await Assert.ThrowsAsync<SiloUnavailableException>(() => LostActor.RepeatAsync(
            () =>
            {
                time.Seconds += 31;
                return Task.FromException<int>(new SiloUnavailableException());
            },
            time,
            Test));
    }

    private sealed class ManualTime : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
