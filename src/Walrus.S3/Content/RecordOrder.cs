using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Checkpoints;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;

namespace Walrus.S3.Content;

/// <summary>
/// Orders and dates the quilts of a <see cref="RecordHistory"/>. Once a block is dropped, no chain of hashes vouches for the places of its
/// transactions. So the order comes from the ledger's state, and no date is earlier than the signed start of the certifying epoch.
/// </summary>
internal sealed class RecordOrder(LedgerReplica replica, ICheckpointStore checkpoints)
{
    /// <summary>Returns the quilts that are still certified, in the order of their certifications, and with the times of those.</summary>
    public async Task<List<(BlobId Quilt, DateTimeOffset Certified)>> SortAsync(RecordHistory history, CancellationToken cancellationToken)
    {
        var epochs =
            from record in history.Records
            let blob = replica.Read(machine => machine.FindBlob(record.Quilt))
            where blob?.CertifiedPosition is not null
            orderby blob.CertifiedPosition
            group record by blob.InitialCertifiedEpoch!.Value;

        List<(BlobId, DateTimeOffset)> sorted = [];
        foreach (var epoch in epochs)
        {
            ulong startMs = await FindStartAsync(epoch.Key, cancellationToken);
            sorted.AddRange(epoch.Select(record => (record.Quilt, AsTime(Math.Max(record.TimestampMs, startMs)))));
        }

        return sorted;
    }

    private static DateTimeOffset AsTime(ulong milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(milliseconds, (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    /// <summary>Returns the time at which an epoch began, or 0 if no hand-over says so. A pruned journal has all earlier ones.</summary>
    private async Task<ulong> FindStartAsync(Epoch epoch, CancellationToken cancellationToken) =>
        epoch.Value > 0 && await checkpoints.FindHandoverAsync(new Epoch(epoch.Value - 1), cancellationToken) is { } bytes
            ? BcsFormat.FromBytes<CommitteeHandover>(bytes).Checkpoint.Header.TimestampMs
            : 0;
}
