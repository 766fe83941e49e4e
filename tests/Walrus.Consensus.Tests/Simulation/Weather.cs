using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Tests.Simulation;

internal enum Partition
{
    None,

    /// <summary>The nodes are split into two sides that cannot reach each other.</summary>
    Sides,

    /// <summary>Messages between the two sides are delivered in only one direction.</summary>
    OneWay,

    /// <summary>
    /// The nodes are split differently in each step of each round. This produces the message orders in which safety depends on locks.
    /// </summary>
    PerStep,

    /// <summary>Only the faulty nodes, which run as two copies each, are partitioned. Each copy can reach half of the nodes.</summary>
    Twins,
}

/// <summary>The simulated network conditions (delay, loss, duplication and partition) that apply for a few seconds.</summary>
internal sealed record Weather(int MinDelayMs, int MaxDelayMs, int LossPercent, int DuplicatePercent, Partition Partition, ulong Salt)
{
    private static readonly Partition[] Partitions =
        [Partition.None, Partition.Sides, Partition.Sides, Partition.OneWay, Partition.PerStep, Partition.PerStep, Partition.Twins];

    /// <summary>A fault-free network with a round-trip time of 100 ms.</summary>
    public static Weather Perfect { get; } = new(50, 50, 0, 0, Partition.None, 0);

    /// <summary>Whether decision messages are dropped, so that nodes that missed a decision continue with further rounds.</summary>
    public bool DropsDecisions { get; init; }

    public static Weather Draw(Random random) => new(
        MinDelayMs: 1,
        MaxDelayMs: random.GetItems([10, 60, 60, 300, 2500], 1)[0],
        LossPercent: random.GetItems([0, 0, 5, 30], 1)[0],
        DuplicatePercent: random.GetItems([0, 0, 20], 1)[0],
        Partitions[random.Next(Partitions.Length)],
        (ulong)random.NextInt64())
    { DropsDecisions = random.Next(4) == 0 };

    public bool Connects(SimulatedNode from, SimulatedNode to, Message message)
    {
        if (DropsDecisions && message is Decision)
            return false;
        ulong salt = Partition == Partition.PerStep ? FakeSignatures.Mix(Salt, StepOf(message)) : Salt;
        return Partition switch
        {
            Partition.None => true,
            Partition.OneWay => SideOf(from, salt) || !SideOf(to, salt),
            Partition.Twins when !from.IsTwin && !to.IsTwin => true,
            _ => SideOf(from, salt) == SideOf(to, salt),
        };
    }

    /// <summary>
    /// Returns which side of the partition a node is on. The two copies of a faulty node are always on opposite sides. The salt determines
    /// how balanced the sides are.
    /// </summary>
    private static bool SideOf(SimulatedNode node, ulong salt) =>
        (FakeSignatures.Mix(salt, (ulong)node.Key + 1) % (2 + (salt % 3)) == 0) != node.IsSecondCopy;

    private static ulong StepOf(Message message)
    {
        Step step = message switch
        {
            Vote vote => vote.Step,
            QuorumCertificate certificate => certificate.Step,
            Proposal or Request => Step.Propose,
            _ => Step.Precommit,
        };
        return (message.Height << 32) + ((ulong)(message.Round + 1) << 2) + (ulong)step;
    }
}
