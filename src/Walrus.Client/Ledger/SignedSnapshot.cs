using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Hashing;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Snapshots;

namespace Walrus.Client.Ledger;

/// <summary>The snapshot at which a pruned journal begins, with what proves it to somebody who trusts only the genesis.</summary>
/// <param name="Block">The block that began the snapshot's epoch. It is the journal's first block.</param>
/// <param name="Certificate">The signatures of that epoch's committee.</param>
/// <param name="Handovers">The hand-overs of all earlier committees, in order.</param>
internal sealed record SignedSnapshot(Block Block, Certificate Certificate, IReadOnlyList<CommitteeHandover> Handovers)
{
    /// <summary>The length of a journal that holds the genesis and the snapshot's block.</summary>
    public const long JoinedPosition = 2;

    /// <summary>Returns a snapshot's header as it is signed, which is without the fields that differ between processes.</summary>
    public static SnapshotHeader AsSigned(SnapshotHeader header) =>
        header with { JournalPosition = JoinedPosition, ClockOffsetMs = 0, OpenTurns = [] };

    /// <summary>Verifies the hand-overs from the first committee on, the certificate, and that they are those of the block.</summary>
    /// <exception cref="ProtocolException">Something is not what the committees have signed.</exception>
    public void Verify(Genesis genesis, ICertificateVerifier certificates)
    {
        CommitteeRoster committee = CommitteeRoster.First(genesis);
        foreach (CommitteeHandover handover in Handovers)
        {
            handover.Verify(committee, certificates);
            committee = handover.Next;
        }

        certificates.Verify(Certificate, committee.Certifying, IntentType.Snapshot);
        if (Handovers is not [.., { Checkpoint.Header: var head }] || head != Block.Header
            || head.Height != SnapshotSummary.Of(Certificate).Height || head.Network != genesis.ComputeNetworkId())
            throw new InvalidSnapshotException("it is not of the block that began its epoch in this network");
    }

    /// <summary>Passes the snapshot's frames on. The last one is returned only if all of them have the hash that is signed.</summary>
    /// <exception cref="InvalidSnapshotException">The frames are not those that the committee has signed.</exception>
    public IEnumerable<ReadOnlyMemory<byte>> Check(IEnumerable<ReadOnlyMemory<byte>> frames)
    {
        SnapshotSummary summary = SnapshotSummary.Of(Certificate);
        Blake2b256Hasher hasher = SnapshotSummary.BeginHash();
        ulong length = Hash(hasher, BcsFormat.ToBytes(Block));
        foreach ((int index, ReadOnlyMemory<byte> frame) in frames.Index())
        {
            length += Hash(hasher, index == 0 ? BcsFormat.ToBytes(AsSigned(BcsFormat.FromBytes<SnapshotHeader>(frame.Span))) : frame);
            if (length > summary.Length || (length == summary.Length && hasher.Finish() != summary.Hash))
                throw new InvalidSnapshotException("it does not have the hash that the committee has signed");
            yield return frame;
        }

        if (length < summary.Length)
            throw new InvalidSnapshotException("it is shorter than the committee has signed");
    }

    private static ulong Hash(Blake2b256Hasher hasher, ReadOnlyMemory<byte> frame)
    {
        BcsWriter length = new(sizeof(uint));
        length.U32((uint)frame.Length);
        hasher.Update(length.Written.Span);
        hasher.Update(frame.Span);
        return (ulong)frame.Length + sizeof(uint);
    }
}
