using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Tests.Exploration;

/// <summary>
/// Explores one height and two rounds with four nodes, one of which is faulty. Section 10 of the consensus specification describes what the
/// search covers.
/// </summary>
[Suite(Suite.Simulations)]
public sealed class InterleavingTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void No_message_order_causes_a_fork_or_the_decision_of_an_invalid_block(int faulty)
    {
        (HashSet<int> decided, bool forks) = Explore(faulty, forgetsLock: false);
        Assert.False(forks);

        // Every valid block that can be proposed is decided in some run, which shows that the search reaches the end of both rounds.
        Assert.Equal(faulty switch { 0 => [1, 2, 4], 1 => [1, 4, 5], _ => new[] { 1, 4 } }, decided.Order());
    }

    [Fact]
    public void Without_locking_some_interleaving_causes_a_fork() => Assert.True(Explore(faulty: 2, forgetsLock: true).Forks);

    /// <summary>
    /// Returns a bit mask of the facts (messages and timeouts) that can occur, given the messages that the honest nodes have signed. The
    /// faulty node is assumed to sign anything.
    /// </summary>
    private static ulong Available(History[] honest, int faulty)
    {
        ulong available = 0;
        for (int i = 0; i < Fact.All.Length; i++)
        {
            (FactKind kind, int round, Step step, int value) = Fact.All[i];
            bool isAvailable = kind switch
            {
                FactKind.NewProposal => round == faulty || Signers(honest, round, step, value) > 0,
                FactKind.RepeatedProposal =>
                    (round == faulty || Signers(honest, round, step, value) > 0) && Signers(honest, 0, Step.Prevote, value) >= 2,
                FactKind.Certificate => Signers(honest, round, step, value) >= 2,
                FactKind.MixedQuorum => Signers(honest, round, step, History.Nothing) <= 1,
                FactKind.TwoVoters => Signers(honest, round, step, History.Nothing) <= 2,
                _ => true,
            };
            available |= isAvailable ? 1UL << i : 0;
        }

        return available;
    }

    private static int Signers(History[] honest, int round, Step step, int value)
    {
        int count = 0;
        foreach (History history in honest)
            count += history[round, step] == value ? 1 : 0;
        return count;
    }

    private (HashSet<int> Decided, bool Forks) Explore(int faulty, bool forgetsLock)
    {
        NodeGraph[] nodes = [.. Enumerable.Range(0, 4).Where(node => node != faulty).Select(node => new NodeGraph(node, forgetsLock))];
        HashSet<(History, History, History)> seen = [(nodes[0].Start, nodes[1].Start, nodes[2].Start)];
        HashSet<int> decided = [];
        for (Stack<(History, History, History)> open = new(seen); open.TryPop(out (History A, History B, History C) state);)
        {
            History[] honest = [state.A, state.B, state.C];
            int[] decisions = [.. honest.Select(static history => history.Decision).Where(static block => block != History.Nothing)];
            decided.UnionWith(decisions);
            if (decisions.Any(block => block != decisions[0]))
                return (decided, true);
            ulong available = Available(honest, faulty);
            for (int node = 0; node < nodes.Length; node++)
            {
                foreach (History next in nodes[node].StepsWith(available).GetValueOrDefault(honest[node]) ?? [])
                {
                    (History, History, History) after =
                        (node == 0 ? next : state.A, node == 1 ? next : state.B, node == 2 ? next : state.C);
                    if (seen.Add(after))
                        open.Push(after);
                }
            }
        }

        output.WriteLine($"Node {faulty} is faulty: {seen.Count} states of the network, {nodes.Sum(static node => node.Count)} of nodes.");
        return (decided, false);
    }
}
