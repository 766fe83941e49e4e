using System.Collections.Concurrent;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Disks;

namespace Walrus.Node.Healing;

/// <summary>
/// Prevents a stalled disk from using up the <see cref="RepairBudget"/> that all nodes share. A repair step that is stuck on such a disk
/// releases its share of the budget, but still holds its buffers. To keep those buffers from piling up, the disk's nodes start no new steps
/// until the stuck ones have ended. This class is thread-safe.
/// </summary>
internal sealed class StalledDisks(TimeProvider time)
{
    private static readonly TimeSpan SlowCall = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(250);

    // The number of stalled repair steps on each disk. They no longer count against the repair budget, so other disks can continue.
    private readonly ConcurrentDictionary<DiskStore, int> _leftSteps = new();

    /// <summary>
    /// Returns true if the node must not start a repair step, because one of its disks is slow or still has stalled steps.
    /// </summary>
    public bool Affect(LocalNode node) => DisksOf(node).Any(disk => IsSlow(disk) || _leftSteps.GetValueOrDefault(disk) > 0);

    /// <summary>Waits until the node may start a repair step. Do not call this while holding a share of the <c>RepairBudget</c>.</summary>
    /// <exception cref="IOException">A disk of the node is hung.</exception>
    public async Task WaitAsync(LocalNode node)
    {
        while (Affect(node))
        {
            node.ThrowIfStopped();
            if (node.IsDiskHung)
                throw new IOException("The node cannot store slivers: its disk does not respond.");
            await Task.Delay(Recheck, time);
        }
    }

    /// <summary>Waits until the given step ends or one of the node's disks stalls. The caller must still await the step.</summary>
    public async Task WatchAsync(LocalNode node, Task step)
    {
        while (!step.IsCompleted)
        {
            if (Array.Find(DisksOf(node), IsSlow) is { } disk)
            {
                CountUntilEndedAsync(disk, step).Ignore();
                return;
            }

            await step.WaitAsync(Recheck, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static DiskStore[] DisksOf(LocalNode node) => node.Store is MultiDiskStore spread ? spread.Disks.InService : [];

    private static bool IsSlow(DiskStore disk) => disk.Monitor.LongestWait >= SlowCall;

    private async Task CountUntilEndedAsync(DiskStore disk, Task step)
    {
        _leftSteps.AddOrUpdate(disk, 1, static (_, count) => count + 1);
        await step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _leftSteps.AddOrUpdate(disk, 0, static (_, count) => count - 1);
    }
}
