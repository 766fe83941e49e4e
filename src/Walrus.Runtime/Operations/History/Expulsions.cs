using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.History;

/// <summary>When and why a node lost its shards through its own fault.</summary>
/// <param name="StartMs">The end of <paramref name="FirstEpoch"/>, which is when the ledger judged that epoch.</param>
/// <param name="FirstEpoch">The first of the epochs in a row in which it failed, or else its last epoch in the committee.</param>
internal sealed record Expulsion(ObjectId Node, string Name, ulong StartMs, uint FirstEpoch, string Details)
{
    /// <summary>Each failure with its cause, and then the loss of the shards.</summary>
    public IncidentStageBody[]? Stages { get; init; }
}

/// <summary>
/// Finds out from the ledger which of this process's nodes are expelled, and since when. The time at which the process notices that will
/// not do, because a node is often expelled while its process is down. It is not thread-safe.
/// </summary>
internal sealed class Expulsions(LedgerReplica replica, EpochArchive epochs, LocalNodes own)
{
    private const int MaxEpochsBack = 30;

    private Expulsion[] _known = [];

    /// <summary>Lists the nodes that had no shards when this epoch began, and still cannot get any.</summary>
    public Expulsion[] List() => _known is [] || replica.MayBeOutdated
        ? []
        : replica.Read(machine => Array.FindAll(_known, known => IsOut(machine, machine.FindNode(known.Node)!)));

    /// <summary>Takes note of the epochs that have ended before <paramref name="current"/>.</summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task FollowAsync(uint current, CancellationToken cancellationToken)
    {
        HashSet<string> names = [.. own.All.Select(static node => node.Name)];
        StorageNode[] expelled = replica.Read(machine => machine.Nodes().Where(node => names.Contains(node.Name) && IsOut(machine, node))
            .ToArray());
        EpochReportBody[] past = expelled is [] ? [] : await epochs.ListAsync(current - 1, MaxEpochsBack, cancellationToken);
        _known = [.. expelled.Select(node => Trace(node, past) ?? Array.Find(_known, known => known.Node == node.Id)).OfType<Expulsion>()];
    }

    private static bool IsOut(LedgerMachine machine, StorageNode node) =>
        !node.IsRetired && machine.CurrentCommittee.Find(node.Id) is null && CommitteeStanding.IsShutOut(machine, node.Id);

    /// <summary>Returns null if the node was no member in these epochs, which are ordered newest first.</summary>
    private static Expulsion? Trace(StorageNode node, EpochReportBody[] past)
    {
        if (Array.Find(past, epoch => epoch.Nodes.Any(result => result.Id == node.Id)) is not { } last)
            return null;

        // A node keeps its shards for an epoch after its second failure, and may pass or fail again in it.
        uint newest = HasFailed(last) ? last.Epoch : last.Epoch - 1;
        EpochReportBody[] failures = [.. past.SkipWhile(epoch => epoch.Epoch > newest).TakeWhile(HasFailed)];
        string loss = $"lost its shards when epoch {last.Epoch + 1} began";
        if (failures is not [_, .., var first])
            return new Expulsion(node.Id, node.Name, last.EndMs, last.Epoch, $"It {loss}.");
        string details = $"It was expelled: it failed the storage challenges of epochs {first.Epoch} to {newest}, and {loss}.";
        IEnumerable<IncidentStageBody> causes = Enumerable.Reverse(failures).Select(epoch =>
            IncidentStageBody.OfFailure(epoch.EndMs, epoch.Epoch, epoch.Nodes.Single(result => result.Id == node.Id).GetCause()));
        IncidentStageBody expelled = new(IncidentStageBody.Expelled, last.EndMs, last.Epoch + 1, $"It was expelled, and {loss}.");
        return new Expulsion(node.Id, node.Name, first.EndMs, first.Epoch, details)
        {
            Stages = IncidentStageBody.Combine([.. causes], [expelled]),
        };

        bool HasFailed(EpochReportBody epoch) => epoch.Nodes.Any(result => result.Id == node.Id && result.Result == NodeResultBody.Failed);
    }
}
