using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Committees;

namespace Walrus.Grains.Epochs;

/// <summary>Selects the committee to read a blob from during and after shard transfers.</summary>
public sealed class ReadingCommittees(LedgerReplica replica, CommitteeDirectory committees)
{
    /// <summary>
    /// Returns the previous committee for blobs that it certified, until a quorum has received its new shards. Otherwise, returns the
    /// current committee. Each falls back to the other, because shards arrive one by one and some may still be in transit after a forced
    /// end of sync.
    /// </summary>
    public CommitteeSnapshot For(BlobId blob)
    {
        ReadingCommittee? chosen = replica.Read(machine => machine.FindBlob(blob)?.InitialCertifiedEpoch is { } first
            ? ReadingRules.CommitteeFor(first, machine.Epoch, machine.EpochStatus.Phase.Kind)
            : ReadingCommittee.Current);
        CommitteeSnapshot current = committees.Current;
        return chosen == ReadingCommittee.Previous ? current.ForOlderBlobs : current;
    }
}
