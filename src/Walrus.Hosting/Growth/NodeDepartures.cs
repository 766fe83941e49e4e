using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Node.Healing;
using Walrus.Node.Shards;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Growth;

/// <summary>
/// Retires the nodes whose disks have been taken off the list, if the others have room for their shards. Such a node keeps working on its
/// disk until the others have all its data. Only then is it noted as having left, and its disk is released.
/// </summary>
internal sealed class NodeDepartures(
    ServerOptions options, ProcessDisks disks, LocalNodes nodes, NodeHealers healers, LedgerReplica replica, ServerAccounts accounts) : IJob
{
    private readonly NodeNotes _notes = new(options.KeysFolder);
    private string[]? _missed;

    public JobOptions Options { get; } = new("node_departures") { StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(2);

    // A committee may be selected between planning and sending, and the next step then plans again.
    public bool IsOutage(Exception failure) => failure is LedgerRefusedException or LedgerSilentException;

    /// <summary>Lists the nodes that are on their way out. That includes a retired node whose disks a restore has forgotten.</summary>
    public LocalNode[] ListDeparting(LedgerMachine machine) =>
    [
        .. from node in nodes.All
           where disks.Leaving.Contains(node.Name) || ServerAccounts.Find(machine, node) is { IsRetired: true }
           where !_notes.Left(node.Name).IsSet
           select node,
    ];

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await replica.WaitUntilCurrentAsync(cancellationToken);
        if ((_missed ??= CheckNotes()) is not [])
            return StepResult.FailedIf($"The restored ledger still needs {HumanText.Names(_missed)}, which had left. Restart the server.");

        LocalNode[] departing = replica.Read(ListDeparting);
        if (departing is [])
            return StepResult.Finished;
        if (replica.Read(machine => FindNextStep(machine, departing)) is { } step)
        {
            if (step.Obstacle is not null)
                return StepResult.FailedIf(step.Obstacle);

            // A retirement is final, so the next start must know of it even if the disk is listed again.
            if (step.Commands is [RetireNode])
                disks.RecordRetiring(departing.First(node => node.Account.Address == step.Sender).Name);
            await accounts.SubmitAsync(step.Sender, step.Commands, cancellationToken);
            return StepResult.More;
        }

        foreach (LocalNode node in departing.Where(node => HasHandedOver(node, departing)))
        {
            _notes.Left(node.Name).Set();
            disks.Dismiss(node.Name);
        }

        return StepResult.Done;
    }

    private static bool HasSeat(LedgerMachine machine, ObjectId node) =>
        (machine.PreviousCommittee?.Find(node) ?? machine.CurrentCommittee.Find(node) ?? machine.NextCommittee?.Find(node)) is not null;

    /// <summary>
    /// Compares the notes with the ledger, which a restore may have taken back. Returns the nodes that must run again. What the others have
    /// left on a disk that is listed again is deleted.
    /// </summary>
    private string[] CheckNotes()
    {
        List<string> missed = [];
        foreach (StorageNode node in replica.Read(static machine => machine.Nodes()).IntersectBy(_notes.ListLeft(), NameOf))
        {
            if (replica.Read(machine => HasSeat(machine, node.Id) || StakePlan.HasStake(machine, node)))
                missed.Add(node.Name);
            else if (node.IsRetired)
                disks.DeleteStoresOf(node.Name);
        }

        missed.ForEach(node => _notes.Left(node).Clear());
        return [.. missed];

        static string NameOf(StorageNode node) => node.Name;
    }

    private StakeStep? FindNextStep(LedgerMachine machine, LocalNode[] departing)
    {
        StorageNode[] leaving =
        [
            .. departing.Where(node => disks.Leaving.Contains(node.Name)).Select(node => ServerAccounts.Find(machine, node))
                .OfType<StorageNode>(),
        ];
        if (leaving is [])
            return null;
        string names = HumanText.Names([.. leaving.Select(static node => node.Name)]);
        if (Array.Find(leaving, static node => !node.IsRetired) is { } active)
        {
            string? obstacle = FindObstacle(machine, leaving) is { } reason ? $"The shards of {names} cannot move, because {reason}" : null;
            return new StakeStep(active.Account, [new RetireNode(active.Id)]) { Obstacle = obstacle };
        }

        if (accounts.PlanStakes(machine).Withdraw([.. leaving.Select(static node => node.Id)]) is { } withdrawal)
            return withdrawal;
        Committee planned = machine.ForecastCommittee();
        return leaving.Any(node => StakePlan.HasStake(machine, node) && planned.Find(node.Id) is not null)
            ? new StakeStep(accounts.Treasury, []) { Obstacle = $"The shards of {names} stay until other accounts withdraw their stakes." }
            : null;
    }

    /// <summary>The start has counted the added nodes too, but those may not have been able to join.</summary>
    private string? FindObstacle(LedgerMachine machine, StorageNode[] leaving)
    {
        StorageNode[] staked = [.. machine.Nodes().Where(node => StakePlan.HasStake(machine, node))], staying = [.. staked.Except(leaving)];
        if (staying.Length < Math.Min(staked.Length, GrowthPlan.MinNodes))
            return $"only {staying.Length} nodes would remain. Let the added nodes join, or list a disk again.";
        return FindCrowded(machine, staying) is { } crowded
            ? $"{crowded.Name} has no room for them. Free some space, or list a disk again."
            : null;
    }

    /// <summary>Returns a node that would get shards for which it has no room, or null.</summary>
    private LocalNode? FindCrowded(LedgerMachine machine, StorageNode[] staying)
    {
        ulong[] stakes = Array.ConvertAll(staying, node => StakePlan.StakeOf(machine, node));
        int[] shares = Apportionment.ApportionWithoutCap(stakes, machine.Genesis.Shards);
        Dictionary<string, int> planned = staying.Zip(shares).ToDictionary(static pair => pair.First.Name, static pair => pair.Second);
        long perShard = nodes.All.Max(node => CountShards(node) is > 0 and var held ? node.Store.GetStatistics().LiveBytes / held : 0);
        return nodes.All.FirstOrDefault(node => planned.GetValueOrDefault(node.Name) - CountShards(node) is > 0 and var gained
            && (node.DiskFailure is not null || gained * perShard > MeasureRoom(node)));

        int CountShards(LocalNode node) =>
            ServerAccounts.Find(machine, node) is { } known ? machine.CurrentCommittee.Find(known.Id)?.Weight ?? 0 : 0;
    }

    /// <summary>Leaves a tenth of each disk for the uploads that arrive before the shards do, as the capacity votes do.</summary>
    private double MeasureRoom(LocalNode node) => disks.All
        .Where(disk => disk.Tenants.Exists(tenant => tenant.Node == node.Name && tenant is { IsInService: true, Part.TakesNewBlobs: true }))
        .Sum(static disk => Math.Max(0, disk.Space.Free - disk.Space.Total / 10.0) / disk.Known.Nodes.Length);

    /// <summary>
    /// A node deletes a former shard only when its new owner has it. That proves nothing if its disk is missing, so every member must also
    /// be complete.
    /// </summary>
    private bool HasHandedOver(LocalNode node, LocalNode[] departing)
    {
        LocalNode[] others = [.. nodes.All.Except(departing).Where(other => !_notes.Left(other.Name).IsSet)];
        (bool isOut, int shards) = replica.Read(machine => (
            (ServerAccounts.Find(machine, node) is not { } known || !(HasSeat(machine, known.Id) || StakePlan.HasStake(machine, known)))
            && machine.CurrentCommittee.Members.All(member => machine.FindNode(member.Node)!.LastSyncDone == machine.Epoch),
            (int)machine.Genesis.Shards));
        if (!isOut || others is [] || !others.All(other => healers.For(other) is { Backlog: 0, Repair.IsComplete: true }))
            return false;

        // A read-only disk cannot delete anything.
        bool isReadOnly = disks.Stores[node.Name].Disks.InService.All(static part => part.WriteError is not null);
        return isReadOnly || !Enumerable.Range(0, shards).Any(shard => node.Store.HoldsAnyOf(new ShardIndex(shard)));
    }
}
