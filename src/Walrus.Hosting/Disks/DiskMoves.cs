using Walrus.Client.Text;
using Walrus.Node.Healing;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Disks;

/// <summary>Runs the <see cref="BlobMover"/> of each node in turn. It pauses during storage challenges, which need the disks.</summary>
internal sealed class DiskMoves : IJob
{
    private readonly ProcessDisks _disks;
    private readonly LocalNodes _nodes;
    private readonly NodeHealers _healers;
    private readonly ReadPause _challenge;

    public DiskMoves(ProcessDisks disks, LocalNodes nodes, NodeHealers healers, ReadPause challenge)
    {
        (_disks, _nodes, _healers, _challenge) = (disks, nodes, healers, challenge);
        foreach ((string node, MultiDiskStore store) in disks.Stores)
            store.Placement.Damaged += blob => healers.For(nodes.Get(node)).Add(blob);
    }

    public JobOptions Options { get; } = new("disk_moves");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public string? Progress =>
        _disks.All.Sum(static disk => disk.LeavingBytes) is > 0 and var bytes ? $"{HumanText.Size(bytes)} to move" : null;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        bool hasMoved = false;
        string? failure = null;
        LocalNode[] ready = [.. _nodes.All.Where(static node => node.Bookmark is not DiskBookmark { IsWritten: false })];
        foreach (LocalNode node in ready.TakeWhile(_ => !_challenge.IsOn))
        {
            if (node.IsDiskHung)
                continue;
            try
            {
                hasMoved |= await _disks.Stores[node.Name].Mover.StepAsync(cancellationToken);
            }
            catch (StoreUnwritableException exception)
            {
                failure = $"The blobs of {node.Name} cannot move. {exception.Message.TrimEnd('.')}. Free some space, or use larger disks.";
            }
            catch (StoreUnreachableException exception)
            {
                failure = $"Some blobs of {node.Name} cannot move. {exception.Message.TrimEnd('.')}. Repair the disk, or unmount it.";
            }
        }

        // A node that has left is on no disk, and never heals what it lacked.
        bool areWhole = _disks.All.SelectMany(static disk => disk.Known.Nodes).All(name =>
            ready.Any(node => node.Name == name && _healers.For(node) is { Backlog: 0, Repair.IsComplete: true }));
        foreach (Disk disk in _disks.All)
            disk.ReleaseIfDone(areWhole);

        // Save the record so that the next start does not mistake an emptied store for a lost one.
        _disks.Save();
        return hasMoved ? StepResult.More : StepResult.FailedIf(failure);
    }
}
