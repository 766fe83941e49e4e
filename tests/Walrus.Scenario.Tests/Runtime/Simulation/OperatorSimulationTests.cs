using System.Globalization;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Scenario.Tests.Runtime.Simulation;

/// <summary>
/// Each seed runs one of the scenarios. In every scenario, the ledger must not fork and each honest payment must be made exactly once.
/// </summary>
public sealed class OperatorSimulationTests
{
    private const int GateSeeds = 100;

    // Allows for one round with an unresponsive proposer, and a second for the payment itself.
    private const int PaymentMs = 4000;

    private static readonly Story[] Stories =
    [
        new(Operators_crash_and_are_cut_off),
        new(A_stranger_fills_the_pools_behind_nonce_gaps),
        new(A_stranger_sends_forged_registrations),
        new(Small_members_claim_high_heights),
        new(A_member_wakes_all_but_the_proposer),
        new(A_stranger_sends_large_aborts),
        new(A_stranger_stakes_with_dust_and_with_absent_members) { Epoch = TimeSpan.FromSeconds(2.5) },
    ];

    public static TheoryData<string> Names => [.. Stories.Select(static story => story.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Invariants_hold_for_a_hundred_seeds(string story)
    {
        foreach (int seed in Enumerable.Range(0, GateSeeds).Where(seed => StoryOf(seed).Name == story))
            Play(seed);
    }

    /// <summary>Set WALRUS_SEEDS=FIRST+COUNT to run another range of seeds, such as a single seed that failed.</summary>
    [Fact]
    [Suite(Suite.Simulations)]
    public void Invariants_hold_for_five_thousand_seeds()
    {
        int[] range = [.. (Environment.GetEnvironmentVariable("WALRUS_SEEDS") ?? $"{GateSeeds}+5000").Split('+')
            .Select(static number => int.Parse(number, CultureInfo.InvariantCulture))];
        Parallel.For(range[0], range[0] + range[1], seed => Play(seed));
    }

    /// <summary>
    /// Verifies that the protections in the pool, the proposer's budget and the fetcher work without a vote for new rules.
    /// </summary>
    [Fact]
    public void Five_attack_scenarios_pass_under_the_rules_of_release_1_0()
    {
        foreach (int seed in Enumerable.Range(0, 5))
            Play(seed, isOpen: false);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(6)]
    public void Remaining_attack_scenarios_require_the_OpenNetwork_feature(int seed) =>
        Assert.Throws<InvalidOperationException>(() => Play(seed, isOpen: false));

    [Fact]
    public void Same_seed_produces_the_same_run() => Assert.Equal(Play(0), Play(0));

    private static Story StoryOf(int seed) => Stories[seed % Stories.Length];

    private static List<Bytes32> Play(int seed, bool isOpen = true)
    {
        Story story = StoryOf(seed);
        try
        {
            using Simulator world = new(seed, Cast.GenesisWith(story.Epoch, isOpen));
            story.Play(world);
            Finish(world);
            return world.Chain;
        }
        catch (Exception exception)
        {
            throw new InvalidOperationException($"Seed {seed} of {story.Name} failed: {exception.Message}", exception);
        }
    }

    private static void Operators_crash_and_are_cut_off(Simulator world)
    {
        StartPaying(world);
        world.Loss = world.Random.NextDouble() / 5;
        for (int fault = 0; fault < 8; fault++)
        {
            world.Run(world.Random.Next(2000));
            SimulatedOperator victim = world.Operators[world.Random.Next(Cast.Operators)];
            if (victim.Process is null)
                victim.Start();
            else if (world.Random.Next(2) == 0)
                victim.Crash();
            else
                victim.IsCutOff = !victim.IsCutOff;
        }
    }

    private static void A_stranger_fills_the_pools_behind_nonce_gaps(Simulator world)
    {
        world.Run(1);
        Stranger stranger = new(world);
        int before = world.Running.First().Pool.Count;
        stranger.SendTooManyEarly();
        Assert.Equal(before + Simulator.Options.EarlyPerAccount, world.Running.First().Pool.Count);
        stranger.FloodBehindGaps();
        Assert.Equal(100, Status(world).PoolPercent);
        Assert.All(world.Running, static process => Assert.InRange(process.Pool.Count, 2 * Simulator.Options.QueueLength, 300));
        PayPromptly(world, durationMs: 1500);
    }

    private static void A_stranger_sends_forged_registrations(Simulator world)
    {
        new Stranger(world).FloodWithPairings(count: 30);
        PayPromptly(world, durationMs: 1500);
        Assert.All(world.Running, static process => Assert.InRange(process.LongestTurnMs, 0, 100));
    }

    private static void Small_members_claim_high_heights(Simulator world)
    {
        SimulatedOperator late = world.Operators[world.Random.Next(Cast.Operators)];
        late.Crash();
        StartPaying(world);
        world.RunUntil("some blocks are decided", limitMs: 20_000, () => world.Chain.Count >= 5);
        late.Start();
        new Stranger(world).ClaimHighHeights(late);
        ulong missed = (ulong)world.Chain.Count;
        world.RunUntil("it has caught up", limitMs: 7000, () => late.Process!.Read(static machine => machine.Head.Height) >= missed);
        StopPaying(world, limitMs: 30_000);
        world.RunUntil("each liar has failed to deliver", limitMs: 11_000, () => late.Stalled.Ended >= Cast.Members - Cast.Operators);
        world.Run(300);
        Assert.InRange(late.Stalled.Running, 0, 2);
    }

    private static void A_member_wakes_all_but_the_proposer(Simulator world)
    {
        world.RunUntil("the network is idle", limitMs: 20_000, () =>
            world.Chain.Count > 0 && world.Running.All(static each => each.Pool.Count == 0));
        world.Run(2000);
        string proposer = Status(world).Proposer;
        int decided = world.Chain.Count;
        new Stranger(world).WakeAllButProposer();
        world.RunUntil("a block is decided", limitMs: 10_000, () => world.Chain.Count > decided);
        world.Run(200);
        if (world.Operators.Any(each => each.Node.Name == proposer))
            Assert.DoesNotContain(proposer, Status(world).RecentBlocks.SelectMany(static block => block.FailedProposers));
    }

    private static void A_stranger_sends_large_aborts(Simulator world)
    {
        ulong before = BalanceOf(world, Cast.Stranger(1).Address);
        new Stranger(world).FloodWithBytes();
        PayPromptly(world, durationMs: 1500);
        Assert.InRange(BalanceOf(world, Cast.Stranger(1).Address), 0ul, before - 10_000);
    }

    /// <summary>
    /// Verifies that the small members are removed because they never attest. Staking with them does not bring them back, and nodes with
    /// tiny stakes get none of their shards.
    /// </summary>
    private static void A_stranger_stakes_with_dust_and_with_absent_members(Simulator world)
    {
        Stranger stranger = new(world);
        StartPaying(world);
        stranger.RegisterDust();
        world.RunUntil("the small members have left", limitMs: 60_000, () => CountMembers() == Cast.Operators);
        Assert.Equal(Cast.Members + 9, world.Read(static machine => machine.Nodes().Count));

        stranger.StakeWith(world.IdOf(Cast.Members - 1));
        Epoch later = world.Read(static machine => machine.Epoch.Plus(2));
        world.RunUntil("two epochs have passed", limitMs: 30_000, () => world.Read(machine => machine.Epoch >= later));
        Assert.Equal(Cast.Operators, CountMembers());

        int CountMembers() => world.Read(static machine => machine.CurrentCommittee.Members.Count);
    }

    private static ulong BalanceOf(Simulator world, Address account) => world.Read(machine => machine.FindAccount(account)?.Balance ?? 0);

    private static ConsensusBody Status(Simulator world) => world.Running.First().Watch.Describe()!;

    private static void StartPaying(Simulator world) => Array.ForEach(world.Operators, static each => each.Pays = true);

    private static void PayPromptly(Simulator world, long durationMs)
    {
        StartPaying(world);
        world.Run(durationMs);
        StopPaying(world, PaymentMs);
        Assert.All(world.Operators, static each => Assert.InRange(each.Payments.Max(), 0, PaymentMs));
    }

    private static void StopPaying(Simulator world, long limitMs)
    {
        Array.ForEach(world.Operators, static each => each.Pays = false);
        world.RunUntil("all payments are answered", limitMs, () => !world.Operators.Any(static each => each.IsWaiting));
    }

    /// <summary>Ends all faults except the ongoing attacks, and checks the invariants that apply to every scenario.</summary>
    private static void Finish(Simulator world)
    {
        world.Loss = 0;
        foreach (SimulatedOperator each in world.Operators)
        {
            each.IsCutOff = false;
            if (each.Process is null)
                each.Start();
        }

        StopPaying(world, limitMs: 30_000);
        ulong height = (ulong)world.Chain.Count;
        world.RunUntil("all have caught up", limitMs: 15_000, () =>
            world.Running.All(each => each.Read(static machine => machine.Head.Height) >= height));
        Assert.All(world.Operators, each => Assert.Equal((ulong)each.Payments.Count, BalanceOf(world, each.Payee)));
        Assert.All(world.Running, static each => Assert.Empty(each.Watch.Describe()?.DoubleVotes ?? []));
    }

    private sealed record Story(Action<Simulator> Play)
    {
        public string Name => Play.Method.Name;

        public TimeSpan Epoch { get; init; } = TimeSpan.FromHours(1);
    }
}
