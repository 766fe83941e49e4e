using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Tests.Exploration;

internal enum FactKind
{
    NewProposal,
    RepeatedProposal,

    /// <summary>Three votes for the same value.</summary>
    Certificate,

    /// <summary>Three votes in one step that are not all for the same value.</summary>
    MixedQuorum,

    /// <summary>Votes from two nodes in round 1.</summary>
    TwoVoters,

    Timeout,
}

/// <summary>
/// A timeout, or a minimal set of messages that can trigger a rule. Value 0 is nil. Blocks 1 to 3 are first proposed in round 0, and blocks
/// 4 to 6 in round 1. Blocks 3 and 6 are invalid.
/// </summary>
internal readonly record struct Fact(FactKind Kind, int Round, Step Step, int Value = 0)
{
    public static Fact[] All { get; } = [.. Enumerable.Range(0, 2).SelectMany(FactsOf)];

    public static bool IsValid(int block) => block % 3 != 0;

    public static int FirstBlockOf(int round) => (3 * round) + 1;

    private static IEnumerable<Fact> FactsOf(int round)
    {
        for (int block = 1; block < FirstBlockOf(round + 1); block++)
            yield return new(block < FirstBlockOf(round) ? FactKind.RepeatedProposal : FactKind.NewProposal, round, Step.Propose, block);
        foreach (Step step in new[] { Step.Prevote, Step.Precommit })
        {
            yield return new Fact(FactKind.MixedQuorum, round, step);
            for (int value = 0; value < FirstBlockOf(round + 1); value++)
                yield return new Fact(FactKind.Certificate, round, step, value);
        }

        yield return new Fact(FactKind.Timeout, round, Step.Propose);
        yield return new Fact(FactKind.Timeout, round, Step.Prevote);

        // The precommit timeout of round 1 is omitted, because it would start a third round.
        yield return round == 0 ? new Fact(FactKind.Timeout, 0, Step.Precommit) : new Fact(FactKind.TwoVoters, 1, Step.Prevote);
    }
}

/// <summary>The values that a node has signed and decided so far, packed into four bits each.</summary>
internal readonly record struct History(uint Bits)
{
    public const int Nothing = -1;

    private const int DecisionSlot = 6;

    public int Decision => At(DecisionSlot);

    public int this[int round, Step step] => At((3 * round) + (int)step);

    public History With(int round, Step step, int value) => With((3 * round) + (int)step, value);

    public History WithDecision(int value) => With(DecisionSlot, value);

    private int At(int slot) => (int)((Bits >> (4 * slot)) & 15) - 1;

    private History With(int slot, int value) =>
        At(slot) == Nothing ? new(Bits | ((uint)(value + 1) << (4 * slot))) : throw new InvalidOperationException("A node signed twice.");
}
