using Walrus.Client.Health;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Node.Healing;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;

namespace Walrus.Hosting.Health;

/// <summary>
/// Reports the unreadable blobs that this process's nodes encounter while they heal. It retries those blobs, because a long repair may not
/// return to them for hours.
/// </summary>
internal sealed class UnreadableProblem : IJob
{
    // A retry downloads what remains of each blob, so retries may take only a tenth of the time.
    private const int RestFactor = 10;

    private readonly LocalNodes _nodes;
    private readonly NodeHealers _healers;
    private readonly BlobRebuilder _rebuilder;
    private readonly LedgerReplica _replica;
    private TimeSpan _lastDuration;

    public UnreadableProblem(HealthRegistry registry, LocalNodes nodes, NodeHealers healers, BlobRebuilder rebuilder, LedgerReplica replica)
    {
        (_nodes, _healers, _rebuilder, _replica) = (nodes, healers, rebuilder, replica);
        registry.Watch(Problems.BlobsUnreadable, () => replica.Position == 0 ? null : FindUnreadableBlob() ?? FindTooFewShards());
    }

    public JobOptions Options { get; } = new("unreadable_blobs");

    public TimeSpan Period => TimeSpan.FromSeconds(Math.Clamp(RestFactor * _lastDuration.TotalSeconds, 5, 300));

    public BlobId[] ListBlobs() => [.. _rebuilder.Unreadable.Examples.Select(static example => example.Key).Where(IsCertified).Order()];

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        TimeProvider time = _rebuilder.Budget.Time;
        long started = time.GetTimestamp();
        foreach ((BlobId blob, LocalNode node) in _rebuilder.Unreadable.Examples)
        {
            if (!IsCertified(blob) || !await StillFailsAsync(node, blob, cancellationToken))
                _rebuilder.Unreadable.Remove(blob);
        }

        _lastDuration = ListBlobs().Any(HasColumns) ? time.GetElapsedTime(started) : TimeSpan.Zero;
        return StepResult.Done;
    }

    private async Task<bool> StillFailsAsync(LocalNode node, BlobId blob, CancellationToken cancellationToken)
    {
        try
        {
            await _rebuilder.RebuildAsync(node, blob, cancellationToken);
            return false;
        }
        catch (BlobUnavailableException)
        {
            return true;
        }
        catch (Exception ex) when (ex is StorageException or IOException or NodeUnavailableException)
        {
            // This failure is local to the node and does not indicate that the blob is unreadable. Other nodes that lack the blob will
            // report it again.
            return false;
        }
    }

    private bool IsCertified(BlobId blob) => _replica.Read(machine => machine.IsCertified(blob));

    private bool HasColumns(BlobId blob) => _replica.Read(machine => machine.HasColumns(blob));

    private string? FindUnreadableBlob()
    {
        BlobId[] blobs = ListBlobs();
        if (blobs is [])
            return null;
        EncodingType[] types = _replica.Read(machine => blobs.Select(machine.EncodingOf).Distinct().ToArray());
        string kind = types is [not EncodingType.RS2 and var only] ? $"{only.ToName()} blobs" : "blobs";
        return $"Some {kind} cannot be read, such as {string.Join(", ", blobs)}: too few nodes have their slivers or respond. "
            + "Bring back any missing disks and nodes. Otherwise delete these blobs, or let them expire. "
            + "`walrus s3 verify` lists the affected objects.";
    }

    /// <summary>
    /// Warns if too few shards are known to be complete. After many disks were restored from older copies, a repair may check millions of
    /// blobs before it finds a lost blob.
    /// </summary>
    private string? FindTooFewShards()
    {
        int total = _replica.Read(static machine => machine.Genesis.Shards);
        int doubtful = _nodes.All.Sum(node => _healers.For(node).Repair.Cursor is { OwedUntil: > 0 } cursor ? cursor.Lacking.Count : 0);
        return total - doubtful >= _replica.Read(_rebuilder.Needed.ShardsToRead)
            ? null
            : $"Some blobs may be unreadable: {doubtful} of {total} shards have lost slivers, and are still being checked. "
                + "Check that the right disks are mounted.";
    }
}
