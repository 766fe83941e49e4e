using System.Globalization;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Client.Text;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Disks;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Lifecycle;

/// <summary>
/// Reports the problems of this process's storage nodes, and logs why a node received no reward. These problems never make a node
/// Unhealthy, because it must stay reachable to serve its remaining slivers.
/// </summary>
internal sealed partial class NodeProblems(
    HealthRegistry registry, LocalNodes nodes, NodeHealers healers, LedgerReplica replica, ProofBook proofs, ILogger<NodeProblems> logger,
    KeyLocation? keys = null) : IWakingJob
{
    private const int EventsPerPage = 1000;

    private ulong? _nextEvent;

    public JobOptions Options { get; } = new("node_problems");

    public Task NextWakeUp() => replica.NextMove();

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (_nextEvent is null)
        {
            _nextEvent = replica.Read(static machine => machine.NextEventPosition);
            foreach (LocalNode node in nodes.All)
                Watch(node);
        }

        while (replica.Read(machine => machine.Events(_nextEvent.Value, EventsPerPage)) is [.., var last] page)
        {
            foreach (ChallengeSettled settled in page.Select(static item => item.Body).OfType<ChallengeSettled>())
                LogLosses(settled);
            _nextEvent = last.Position + 1;
        }

        return Task.FromResult(StepResult.Done);
    }

    private void Watch(LocalNode node)
    {
        Watch(Problems.NodeStopped, () => node.Stopped ? "is drained or stopped. Resume or start it." : null);
        Watch(Problems.NodeDisk, () => FindUploadProblem(node) is { } problem && !replica.Read(HasLeft) ? problem : null);
        Watch(Problems.NodeIndex, () => FindIndexProblem(node) is { } problem
            ? $"has a problem with an index. {problem}"
            : null);
        Watch(Problems.NodeReadErrors, () => FindReadProblem(node) is { } problem
            ? $"cannot read many of its slivers, and heals them from other nodes. {problem} Replace that disk."
            : null);
        Watch(Problems.NodeStalled, () => node.FollowingFailure is { } cause
            ? $"does not follow the ledger: {cause.TrimEnd('.')}. It keeps trying."
            : null);
        Watch(Problems.NodeKey, () => node.KeyFailure is { } cause
            ? $"cannot read its new key, and will stop signing when that takes effect: {cause}"
            : null);
        Watch(Problems.NodeForeignData, () => node.HasForeignSlivers
            ? "holds the slivers of another ledger, so it is idle. Start it with the right ledger or folder."
            : null);
        Watch(Problems.NodeRepairs, () => healers.For(node).Backlog is > 0 and var blobs && !replica.Read(HasLeft)
            ? $"has lacked parts of blobs for an hour ({blobs} now). If `walrus status` shows no progress, check its network."
            : null);
        Watch(Problems.NodeIdle, () => replica.Read(machine => FindIdleness(machine, node)) is { } idleness
            ? keys?.Fill(idleness) ?? idleness
            : null);
        Watch(Problems.NodeFunds, () => replica.Read(machine => machine.FindAccount(node.Account.Address)) is { Balance: 0 }
            ? $"cannot send all its transactions, as its account is empty: walrus send-wal --to {node.Account.Address} --amount 1"
            : null);
        Watch(Problems.NodeUnproven, () => replica.Read(machine => proofs.Find(machine, node.Name)) is { IsRepaired: false } proof
            ? $"{proof.Describe()} {proof.DescribeCause()} {proof.Advise(node.Name, isOwn: true, isRunning: !node.Stopped)}"
            : null);

        bool HasLeft(LedgerMachine machine) => machine.Nodes().FirstOrDefault(known => known.Name == node.Name) is { IsRetired: true } own
            && machine.CurrentCommittee.Find(own.Id) is null;

        void Watch(Problem problem, Func<string?> check) =>
            registry.Watch(problem with { Node = node.Name }, () => check() is { } text ? $"Node {node.Name.AsName()} {text}" : null);
    }

    private static string? FindUploadProblem(LocalNode node) => node switch
    {
        // No cause or remedy is needed here, because the failed disk is reported as a separate problem.
        { Store: MultiDiskStore { Disks.InService: [] } } => "refuses uploads until it has a working disk.",
        { DiskFailure: { } cause } => $"refuses uploads: {cause.TrimEnd('.')}. Free some space, or repair the disk.",
        _ => null,
    };

    private static string? FindIndexProblem(LocalNode node) =>
        node.Store.ListParts().OfType<ILocalStore>().Select(static part => part.IndexProblem).OfType<string>().FirstOrDefault();

    private static string? FindReadProblem(LocalNode node) =>
        node.Store.ListParts().OfType<ILocalStore>().Select(static part => part.ReadProblem).OfType<string>().FirstOrDefault();

    internal static string? FindIdleness(LedgerMachine machine, LocalNode local)
    {
        if (machine.Nodes().FirstOrDefault(known => known.Name == local.Name) is not { } node)
            return "is not registered on the ledger. `walrus node add` adds it to the network.";
        if (node.Account != local.Account.Address)
            return "has different keys from the registered node of this name. Start it with that node's keys, or under another name.";

        // Do not warn about a node that is only suspended and is still on the committee. The suspension ends by itself, and the operator
        // may already have fixed the cause.
        if (machine.CurrentCommittee.Find(node.Id) is not null && !machine.IsAbsent(node.Id))
            return null;
        CommitteeStanding standing = CommitteeStanding.Of(machine, node);
        string? advice = standing.Advise(hasDisks: local.Store is MultiDiskStore, mayBeDown: local.Stopped);
        return advice is null ? null : $"{standing.Describe()} {advice}";
    }

    private void LogLosses(ChallengeSettled settled)
    {
        foreach (ChallengeOutcome outcome in settled.Members.Where(outcome => settled.Applied && !outcome.Unproven.IsEmpty))
        {
            StorageNode node = replica.Read(machine => machine.FindNode(outcome.Node)!);
            if (nodes.All.All(local => local.Name != node.Name))
                continue;
            string why = outcome.Unproven.Any(static shard => shard.Reason == UnprovenReason.Refuted)
                ? $"the other nodes disputed its answers. They do so if they cannot reach it at {node.Url}, or if its data is damaged"
                : "it did not prove them. It lacked their data, or it was down, cut off from the ledger or overloaded";
            string lost = (outcome.Forfeited + outcome.Penalty).ToString("N0", CultureInfo.InvariantCulture);
            Log.Unpaid(logger, node.Name, outcome.Unproven.Length, settled.Epoch.Value, lost, why);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning,
            "Node {Node} was not paid for {Shards} of its shards in epoch {Epoch}, and lost {Frost} FROST: {Why}.")]
        public static partial void Unpaid(ILogger logger, string node, int shards, uint epoch, string frost, string why);
    }
}
