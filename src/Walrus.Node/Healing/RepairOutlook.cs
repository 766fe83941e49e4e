using Walrus.Client.Text;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Nodes;
using Walrus.Node.Shards;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Disks;

namespace Walrus.Node.Healing;

/// <summary>Reports the repairs of this process's nodes, and the shards that they still keep for new owners.</summary>
internal sealed class RepairOutlook(LocalNodes nodes, NodeHealers healers, LedgerReplica replica, NetworkClock clock, RestoreHold restore)
    : IOutlookSource
{
    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        // The repairs wait for a restore, which reports its own progress.
        if (restore.IsOn)
            return new([]);
        OutlookEntry?[] entries = [DescribeLostBlobs(), .. nodes.All.Select(DescribeRepair), .. nodes.All.Select(DescribeHandover)];
        return new([.. entries.OfType<OutlookEntry>()]);
    }

    /// <summary>Returns a single entry for all repairs in which only lost blobs remain, because every node lacks the same blobs.</summary>
    private OutlookEntry? DescribeLostBlobs()
    {
        LocalNode[] lacking = [.. nodes.All.Where(node => healers.For(node).Repair.Cursor is { Left: > 0, CanProgress: false })];
        if (lacking is not [var first, .. var others])
            return null;
        NodeRepair repair = healers.For(first).Repair;
        string names = others is [] ? first.Name : $"{first.Name} and {HumanText.Count(others.Length, "other node")}";
        string lost = HumanText.Count(repair.Cursor.Left, "blob");
        string ledger = repair.Restored.Value == 0 ? "ledger" : "restored ledger";
        string state = $"The {ledger} lists {lost} that too many nodes lack, such as {repair.NextBlob}.";
        return new OutlookEntry(OutlookKind.Repair, first.Name, $"The repair of {names}", state)
        {
            IsAtRisk = true,
            Consequence = "The status counts the shards that lack them as incomplete.",
            Remedy = "Bring back any missing disks and nodes. Otherwise delete these blobs, or let them expire.",
        };
    }

    private OutlookEntry? DescribeRepair(LocalNode node)
    {
        NodeRepair repair = healers.For(node).Repair;
        (RepairCursor cursor, TimeSpan? timeLeft) = (repair.Cursor, repair.TimeLeft);

        // If a node has no working disk, report the disk failure instead of a repair.
        if (!cursor.CanProgress || node.Store is MultiDiskStore { Disks.InService: [] })
            return null;
        long percent = 100 * cursor.Done / (cursor.Done + cursor.Left);
        string time = timeLeft is { } left
            ? $"about {HumanText.RoundDuration((long)left.TotalSeconds + 1)} left"
            : "the time left is unknown";
        string state = $"{percent}% done, {HumanText.Count(cursor.Left, "blob")} to go; {time}.";
        OutlookEntry entry = new(OutlookKind.Repair, node.Name, $"The repair of {node.Name}", state);
        if (repair.IsStalled)
        {
            entry = entry with
            {
                IsAtRisk = true,
                State = repair.NextBlob is { } blob ? $"{state} It makes no progress at blob {blob}." : state,
                Remedy = "Check the node's disk and network. A blob that no node has must be deleted, or expire.",
            };
        }

        if (cursor.OwedUntil == 0)
            return entry;
        DateTimeOffset? end = clock.GetUtcNow() + timeLeft;
        return replica.Read(machine => machine.Nodes().FirstOrDefault(known => known.Name == node.Name) is { } registered
            ? AddDeadline(entry, machine, registered, end)
            : entry);
    }

    private static OutlookEntry AddDeadline(OutlookEntry entry, LedgerMachine machine, StorageNode node, DateTimeOffset? end)
    {
        if (machine.IsKept(node.Id))
            return entry with { State = $"{entry.State} The node keeps its shards, and is unpaid until then." };
        string? obstacle = machine.RefuseRepair(node.Id) switch
        {
            Reason.EUnknownCommand => "the network has not adopted the rules of release 1.2",
            Reason.ERepairTooSoon => "it has used up its time for repairs",
            Reason.ETooManyRepairs => "too many shards would be under repair",
            _ => null,
        };
        if (obstacle is not null && end > machine.StartOf(machine.Epoch.Value + 1))
            return entry with { IsAtRisk = true, Consequence = $"The node may lose its shards. It cannot declare a repair: {obstacle}." };
        if (obstacle is not null || node.Repair is not { } declared || declared.Last.Plus(1) < machine.Epoch)
            return entry;

        entry = entry with { State = $"{entry.State} It is declared: the node is unpaid, and has until epoch {declared.Until}." };
        return end > machine.StartOf(declared.Until.Value)
            ? entry with { IsAtRisk = true, Consequence = "At this speed it will not finish by then, and the node may lose its shards." }
            : entry;
    }

    private OutlookEntry? DescribeHandover(LocalNode node)
    {
        ShardPlan plan = healers.For(node).Repair.Plan;
        int shards = plan.Lost.Union(plan.Old).Count(node.Store.HoldsAnyOf);
        if (shards == 0)
            return null;
        double bytes = (double)node.Store.GetStatistics().LiveBytes * shards / (shards + plan.Owned.Count);
        string state = $"It keeps {HumanText.Count(shards, "shard")}, about {HumanText.Size(bytes)}, until the new owners have them.";
        if (healers.For(node).Handover.Obstacle is { } obstacle)
            state = $"{state} {obstacle}";
        return new OutlookEntry(OutlookKind.Handover, node.Name, $"The former shards of {node.Name}", state);
    }
}
