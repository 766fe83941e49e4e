using Walrus.Ledger.Tests.Support;

namespace Walrus.Ledger.Tests.Challenges;

/// <summary>
/// Checks that nodes with all their data are paid regardless of f faulty shards, and that nodes with missing data are detected as often as
/// the protocol predicts.
/// </summary>
public sealed class ChallengeSimulationTests(ITestOutputHelper output)
{
    private const int Shards = 10;
    private const int Blobs = 300;

    private static readonly SimulatedNode Honest = new();
    private static readonly SimulatedNode Silent = new(IsSilent: true);
    private static readonly SimulatedNode Liar = new(DisputesAll: true);

    [Fact, Scenario]
    public void Honest_nodes_are_paid()
    {
        RunHonest(seed: 1, epochs: 12, [Liar, Liar, Liar]);
        RunHonest(seed: 2, epochs: 12, [Silent, Liar, Honest]);
    }

    [Fact, Scenario]
    public void Nodes_with_missing_data_are_detected() => RunLacking(networks: 1, epochs: 40);

    [Fact]
    [Suite(Suite.Simulations)]
    public void Honest_nodes_are_always_paid_over_100_000_node_epochs()
    {
        SimulatedNode[][] others = [[Liar, Liar, Liar], [Silent, Liar, Liar], [Silent, Silent, Honest], [Honest, Honest, Honest]];
        int honest = 0;
        for (int seed = 0; honest < 100_000; seed++)
            honest += RunHonest(seed, epochs: 900, others[seed % others.Length]);
        output.WriteLine($"{honest} honest node-epochs, none unpaid");
    }

    [Fact]
    [Suite(Suite.Simulations)]
    public void Nodes_with_missing_data_are_detected_at_the_predicted_rate() => RunLacking(networks: 5, epochs: 300);

    private static int RunHonest(int seed, int epochs, SimulatedNode[] others)
    {
        ChallengeSimulation simulation =
            new(seed, [.. Enumerable.Repeat(Honest, Shards - others.Length), .. others], Shards, blobs: 5, (uint)epochs + 2);
        for (int epoch = 0; epoch < epochs; epoch++)
            simulation.RunEpoch();
        Assert.Equal(0, simulation.Unpaid);
        Assert.InRange(simulation.HonestEpochs, epochs * (Shards - others.Length), epochs * Shards);
        Assert.Empty(LedgerInvariants.Check(simulation.Machine));
        return simulation.HonestEpochs;
    }

    private void RunLacking(int networks, int epochs)
    {
        double[] lacking = [0.5, 0.1, 0.01];
        PassTally[] sums = [.. lacking.Select(static _ => new PassTally(0, 0, 0, 0))];
        for (int seed = 0; seed < networks; seed++)
        {
            ChallengeSimulation simulation = new(
                seed, [.. Enumerable.Repeat(Honest, Shards - lacking.Length), .. lacking.Select(static part => new SimulatedNode(part))],
                Shards, Blobs, (uint)epochs + 2);
            for (int epoch = 0; epoch < epochs; epoch++)
                simulation.RunEpoch();
            Assert.Equal(0, simulation.Unpaid);
            sums = [.. sums.Select((sum, i) => Add(sum, simulation.PassesOf(Shards - lacking.Length + i)))];
        }

        for (int i = 0; i < lacking.Length; i++)
        {
            output.WriteLine($"without {lacking[i]:P0} of the data: passed {sums[i].Passed} of {sums[i].Challenges}, "
                + $"computed {sums[i].Expected:F1}, {sums[i].Deviation:F1} deviations off");
            Assert.True(sums[i].Challenges > 0 && sums[i].Deviation < 4);
        }
    }

    private static PassTally Add(PassTally left, PassTally right) =>
        new(left.Challenges + right.Challenges, left.Passed + right.Passed, left.Expected + right.Expected, left.Variance + right.Variance);
}
