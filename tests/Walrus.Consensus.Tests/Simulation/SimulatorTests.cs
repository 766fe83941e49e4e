using System.Globalization;
using Walrus.Consensus.Tests.Exploration;

namespace Walrus.Consensus.Tests.Simulation;

public sealed class SimulatorTests(ITestOutputHelper output)
{
    private const int GateSeeds = 1000;

    [Fact, Scenario]
    public void The_ledger_neither_forks_nor_stalls_in_a_thousand_simulated_runs() => RunSeeds(0, GateSeeds);

    /// <summary>Set WALRUS_SEEDS=FIRST+COUNT to run a different range of seeds, such as a single seed that failed.</summary>
    [Fact]
    [Suite(Suite.Simulations)]
    public void The_ledger_neither_forks_nor_stalls_in_a_hundred_thousand_simulated_runs()
    {
        string[] range = (Environment.GetEnvironmentVariable("WALRUS_SEEDS") ?? $"{GateSeeds}+100000").Split('+');
        Assert.True(range.Length == 2, "WALRUS_SEEDS must be FIRST+COUNT, such as 4711+1.");
        RunSeeds(int.Parse(range[0], CultureInfo.InvariantCulture), int.Parse(range[1], CultureInfo.InvariantCulture));
    }

    [Theory, Scenario]
    [InlineData(Weakening.Lock)]
    [InlineData(Weakening.Sync)]
    [InlineData(Weakening.Quorum)]
    public void Weakening_a_safety_rule_causes_a_fork_for_some_seed(Weakening rule) => FindSeed(rule, static checks => checks.Fork);

    [Fact]
    public void An_honest_node_signs_twice_if_it_votes_immediately_after_losing_its_signing_record() =>
        FindSeed(Weakening.LostRecord, static checks => checks.DoubleSigning);

    [Fact]
    public void The_ledger_stalls_if_nodes_never_resend_messages() => FindSeed(Weakening.Resend, static checks => checks.Stall);

    [Fact]
    public void A_seed_always_gives_the_same_run()
    {
        Simulator first = new Simulator(Scenario.FromSeed(7)).Run(), second = new Simulator(Scenario.FromSeed(7)).Run();
        Assert.Equal(first.Checks.Chain, second.Checks.Chain);
        Assert.Equal(first.NowMs, second.NowMs);
    }

    [Theory]
    [InlineData(7, 145)]
    [InlineData(100, 157)]
    public void A_successful_round_needs_three_signature_checks_regardless_of_committee_size(int nodes, int certificateBytes)
    {
        const int ProposalBytes = 1190, VoteBytes = 145;

        // The proposer changes with every block, so each node proposes once and receives the previous commit certificate from the others.
        int bytes = ((nodes - 1) * (ProposalBytes + (2 * VoteBytes) + (2 * certificateBytes))) + ((nodes - 2) * certificateBytes);
        Simulator run = new Simulator(new Scenario(0, nodes) { Heights = nodes, BodyBytes = 1000 }).Run();
        Assert.Null(run.Checks.Failure);
        Assert.Equal(250 * nodes, run.NowMs);
        Assert.Equal((3 * (nodes - 1)) + 2, Assert.Single(run.Nodes.Select(static node => node.Signatures.Checks).Distinct()));
        Assert.Equal((bytes, bytes), Assert.Single(run.Nodes.Select(static node => (node.BytesSent, node.BytesReceived)).Distinct()));
        output.WriteLine($"{nodes} nodes: each sends and receives {bytes / nodes} bytes for a block of 1000.");
    }

    private static Checks Run(int seed, Weakening rule)
    {
        try
        {
            return new Simulator(Scenario.FromSeed(seed, rule)).Run().Checks;
        }
        catch (Exception exception)
        {
            throw new InvalidOperationException($"Seed {seed} threw.", exception);
        }
    }

    private void RunSeeds(int first, int count)
    {
        Sighting[] sightings = Enum.GetValues<Sighting>();
        int[] seedsWith = new int[sightings.Length];
        long heights = 0;
        for (int seed = first; seed < first + count; seed++)
        {
            Checks checks = Run(seed, Weakening.None);
            if (checks.Failure is { } failure)
                Assert.Fail($"Seed {seed}: {failure} {Scenario.FromSeed(seed)}");
            heights += checks.Decided;
            for (int i = 0; i < sightings.Length; i++)
                seedsWith[i] += Math.Sign(checks.Sightings[i]);
        }

        output.WriteLine($"{count} seeds from {first}, {heights} heights. Seeds with: {string.Join(", ", sightings.Zip(seedsWith))}");
        Assert.All(sightings, sighting => Assert.True(seedsWith[(int)sighting] >= count / 100, $"Too few seeds reach {sighting}."));
    }

    private void FindSeed(Weakening rule, Func<Checks, string?> failureOf)
    {
        int seed = Enumerable.Range(0, GateSeeds).FirstOrDefault(seed => failureOf(Run(seed, rule)) is not null, -1);
        Assert.True(seed >= 0, $"No seed notices that the rule '{rule}' is weakened.");
        output.WriteLine($"{rule}: seed {seed}. {failureOf(Run(seed, rule))}");
    }
}
