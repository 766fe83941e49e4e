using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Tests.Simulation;

/// <summary>An event that the simulation is meant to cover. Each event must occur in at least one run.</summary>
internal enum Sighting
{
    CrashBeforeSync,
    CrashAfterSync,
    RecordRegained,
    CatchUp,
    Evidence,
    Rejection,
    VoteSet,
    RepeatedProposalDecided,
    LateRoundDecided,
}

/// <summary>Checks every message that the nodes send and every block that they decide.</summary>
internal sealed class Checks(Scenario scenario)
{
    private readonly List<Digest> _chain = [];
    private readonly Dictionary<(int Key, ulong Height, int Round, Step Step), Digest?> _signed = [];

    public string? Fork { get; private set; }

    public string? Stall { get; set; }

    public string? DoubleSigning { get; private set; }

    public string? OtherViolation { get; private set; }

    public string? Failure => Fork ?? Stall ?? DoubleSigning ?? OtherViolation;

    public int[] Sightings { get; } = new int[Enum.GetValues<Sighting>().Length];

    public IReadOnlyList<Digest> Chain => _chain;

    public int Decided => _chain.Count;

    public void Count(Sighting sighting) => Sightings[(int)sighting]++;

    public void OnDecided(Decision decision, bool isValid, long elapsedLedgerMs)
    {
        if ((int)decision.Height <= _chain.Count)
        {
            if (_chain[(int)decision.Height - 1] != decision.Block.Id)
                Fork ??= $"Two blocks were decided at height {decision.Height}.";
            return;
        }

        _chain.Add(decision.Block.Id);
        if (!isValid)
            OtherViolation ??= $"An invalid block was decided at height {decision.Height}.";
        if (decision.Block.TimestampMs > Simulator.GenesisMs + elapsedLedgerMs + (3 * scenario.SkewMs))
            OtherViolation ??= $"The block at height {decision.Height} is dated ahead of every correct clock by more than twice the skew.";
        if (decision.Round > decision.Block.Envelope.Round)
            Count(Sighting.RepeatedProposalDecided);
        if (decision.Round > MessageLog.PastRounds)
            Count(Sighting.LateRoundDecided);
    }

    public void OnSent(SimulatedNode node, Message message, HeightContext context)
    {
        if (message is VoteSet)
            Count(Sighting.VoteSet);
        else if (message is Vote vote)
            OnSigned(node, message, vote.Step, vote.Value);
        else if (message is Proposal proposal && context.Validators.PositionOf(node.Id) == context.Rotation.ProposerOf(message.Round))
            OnSigned(node, message, Step.Propose, proposal.Block.Id);
    }

    public void OnEvidence(Output.DoubleVote evidence)
    {
        Count(Sighting.Evidence);
        (Vote first, Vote second) = (evidence.First, evidence.Second);
        bool conflicts = first.Value != second.Value && first with { Value = second.Value, Signature = second.Signature } == second;
        if (!conflicts || !scenario.IsTwin(FakeSignatures.KeyOf(evidence.Voter)))
            OtherViolation ??= $"False evidence at height {first.Height}.";
    }

    public void OnRejected(SimulatedNode node, Output.Rejected rejected)
    {
        Count(Sighting.Rejection);
        if (!scenario.IsTwin(FakeSignatures.KeyOf(rejected.From)))
            OtherViolation ??= $"Node {node.Key} rejected honest node {FakeSignatures.KeyOf(rejected.From)}: {rejected.Reason}";
    }

    private void OnSigned(SimulatedNode node, Message message, Step step, Digest? value)
    {
        (int, ulong, int, Step) slot = (node.Key, message.Height, message.Round, step);
        if (!node.IsTwin && !_signed.TryAdd(slot, value) && _signed[slot] != value)
            DoubleSigning ??= $"An honest node signed twice: {slot}.";
    }
}
