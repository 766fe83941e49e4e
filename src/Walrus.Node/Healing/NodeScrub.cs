using System.Collections.Concurrent;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Storage.Devices;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing;

/// <summary>A node's store on one disk, with its scrub.</summary>
/// <param name="Budget">The name of the disk or node whose rate limit this scrub shares.</param>
/// <param name="Scrub">The scrub of the store.</param>
internal sealed record ScrubbedPart(LocalNode Node, string Budget, StoreScrub Scrub)
{
    public required ISliverStore Store { get; init; }

    /// <summary>The disk that holds the store, or null if the server runs without <c>--disks</c>.</summary>
    public DiskMonitor? Disk { get; init; }
}

/// <summary>The scrubs of one node, one for each of its disks.</summary>
internal sealed class NodeScrub(LocalNode node, ScrubPlan plan, TimeProvider time)
{
    private readonly ConcurrentDictionary<ISliverStore, ScrubbedPart> _parts = new();

    /// <summary>The scrubs of the disks that are in service.</summary>
    public ScrubbedPart[] Parts => [.. node.Store.ListParts().Select(store => _parts.GetOrAdd(store, Create))];

    /// <summary>The combined state of all disks. The end date is that of the disk whose last pass is oldest.</summary>
    public ScrubState State
    {
        get
        {
            ScrubCursor[] cursors = [.. Parts.Select(static part => part.Scrub.Cursor)];
            return new ScrubState(
                IsRunning: Parts.Any(static part => part.Scrub.IsRunning),
                Ended: cursors.Select(static cursor => cursor.Ended).Order().FirstOrDefault(),
                Entries: cursors.Sum(static cursor => cursor.Last.Entries),
                Damaged: cursors.Sum(static cursor => cursor.Last.Damaged));
        }
    }

    /// <inheritdoc cref="StoreScrub.Request"/>
    public void Request() => Array.ForEach(Parts, static part => part.Scrub.Request());

    private ScrubbedPart Create(ISliverStore store)
    {
        string budget = plan.IsPerDisk && store is IDiskStore disk ? $"disk {Mount.Of(disk.Location).Disk}" : $"node {node.Name}";
        return new ScrubbedPart(node, budget, new StoreScrub(store, plan.Pause, time))
        {
            Store = store,
            Disk = (node.Store as MultiDiskStore)?.Disks.All.FirstOrDefault(listed => listed.Store == store)?.Monitor,
        };
    }
}
