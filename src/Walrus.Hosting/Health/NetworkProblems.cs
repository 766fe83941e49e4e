using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using Walrus.Client.Health;
using Walrus.Client.StorageNodes;
using Walrus.Client.Text;
using Walrus.Core.Parameters;
using Walrus.Grains.Epochs;
using Walrus.Hosting.Nodes;
using Walrus.Ledger;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Health;

/// <summary>Reports the network's problems as this process sees them: unreachable nodes, an old ledger, late epochs.</summary>
internal sealed class NetworkProblems(
    HealthRegistry registry, ProcessIdentity identity, LedgerReplica replica, CommitteeProbe probe, LocalNodes own, NetworkClock clock,
    ClusterNodes cluster, DevelopmentMode development, ExpiryGuard expiry, ColumnProblems columns) : IJob, IHostedService
{
    private const int NamedNodes = 4;

    // An idle network makes a block every 30 seconds.
    internal static readonly TimeSpan OldBlock = TimeSpan.FromSeconds(75);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    public JobOptions Options { get; } = new("node_probes");

    public TimeSpan Period => TimeSpan.FromSeconds(10);

    /// <summary>Probes the nodes of other processes once. The nodes of this process report their own problems.</summary>
    internal async Task ProbeAsync(CancellationToken cancellationToken)
    {
        using IDisposable untraced = SuppressInstrumentationScope.Begin();
        HashSet<string> local = [.. own.All.Select(static node => node.Name)];
        ulong height = replica.Read(static machine => machine.Head.Height);
        ProbeResult[] results = await probe.QueryAsync(
            machine => from member in machine.CurrentCommittee.Members
                       where !local.Contains(machine.FindNode(member.Node)!.Name)
                       select member.Node,
            cancellationToken);
        replica.Contact?.Record(results);
        ReportImpaired(results, height);
        ReportRules(results);
        ProbeResult[] down = [.. results.Where(static result => !result.IsReachable)];
        (int shards, int away) = replica.Read(machine =>
            (machine.Genesis.Shards, down.Sum(result => machine.CurrentCommittee.Find(result.Node.Id)?.Weight ?? 0)));
        int reached = shards - away, toRead = new RedStuffParameters(shards).PrimarySymbols, toStore = ShardWeights.MinCorrect(shards);

        string reach = $"This process reaches only {reached} of {shards} shards";
        string advice = $"No response from {Describe(down)}. Check the network and these nodes.";
        bool servesClients = identity.Roles is not ["node"];
        bool isCutOff = servesClients && reached < toRead;
        registry.Report(Problems.CutOff, isCutOff ? $"{reach}; a read needs {toRead}. {advice}" : null);
        registry.Report(Problems.NoQuorum, reached < toStore && !isCutOff ? $"{reach}; a store needs {toStore}. {advice}" : null);
        // Node-only processes do not report this, because they would all duplicate the gateways' report.
        registry.Report(
            Problems.NodesDown, servesClients && down.Length > 0 ? $"No response from {Describe(down)}. See `walrus status`." : null,
            [.. down.Select(static result => result.Node.Name)]);
        await columns.EvaluateAsync(results);
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        registry.Watch(Problems.LedgerBehind, () => Read(FindOldBlock));
        MissedChallenges challenges = new(clock);
        registry.Watch(Problems.ChallengeMissed, () => replica.Position == 0 || replica.IsBehind ? null : Read(challenges.Explain));
        registry.Watch(Problems.EpochOverdue, () => Read(FindLateEpoch));
        registry.Watch(Problems.ShardsOverdue, () => Read(FindLateShards));
        registry.Watch(Problems.LedgerHistory, () => replica.HistoryFailure is { } failure
            ? $"The ledger's events or snapshots cannot be written: {failure} Check the disk of the data folder, and restart."
            : null);
        return Task.CompletedTask;

        string? Read(Func<LedgerMachine, string?> find) => replica.Position == 0 ? null : replica.Read(find);
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await ProbeAsync(cancellationToken);
        return StepResult.Done;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    internal static string Describe(ProbeResult[] down)
    {
        IEnumerable<string> named =
            down.Take(NamedNodes).Select(static result => $"{result.Node.Name} at {result.Node.Url} ({result.Failure})".AsName());
        return string.Join(", ", named) + (down.Length > NamedNodes ? $" and {down.Length - NamedNodes} more" : "");
    }

    /// <summary>
    /// Reports impaired nodes. With independent operators, node-only processes do so too, because some operators monitor nothing else.
    /// </summary>
    private void ReportImpaired(ProbeResult[] results, ulong height)
    {
        (string Name, string Problems)[] impaired = replica.Read(machine => ((string, string)[])
        [
            .. from result in results
               let problems = result.ListProblems(machine, height)
               where problems.Length > 0
               select (result.Node.Name, NodeHandicaps.Describe(problems)),
        ]);
        bool isReported = impaired.Length > 0 && (identity.Roles is not ["node"] || replica.OrdersByCommittee);
        string names = string.Join(", ", impaired.Select(static node => $"{node.Name.AsName()} ({node.Problems})"));
        registry.Report(
            Problems.NodesImpaired, isReported ? $"These nodes respond, but count as failed: {names}. `walrus status` shows more." : null,
            [.. impaired.Select(static node => node.Name)]);
    }

    /// <summary>
    /// Reports outdated rules only if there are other operators. A sole operator does not need rules that protect against untrusted
    /// operators.
    /// </summary>
    private void ReportRules(ProbeResult[] results)
    {
        bool hasOthers = replica.IsRefilled || results.Any(result => result.IsReachable && !cluster.Hosts(result.Node.Name));
        registry.Report(Problems.RulesOutdated, hasOthers && !development.IsOn ? replica.Read(OutdatedRules.Explain) : null);
    }

    private string? FindOldBlock(LedgerMachine machine)
    {
        TimeSpan age = clock.GetUtcNow() - EpochDeadlines.At(machine.Head.Header.TimestampMs);
        return age > OldBlock && machine.Head.Height > 0 && replica.Trouble is null
            ? $"The newest block of this process is {age.TotalSeconds:0} s old. Check its load and its link to the ledger's journal."
            : null;
    }

    // A stalled ledger also stops the epochs, and is reported separately.
    private string? FindLateEpoch(LedgerMachine machine)
    {
        bool isLate = machine.EpochStatus.NextDeadline() + Minute < clock.GetUtcNow();
        if (!isLate || replica.Trouble is not null)
            return null;
        if (machine.IsExpiring)
            return $"Epoch {machine.Epoch} is still removing expired blobs, and continues by itself afterwards.";
        return expiry.FindObstacle(machine)
            ?? $"The next step of epoch {machine.Epoch} is overdue, so no shards move and no rewards are paid. "
            + "Check that a process has WAL.";
    }

    private string? FindLateShards(LedgerMachine machine)
    {
        if (machine.SyncTimeoutMs is not { } timeout || clock.GetUnixMilliseconds() < timeout)
            return null;
        IEnumerable<string> late = from member in machine.CurrentCommittee.Members
                                   let node = machine.FindNode(member.Node)!
                                   where node.LastSyncDone < machine.Epoch
                                   select node.Name.AsName();
        return $"Epoch {machine.Epoch} is waiting for {string.Join(", ", late)} to confirm their shards. Start them, or check their disks.";
    }
}
