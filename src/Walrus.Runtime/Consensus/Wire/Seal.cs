using System.Collections.Immutable;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;

namespace Walrus.Runtime.Consensus.Wire;

/// <summary>
/// The data that the journal stores with a decided block: its envelope, its commit certificate and the proposer rotation for the next
/// height.
/// </summary>
internal sealed record Seal(
    NodeId Proposer, int Round, QuorumCertificate Commit, int Turn, long TurnStartedMs, ImmutableArray<Absence> Absences) : IBcs<Seal>
{
    public static Seal Of(Decision decision, ProposerRotation next) => new(
        decision.Block.Envelope.Proposer, decision.Block.Envelope.Round, decision.Commit, next.Turn, next.TurnStartedMs, next.Absences);

    public ProposerRotation NextRotation(ValidatorSet validators) => new(validators, Turn, TurnStartedMs, Absences);

    public Decision ToDecision(Block block)
    {
        Envelope envelope = new(block.Header.ComputeHash().ToDigest(), Proposer, Round);
        return new Decision(new Candidate(envelope, (long)block.Header.TimestampMs, BcsFormat.ToBytes(block)), Commit);
    }

    public void Write(BcsWriter writer)
    {
        MessageFormat.WriteDigest(writer, Proposer.Value);
        writer.U32((uint)Round);
        MessageFormat.WriteCertificate(writer, Commit);
        writer.U32((uint)Turn);
        writer.U64((ulong)TurnStartedMs);
        writer.Vector(Absences, static (w, absence) =>
        {
            w.U32((uint)absence.Member);
            w.U64((ulong)absence.UntilMs);
        });
    }

    public static Seal Read(ref BcsReader reader) => new(
        new NodeId(MessageFormat.ReadDigest(ref reader)),
        MessageFormat.ReadIndex(ref reader),
        MessageFormat.ReadCertificate(ref reader),
        MessageFormat.ReadIndex(ref reader),
        (long)reader.U64(),
        [.. reader.Vector(static (ref BcsReader r) => new Absence(MessageFormat.ReadIndex(ref r), (long)r.U64()))]);
}
