using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Proofs;

namespace Walrus.Ledger.Checkpoints;

/// <summary>
/// A committee's endorsement of its successor. It consists of the checkpoint of the block that changes the epoch, signed by the outgoing
/// committee, and the members whose hash is in that block's header. BCS: <c>header ‖ certificate ‖ members</c>.
/// </summary>
/// <param name="Checkpoint">The checkpoint of the outgoing committee.</param>
/// <param name="Next">The committee of the next epoch.</param>
internal sealed record CommitteeHandover(Checkpoint Checkpoint, CommitteeRoster Next) : IBcs<CommitteeHandover>
{
    /// <summary>
    /// Verifies that <paramref name="outgoing"/> certified the checkpoint, and that its header refers to <see cref="Next"/>.
    /// </summary>
    /// <exception cref="InvalidProofException">The checkpoint is invalid or refers to a different next committee.</exception>
    public void Verify(CommitteeRoster outgoing, ICertificateVerifier certificates)
    {
        Checkpoint.Verify(outgoing, certificates);
        if (Checkpoint.Header.NextCommitteeHash != Next.Hash || Next.Epoch.Value - 1 != Checkpoint.Header.Epoch.Value)
        {
            throw new InvalidProofException(
                ProofFault.WrongNextCommittee,
                $"Block {Checkpoint.Header.Height} does not hand over to this committee of epoch {Next.Epoch}.");
        }
    }

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Value(Checkpoint);
        Next.WriteMembers(writer);
    }

    /// <inheritdoc/>
    public static CommitteeHandover Read(ref BcsReader reader)
    {
        Checkpoint checkpoint = Checkpoint.Read(ref reader);
        if (checkpoint.Header.Epoch.Value == uint.MaxValue)
            throw new BcsException("No epoch follows the last.");
        return new CommitteeHandover(checkpoint, CommitteeRoster.ReadMembers(checkpoint.Header.Epoch.Plus(1), ref reader));
    }
}
