using Walrus.Ledger.Challenges;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Challenges;

/// <summary>Verifies that no node loses its reward when a process crashes and restarts at any point in a storage challenge.</summary>
public sealed class ChallengeCrashTests
{
    private static readonly (string When, Func<EpochChallenge, bool> IsReached)[] Moments =
    [
        ("before the first nonce", static _ => true),
        ("after a nonce", static challenge => challenge.Rounds.Any(static round => !round.Nonces.IsEmpty)),
        ("after the opening", static challenge => challenge.Rounds.Any(static round => round.Opening is not null)),
        ("after an answer", static challenge => !challenge.Commitments.IsEmpty),
    ];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    [Suite(Suite.Crashes)]
    public async Task Nodes_that_restart_in_time_during_a_challenge_are_paid()
    {
        const int victim = 1;
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 3, Seed = 76 });
        await NodeMonitor.StoreAsync(network, 300, 70_000);
        foreach ((string when, Func<EpochChallenge, bool> isReached) in Moments)
        {
            ChallengeSchedule schedule = network.Ledger.Read(static machine => machine.ChallengeSchedule)!;
            await MoveToAsync(network, schedule.PauseMs(0));
            Task round = MoveToAsync(network, schedule.RevealMs(0) + 1);
            await Until(when, () => network.Ledger.Read(machine => isReached(machine.Challenge)));
            await network.KillSiloAsync(victim);

            // If the killed silo hosted the orderer, the pending call may fail. Ignore its result and repeat the call.
            await round.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await MoveToAsync(network, schedule.RevealMs(0) + 1);
            await network.RestartSiloAsync(victim);

            // A node must retry if its first attempt called a grain on the killed silo. Wait for all nodes to answer before advancing the
            // clock. Otherwise, a retry could miss the deadline.
            await Until("all have answered", () => network.Ledger.Read(static machine => machine.Challenge.Commitments.Count == 10));
            await network.Clock.AdvanceEpochsAsync(1, Test);
            Settlements.AssertAllProven(network, when);
        }
    }

    [Fact]
    public async Task Gateway_that_restarts_in_time_opens_the_round()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Silos = 3, Seed = 78 });
        await NodeMonitor.StoreAsync(network, 300, 70_000);
        await MoveToAsync(network, network.Ledger.Read(static machine => machine.ChallengeSchedule)!.PauseMs(0));
        await network.KillSiloAsync(0);
        await network.RestartSiloAsync(0);
        await network.Clock.AdvanceEpochsAsync(1, Test);
        Settlements.AssertAllProven(network, "after the gateway was lost");
    }

    private static Task MoveToAsync(WalrusNetwork network, ulong instantMs) =>
        network.Clock.AdvanceAsync(DateTimeOffset.FromUnixTimeMilliseconds((long)instantMs) - network.Clock.Read().Now, Test);
}
