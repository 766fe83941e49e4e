using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Grains.Contracts.Nodes;
using Walrus.Grains.Health;
using Walrus.Grains.Jobs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Storage;

namespace Walrus.Hosting.Health;

/// <summary>
/// Reports the unreadable blobs that this process's nodes encounter while they heal. It retries those blobs, because a long repair may not
/// return to them for hours.
/// </summary>
internal sealed class UnreadableProblem : IJob
{
    private readonly LocalNodes _nodes;
    private readonly NodeHealers _healers;
    private readonly BlobRebuilder _rebuilder;
    private readonly LedgerReplica _replica;

    public UnreadableProblem(HealthRegistry registry, LocalNodes nodes, NodeHealers healers, BlobRebuilder rebuilder, LedgerReplica replica)
    {
        (_nodes, _healers, _rebuilder, _replica) = (nodes, healers, rebuilder, replica);
        registry.Watch(NetworkSurvey.BlobsUnreadable, () => replica.Position == 0 ? null : FindUnreadableBlob() ?? FindTooFewShards());
    }

    public JobOptions Options { get; } = new("unreadable_blobs");

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        foreach ((BlobId blob, LocalNode node) in _rebuilder.Unreadable.Examples)
        {
            if (!IsCertified(blob) || !await StillFailsAsync(node, blob, cancellationToken))
                _rebuilder.Unreadable.Remove(blob);
        }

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
        catch (Exception failure) when (failure is StorageException or IOException or NodeUnavailableException)
        {
            // This failure is local to the node and does not indicate that the blob is unreadable. Other nodes that lack the blob will
            // report it again.
            return false;
        }
    }

    private bool IsCertified(BlobId blob) => _replica.Read(machine => machine.IsCertified(blob));

    private string? FindUnreadableBlob()
    {
        BlobId[] blobs = [.. _rebuilder.Unreadable.Examples.Select(static example => example.Key).Where(IsCertified)];
        return blobs is []
            ? null
            : $"Some blobs cannot be read, such as {blobs.Min()}: too few nodes have their slivers or respond. "
                + "Bring back any missing disks and nodes. Otherwise delete these blobs, or let them expire.";
    }

    /// <summary>
    /// Warns if too few shards are known to be complete. After many disks were restored from older copies, a repair may check millions of
    /// blobs before it finds a lost blob.
    /// </summary>
    private string? FindTooFewShards()
    {
        int total = _replica.Read(static machine => machine.Genesis.Shards);
        int doubtful = _nodes.All.Sum(node => _healers.For(node).Repair.Cursor is { OwedUntil: > 0 } cursor ? cursor.Lacking.Count : 0);
        return total - doubtful >= new RedStuffParameters(total).PrimarySymbols
            ? null
            : $"Some blobs may be unreadable: {doubtful} of {total} shards have lost slivers, and are still being checked. "
                + "Check that the right disks are mounted.";
    }
}
