using Walrus.Client.Text;
using Walrus.Grains.Jobs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Disks;

/// <summary>Runs the <see cref="BlobMover"/> of each node in turn. It rests during storage challenges, which need the disks.</summary>
internal sealed class DiskMoves : IJob
{
    private readonly ProcessDisks _disks;
    private readonly LocalNodes _nodes;
    private readonly LedgerReplica _replica;

    public DiskMoves(ProcessDisks disks, LocalNodes nodes, NodeHealers healers, LedgerReplica replica)
    {
        (_disks, _nodes, _replica) = (disks, nodes, replica);
        foreach ((string node, MultiDiskStore store) in disks.Stores)
            store.Placement.Damaged += blob => healers.For(nodes.Get(node)).Add(blob);
    }

    public JobOptions Options { get; } = new("disk_moves");

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public string? Progress =>
        _disks.All.Sum(static disk => disk.LeavingBytes) is > 0 and var bytes ? $"{RoundText.Size(bytes)} to move" : null;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (_replica.Read(static machine => machine.RunningRound is not null))
            return StepResult.Done;

        bool hasMoved = false;
        string? failure = null;
        foreach (LocalNode node in _nodes.All.Where(static node => node.Bookmark is not DiskBookmark { IsWritten: false }))
        {
            try
            {
                hasMoved |= await _disks.Stores[node.Name].Mover.StepAsync(cancellationToken);
            }
            catch (StoreUnwritableException error)
            {
                failure = $"The blobs of {node.Name} cannot move. {error.Message.TrimEnd('.')}. Free some space, or add a disk.";
            }
        }

        return hasMoved ? StepResult.More : StepResult.FailedIf(failure);
    }
}
