using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Time;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Challenges;

/// <summary>
/// Tests read pauses on a stalled ledger. To simulate the stall, the network's clock is frozen and the read pause gets a later clock.
/// </summary>
public sealed class ReadPauseTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stalled_ledger_pauses_reads_only_once_and_for_at_most_one_round()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Silos = 1, Seed = 91 });
        BlobId blob = (await network.Client.StoreAsync(new byte[100], epochs: 5)).BlobId;
        ChallengeSchedule schedule = network.Ledger.Read(static machine => machine.ChallengeSchedule)!;
        ulong over = schedule.OpenUntilMs(0) + 2 * schedule.Settings.SkewMs;
        ulong[] instants = [schedule.PauseMs(0) - 1, schedule.PauseMs(0), over - 1, over, schedule.PauseMs(1), schedule.PauseMs(2)];
        bool[] once = [false, true, true, false, false, false];

        await MoveToAsync(network, schedule.PauseMs(0) - 60_000);
        Assert.Equal(once, instants.Select(instant => PauseAt(network, instant, new FakeTimeProvider()).IsOn));

        // A waiting read is released on a deadline, without a new block.
        FakeTimeProvider time = new(DateTimeOffset.FromUnixTimeMilliseconds((long)over - 100));
        Task read = new ReadPause(network.Ledger, new NetworkClock(time)).WaitAsync(blob, Test).AsTask();
        Assert.False(read.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(1));
        await read;

        // The ledger stalls in the middle of a round.
        await MoveToAsync(network, schedule.PauseMs(0));
        Assert.NotNull(network.Ledger.Read(static machine => machine.RunningRound));
        Assert.Equal(once[1..], instants[1..].Select(instant => PauseAt(network, instant, new FakeTimeProvider()).IsOn));
    }

    private static ReadPause PauseAt(WalrusNetwork network, ulong instantMs, TimeProvider time) =>
        new(network.Ledger, new NetworkClock(time, DateTimeOffset.FromUnixTimeMilliseconds((long)instantMs)));

    private static Task MoveToAsync(WalrusNetwork network, ulong instantMs) =>
        network.Clock.AdvanceAsync(DateTimeOffset.FromUnixTimeMilliseconds((long)instantMs) - network.Clock.Read().Now, Test);
}
