using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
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
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Health;

/// <summary>Reports the network's problems as this process sees them: unreachable nodes, an old ledger, late epochs.</summary>
internal sealed class NetworkProblems(
    HealthRegistry registry, ProcessIdentity identity, LedgerReplica replica, CommitteeProbe probe, LocalNodes own, NetworkClock clock,
    ClusterNodes cluster, DevelopmentMode development, ExpiryGuard expiry, ColumnProblems columns, RequestEvidence evidence,
    ProofBook proofs, NetworkSurvey survey) : IWakingJob, IHostedService
{
    private const int NamedNodes = 4;

    // An idle network makes a block every 30 seconds.
    internal static readonly TimeSpan OldBlock = TimeSpan.FromSeconds(75);
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1), Rest = TimeSpan.FromSeconds(1);

    private bool _hasStarted;

    // Whether the present outage has had an effect, so that it is reported without a grace period.
    private bool _isCertain;

    public JobOptions Options { get; } = new("node_probes") { IsAlsoPeriodic = true, RunsBeforeClockMoves = true };

    /// <summary>An outage is probed more often, so that its end is dated well.</summary>
    public TimeSpan Period => TimeSpan.FromSeconds(_isCertain ? 2 : 10);

    private bool ServesClients => identity.Roles is not ["node"];

    public Task NextWakeUp() => evidence.NextFailedRequest();

    /// <summary>Probes the committee once. The nodes of this process count for the verdict, but report their own problems.</summary>
    /// <param name="skipsGrace">Whether a development clock is about to jump past the grace period.</param>
    internal async Task ProbeAsync(bool skipsGrace, CancellationToken cancellationToken)
    {
        using IDisposable untraced = SuppressInstrumentationScope.Begin();
        _isCertain |= evidence.TakeFailedRequest() || skipsGrace;
        HashSet<string> local = [.. own.All.Select(static node => node.Name)];
        ulong height = replica.Read(static machine => machine.Head.Height);
        ProbeResult[] all = await probe.QueryAsync(
            static machine => machine.CurrentCommittee.Members.Select(static member => member.Node), cancellationToken);
        ProbeResult[] others = Array.FindAll(all, result => !local.Contains(result.Node.Name));
        replica.Contact?.Record(others);
        ReportImpaired(all, local, height);
        ReportRules(others);
        ReportVerdict(all, height, skipsGrace);

        // Node-only processes do not report this, because they would all duplicate the gateways' report.
        ProbeResult[] down = ServesClients ? [.. others.Where(static result => !result.IsReachable)] : [];
        registry.Report(
            Problems.NodesDown, down is [] ? null : $"No response from {Describe(down)}. See `walrus status`.",
            [.. down.Select(static result => result.Node.Name)]);
        await columns.EvaluateAsync(others);

        // Only a node's own process sees its repair, and its report tells this one.
        if (ServesClients && replica.Read(proofs.List).Exists(failure =>
            !failure.Proof.IsRepaired && !local.Contains(failure.Node) && cluster.Hosts(failure.Node)))
            await survey.ListReportsAsync();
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
        // The first step runs at the start, when the nodes do not listen yet.
        if (!Interlocked.Exchange(ref _hasStarted, true))
            return StepResult.Done;
        await ProbeAsync(skipsGrace: false, cancellationToken);
        return StepResult.Done with { Rest = Task.Delay(Rest, clock.Underlying, cancellationToken) };
    }

    public async Task<StepResult> SettleAsync(CancellationToken cancellationToken)
    {
        await ProbeAsync(skipsGrace: true, cancellationToken);
        return StepResult.Done;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    internal static string Describe(ProbeResult[] down)
    {
        IEnumerable<string> named =
            down.Take(NamedNodes).Select(static result => $"{result.Node.Name} at {result.Node.Url} ({result.Failure})".AsName());
        return string.Join(", ", named) + (down.Length > NamedNodes ? $" and {down.Length - NamedNodes} more" : "");
    }

    /// <summary>Reports that reads or writes fail. A stalled ledger also stops writes, and is reported separately.</summary>
    private void ReportVerdict(ProbeResult[] results, ulong height, bool skipsGrace)
    {
        Margin margin = replica.Read(machine => new Margin(
            [.. results.Select(result => result.ToMember(machine, height))], machine.Genesis.Shards, EncodingType.RS2, DiskLayout.Unknown));
        // The epoch has changed during the probe, and some members were not asked.
        if (margin.CountShards(static _ => true) < margin.Shards)
            return;
        VerdictBody verdict = margin.Judge(ledgerWorks: true);
        bool failsReads = ServesClients && verdict.Readable == VerdictBody.None;
        _isCertain &= failsReads || !verdict.CanWrite;

        // This takes the process out of its load balancer, so one failed request is not enough.
        int reached = margin.CountShards(static member => member.Responds);
        bool isCutOff = ServesClients && reached < margin.ToRead;
        string advice = DescribeFailed(results, margin);
        string reach = $"This process reaches only {reached} of {margin.Shards} shards; a read needs {margin.ToRead}. {advice}";
        registry.Report(Problems.CutOff, isCutOff ? reach : null, isCertain: skipsGrace);

        bool isReplaced = isCutOff && (!_isCertain || registry.FindReason(Problems.CutOff) is not null);
        int serving = margin.CountShards(static member => member.ReturnsData), toStore = ShardWeights.MinCorrect(margin.Shards);
        string writes = $"Writes fail: {margin.Writable} of {margin.Shards} shards can store, and a write needs {toStore}. {advice}";
        string reads = $"Reads fail: {serving} of {margin.Shards} shards return data, and a read needs {margin.ToRead}. {advice}";
        registry.Report(Problems.NoQuorum, verdict.CanWrite || isReplaced ? null : writes, isCertain: _isCertain);
        registry.Report(Problems.ReadsFailing, failsReads && !isReplaced ? reads : null, isCertain: _isCertain);
    }

    private static string DescribeFailed(ProbeResult[] results, Margin margin)
    {
        ProbeResult[] down = Array.FindAll(results, static result => !result.IsReachable);
        string[] impaired =
        [
            .. from member in margin.Members
               where member.Problems is [_, ..]
               select $"{member.Name.AsName()} ({NodeHandicaps.Describe(member.Problems)})",
        ];
        return (down is [] ? "" : $"No response from {Describe(down)}. ")
            + (impaired is [] ? "" : $"These count as failed: {HumanText.Names(impaired, NamedNodes)}. ")
            + "Check these nodes, and the network.";
    }

    /// <summary>
    /// Reports impaired nodes. With independent operators, node-only processes do so too, because some operators monitor nothing else.
    /// </summary>
    private void ReportImpaired(ProbeResult[] results, HashSet<string> local, ulong height)
    {
        string[] corrupt =
            [.. from result in results where result.Revealed.Contains(Problems.NodeCorrupt.Name) select result.Node.Name];
        string liars = HumanText.Names([.. corrupt.Select(VisibleText.AsName)], NamedNodes);
        registry.Report(Problems.NodeCorrupt, ServesClients && corrupt is [_, ..] ? $"Corrupt data comes from {liars}." : null, corrupt);

        (string Name, string Problems)[] impaired = replica.Read(machine => ((string, string)[])
        [
            .. from result in results
               let found = local.Contains(result.Node.Name) ? result.Revealed : result.ListProblems(machine, height)
               let problems = found.Except([Problems.NodeCorrupt.Name]).ToArray()
               where problems.Length > 0
               select (result.Node.Name, NodeHandicaps.Describe(problems)),
        ]);
        bool isReported = impaired.Length > 0 && (ServesClients || replica.OrdersByCommittee);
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
