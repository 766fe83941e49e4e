using System.Collections.Immutable;
using System.Numerics;
using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Committees;

/// <summary>A member that failed to propose, and the ledger time until which that member is skipped.</summary>
internal readonly record struct Absence(int Member, long UntilMs);

/// <summary>
/// Chooses the proposer of each round at one height (consensus 5). The choice depends only on the blocks that were decided in this epoch,
/// so all nodes agree on it. To restore a rotation, a host can either save its four properties in a snapshot or replay the epoch's block
/// envelopes.
/// </summary>
internal sealed class ProposerRotation
{
    public const long TurnMs = 4_000, AbsenceMs = 120_000;

    private readonly int[] _turns;
    private readonly int[] _order;

    public ProposerRotation(ValidatorSet validators, int turn, long turnStartedMs, ImmutableArray<Absence> absences)
        : this(validators, DealTurns(validators), turn, turnStartedMs, absences)
    {
    }

    private ProposerRotation(ValidatorSet validators, int[] turns, int turn, long turnStartedMs, ImmutableArray<Absence> absences)
    {
        (Validators, _turns, TurnStartedMs, Absences) = (validators, turns, turnStartedMs, absences);
        bool[] listed = new bool[validators.Count];
        foreach (Absence absence in absences)
            listed[absence.Member] = true;
        Turn = turn % turns.Length;
        while (listed[turns[Turn]])
            Turn = (Turn + 1) % turns.Length;

        // Members that failed to propose are moved to the end of the order rather than removed from it. The ledger must be able to make
        // progress no matter which members are skipped.
        List<int> order = new(validators.Count);
        for (int i = 0; i < turns.Length; i++)
        {
            int member = turns[(Turn + i) % turns.Length];
            if (!listed[member])
                order.Add(member);
            listed[member] = true;
        }

        _order = [.. order, .. absences.Select(static absence => absence.Member)];
    }

    public ValidatorSet Validators { get; }

    public int Turn { get; }

    public long TurnStartedMs { get; }

    /// <summary>The members that are currently skipped, ordered from the oldest failure to the newest.</summary>
    public ImmutableArray<Absence> Absences { get; }

    /// <summary>
    /// Creates the rotation for the first height of an epoch. <paramref name="timestampMs"/> is the timestamp of the previous block.
    /// </summary>
    public static ProposerRotation Start(ValidatorSet validators, long timestampMs) =>
        new(validators, (int)(validators.Epoch % validators.TotalWeight), timestampMs, []);

    public int ProposerOf(int round) => _order[round % _order.Length];

    /// <summary>Returns the rotation for the next height of the same epoch.</summary>
    public ProposerRotation After(Envelope decided, long timestampMs, bool duringChallenge)
    {
        // Turns are counted rather than derived from the timestamp, so that a proposer cannot choose a timestamp that skips another
        // member's turn.
        bool turnEnds = duringChallenge || decided.Round > 0 || timestampMs - TurnStartedMs >= TurnMs;
        return turnEnds ? new ProposerRotation(Validators, _turns, Turn + 1, timestampMs, AbsencesAfter(decided, timestampMs)) : this;
    }

    private ImmutableArray<Absence> AbsencesAfter(Envelope decided, long timestampMs)
    {
        int proposer = Validators.PositionOf(decided.Proposer);
        int[] failed = _order[..Math.Min(decided.Round, _order.Length)];
        List<Absence> absences = [.. Absences.Where(absence => absence.UntilMs > timestampMs && !failed.Contains(absence.Member))];
        absences.AddRange(failed.Select(member => new Absence(member, timestampMs + AbsenceMs)));
        absences.RemoveAll(absence => absence.Member == proposer || WeightOf(absence) > Validators.MaxFaulty);

        // Network problems also make honest proposers fail. Skipping less than a third of the weight ensures that some honest members
        // always keep their turns.
        while (absences.Sum(WeightOf) > Validators.MaxFaulty)
            absences.RemoveAt(0);
        return [.. absences];
    }

    private int WeightOf(Absence absence) => Validators.Members[absence.Member].Weight;

    /// <summary>
    /// Builds the sequence of proposer turns, in which each member gets one turn per shard. Stepping through the shards with a stride near
    /// the golden ratio spreads each member's turns evenly.
    /// </summary>
    private static int[] DealTurns(ValidatorSet validators)
    {
        int[] owners = [.. validators.Members.SelectMany(static (member, position) => Enumerable.Repeat(position, member.Weight))];
        long stride = Math.Max(1, owners.Length * 618L / 1000);
        while (!BigInteger.GreatestCommonDivisor(stride, owners.Length).IsOne)
            stride++;
        return [.. Enumerable.Range(0, owners.Length).Select(turn => owners[turn * stride % owners.Length])];
    }
}
