using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Writing;
using Walrus.Core.Buffers;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Gateway.Blobs;
using Walrus.Hosting.Backups.Targets;
using Walrus.Ledger.Blobs;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Backups.Restoring;

/// <summary>
/// Brings one blob back: it reads the blob from the target, encodes it as the ledger says, and uploads it to every node. The ledger has
/// certified the blob already, so nothing is registered or paid.
/// </summary>
internal sealed class BlobRefiller(
    LedgerReplica replica, CommitteeDirectory committees, BlobServices blobs, StorageNodeClients clients, NetworkClock clock)
{
    private static readonly TimeSpan MaxWaitForRoom = TimeSpan.FromDays(1);

    // Limits the blobs that have been read but not uploaded, whether they wait in memory or in temporary files.
    private readonly MemoryBudget _room = new(MemoryPlan.Current.EncodeBytes / 2, clock.Underlying);
    private readonly BlobUploader _uploader = blobs.Publishers.SerialUploader;

    /// <summary>Returns false if the blob is lost, because neither the target nor the nodes have it.</summary>
    /// <exception cref="BackupException">The target or a node cannot be used at the moment.</exception>
    public async Task<bool> RefillAsync(BackupTarget target, BlobId blob, CancellationToken cancellationToken)
    {
        if (FindRegistration(blob) is not { } registration)
            return true;
        using MemoryLease room = await _room.TakeAsync(Math.Min(registration.Length, _room.TotalBytes), MaxWaitForRoom, cancellationToken);
        try
        {
            // A user may have stored the same bytes again, in which case the nodes have them without the target.
            return await TryUploadAsync(target, blob, registration, cancellationToken)
                || await new HolderProbe(clients).IsReadableAsync(
                    blob, registration.Encoding, registration.Persistence, committees.Current, cancellationToken);
        }
        catch (Exception ex) when (ex is BackupException or InsufficientConfirmationsException && FindRegistration(blob) is null)
        {
            // Its owner has deleted the blob meanwhile.
            return true;
        }
    }

    private async Task<bool> TryUploadAsync(
        BackupTarget target, BlobId blob, Registration registration, CancellationToken cancellationToken)
    {
        using Spool? content = await TryReadAsync(target, blob, cancellationToken);
        if (content is null)
            return false;

        CommitteeSnapshot committee = committees.Current;
        using MemoryLease admission = await _uploader.AdmitAsync(content.Source, cancellationToken);
        using PreparedBlob encoded =
            await _uploader.PrepareAsync(committee.Parameters, registration.Encoding, content.Source, cancellationToken);
        if (encoded.Metadata.BlobId != blob)
            return false;

        UploadResult upload =
            await _uploader.UploadToEveryNodeAsync(encoded, committee, registration.Persistence, _uploader.Deadline, cancellationToken);

        // A quorum is not enough. A node that missed blobs would be punished for them as soon as the restore has ended.
        if (upload.Nodes.FirstOrDefault(static node => node.State != NodeUploadState.Confirmed) is { } missed)
            throw new BackupException($"Node {missed.Member.Name} has not stored blob {blob}. {missed.Failure?.Message}");
        return true;
    }

    private static async Task<Spool?> TryReadAsync(BackupTarget target, BlobId blob, CancellationToken cancellationToken)
    {
        try
        {
            return await target.ReadBlobAsync(blob, cancellationToken);
        }
        catch (DamagedFileException)
        {
            return null;
        }
    }

    /// <summary>Returns null if the blob is no longer certified.</summary>
    private Registration? FindRegistration(BlobId blob) => replica.Read(machine =>
    {
        if (!machine.IsCertified(blob))
            return null;
        BlobInfo info = machine.FindBlob(blob)!;
        IEnumerable<ObjectId?> objects = info.Objects.Keys.Concat(info.Pooled.Keys).Select(static id => (ObjectId?)id).Prepend(null);
        return objects.Where(id => info.IsConfirmable(id, machine.Epoch))
            .Select(id => new Registration(machine.EncodingOf(blob), machine.LengthOf(blob), new BlobPersistence(id)))
            .FirstOrDefault();
    });

    /// <param name="Persistence">One of the objects for which the nodes confirm the blob.</param>
    private sealed record Registration(EncodingType Encoding, long Length, BlobPersistence Persistence);
}
