using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>Selects the committee to read a blob from during and after shard transfers.</summary>
internal sealed class ReadingCommittees(LedgerReplica replica, CommitteeDirectory committees)
{
    /// <summary>
    /// Returns the committee to read a blob from. For a blob that the previous committee certified, that committee is used until a quorum
    /// has received its new shards. In all other cases, the current committee is used. The other committee is the fallback, because shards
    /// arrive one by one and may still be in transit after a sync was forced to end.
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
