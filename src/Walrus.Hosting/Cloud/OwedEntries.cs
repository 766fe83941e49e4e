using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Node.Expiry;
using Walrus.Node.Shards;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Azure.Slivers.Bundles;

namespace Walrus.Hosting.Cloud;

/// <summary>
/// Tells a node's store which entries the ledger still requires, once the node has verified that its slivers belong to this ledger.
/// </summary>
internal sealed class OwedEntries(
    NodeMaintenance maintenance, ColumnHandover handover, LedgerReplica replica, CommitteeDirectory committees) : IOwedEntries
{
    public async Task<bool> TryCatchUpAsync(CancellationToken cancellationToken)
    {
        // After a restore, the ledger cannot confirm that a blob or a shard is no longer needed.
        if (maintenance.Cursor is null || maintenance.IsInGrace)
            return false;
        try
        {
            await replica.RequireCaughtUpAsync(cancellationToken);
            return true;
        }
        catch (LedgerBehindException)
        {
            // The ledger's own health checks report the cause.
            return false;
        }
    }

    public bool IsLive(BlobId blob) => replica.Read(machine => machine.FindEnd(blob) is not null);

    /// <summary>
    /// Returns whether the node must keep a shard. A reassigned shard is kept until a later owner has attested (control plane 5.3).
    /// </summary>
    public bool IsOwed(ShardIndex shard)
    {
        // An attestation does not release column blobs. A restart forgets confirmations, so pending garbage is then handed over again.
        if (replica.Read(StoredEncodings.HasColumnBlobs) && !handover.IsConfirmed(shard))
            return true;
        CommitteeSnapshot current = committees.Current;
        CommitteeSnapshot[] recent = current.Previous is { } previous ? [current, previous] : [current];
        return recent.Any(committee => committee.HolderOf(shard).Name == maintenance.Node.Name) || !recent.Any(HasAttested);

        bool HasAttested(CommitteeSnapshot committee) =>
            replica.Read(machine => machine.FindNode(committee.HolderOf(shard).NodeId)?.LastSyncDone == committee.Epoch);
    }
}
