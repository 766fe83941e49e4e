using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Tests.Simulation;

/// <summary>Specifies how the faulty nodes behave after the simulation stops injecting other faults.</summary>
internal enum TwinsEnding
{
    Silent,
    StillSplit,
    OneTurnsHonest,
}

/// <summary>
/// Describes the nodes and committees of one simulation run. The first keys belong to twins, which are faulty nodes that run as two copies.
/// The next keys belong to nodes that may lose their signing record. The last key belongs to an ordinary node.
/// </summary>
internal sealed record Scenario(int Seed, int Keys)
{
    private readonly Dictionary<uint, ValidatorSet> _committees = [];

    public bool HasFaults { get; init; }

    public int Twins { get; init; }

    public int Forgetful { get; init; }

    public TwinsEnding Ending { get; init; }

    public ulong EpochHeights { get; init; } = 1000;

    public int MaxWeight { get; init; } = 1;

    public long SkewMs { get; init; } = 1000;

    public long OffsetPerEpochMs { get; init; }

    public int BodyBytes { get; init; } = 8;

    public int Heights { get; init; } = 20;

    public Weakening Weakening { get; init; }

    public static Scenario FromSeed(int seed, Weakening weakening = Weakening.None)
    {
        Random random = new(seed);
        int keys = random.Next(4, 11);
        return new Scenario(seed, keys)
        {
            HasFaults = true,
            Twins = random.Next(4) == 0 ? 0 : random.Next(1, ((keys - 1) / 3) + 1),
            Forgetful = random.Next(3),
            Ending = (TwinsEnding)random.Next(3),
            EpochHeights = (ulong)random.Next(3, 12),
            MaxWeight = random.Next(2) == 0 ? 1 : 6,
            SkewMs = random.Next(5, 1001),
            OffsetPerEpochMs = random.Next(3) == 0 ? 3_600_000 : 0,
            Weakening = weakening,
        };
    }

    public bool IsTwin(int key) => key < Twins;

    public bool IsForgetful(int key) => key >= Twins && key < Twins + Forgetful;

    /// <summary>Returns the context of the height after a decided block, in the same way as a real host.</summary>
    public HeightContext After(HeightContext? context, Candidate? block)
    {
        ulong height = (context?.Height ?? 0) + 1;
        long timestampMs = block?.TimestampMs ?? Simulator.GenesisMs;
        uint epoch = (uint)(height / EpochHeights);
        ProposerRotation rotation = context?.Validators.Epoch == epoch
            ? context.Rotation.After(block!.Envelope, timestampMs, duringChallenge: !HasFaults || height % 8 < 3)
            : ProposerRotation.Start(CommitteeOf(epoch), timestampMs);
        return new HeightContext(height, rotation, timestampMs, epoch * OffsetPerEpochMs, SkewMs);
    }

    private ValidatorSet CommitteeOf(uint epoch)
    {
        if (_committees.TryGetValue(epoch, out ValidatorSet? known))
            return known;
        int[] weights = HasFaults ? DrawWeights(new Random((Seed * 1009) + (int)epoch)) : [.. Enumerable.Repeat(1, Keys)];
        IEnumerable<Member> members = weights.Select(static (weight, key) => new Member(FakeSignatures.IdOf(key), weight));
        ValidatorSet committee = new(epoch, [.. members.Where(static member => member.Weight > 0)]);
        if (Weakening == Weakening.Quorum)
            Sabotage.LowerQuorum(committee);
        return _committees[epoch] = committee;
    }

    /// <summary>
    /// Chooses random committee weights. Some nodes may get weight 0. The faulty nodes get the largest weight that consensus can tolerate.
    /// </summary>
    private int[] DrawWeights(Random random)
    {
        int[] weights = [.. Enumerable.Range(0, Keys).Select(_ => random.Next(1, MaxWeight + 1))];
        for (int left = random.Next(Keys - 3); left > 0; left--)
            weights[random.Next(Keys)] = 0;
        while (!IsTolerable(weights))
            weights[random.Next(Twins + Forgetful, Keys)]++;
        if (Twins == 0)
            return weights;
        int twin = random.Next(Twins);
        while (IsTolerable(weights))
            weights[twin]++;
        weights[twin]--;
        return weights;
    }

    /// <summary>
    /// Checks the weights against the fault threshold. A node that lost its record cannot violate safety, but it counts as faulty for
    /// liveness until it votes again.
    /// </summary>
    private bool IsTolerable(int[] weights)
    {
        int twins = weights[..Twins].Sum(), forgetful = weights[Twins..(Twins + Forgetful)].Sum();
        return 3 * (Ending == TwinsEnding.OneTurnsHonest ? Math.Max(twins, forgetful) : twins + forgetful) < weights.Sum();
    }
}
