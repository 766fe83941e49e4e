using System.Text.Json;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Operations.Health;

/// <summary>The network's status, and the <c>Margin</c> that was used to compute its fault tolerance.</summary>
internal sealed record SurveyResult(NetworkStatusBody Status, Margin Margin)
{
    /// <summary>The cluster's incidents with their reasons, which only the server's owner may see.</summary>
    public IncidentBody[] Incidents { get; init; } = [];
}

/// <summary>
/// Determines the status of the whole network. It queries the storage nodes over HTTP, this cluster's processes through their grains, and
/// the journal. Concurrent callers share one survey.
/// </summary>
internal sealed class NetworkSurvey(
    LedgerReplica replica, ILedgerJournal journal, CommitteeProbe probe, ProcessReporter self, ISiloStatusOracle silos,
    IGrainFactory grains, NetworkClock clock, ConsensusMonitor consensus, SpaceMeter meter, ProofBook proofs, NeededBlobs needed,
    RequestEvidence evidence, ILogger<NetworkSurvey> logger)
{
    private const string JournalPeer = "the ledger's journal";

    private const int MaxFormerMembers = 16;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan GoneMemory = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private readonly OutageLog _outages = new(logger);
    private readonly Dictionary<string, (ProcessStatusBody Report, SiloAddress Silo, long Seen)> _known = [];
    private Task<SurveyResult>? _running;

    public async Task<NetworkStatusBody> TakeAsync(CancellationToken cancellationToken) => (await MeasureAsync(cancellationToken)).Status;

    public Task<SurveyResult> MeasureAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_running is not { IsCompleted: false })
                _running = Task.Run(SurveyAsync, CancellationToken.None);
            return _running.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Lists the disks of the cluster's nodes. This queries only the processes, and omits those that do not respond.</summary>
    public async Task<DiskLayout> ReadLayoutAsync() =>
        DiskLayout.Of([.. (await Task.WhenAll(ListSilos().Select(QueryProcessAsync))).OfType<ProcessStatusBody>()]);

    /// <summary>Lists the problems of the cluster's processes, and omits the processes that do not respond.</summary>
    public async Task<ActiveProblemBody[]> ListProblemsAsync()
    {
        ProcessStatusBody?[] processes = await Task.WhenAll(ListSilos().Select(QueryProcessAsync));
        return [.. processes.SelectMany(static process => process?.Problems ?? [])];
    }

    /// <summary>Lists the reports of the processes that respond. This needs no database.</summary>
    public async Task<ProcessStatusBody[]> ListReportsAsync()
    {
        ProcessStatusBody?[] processes = await Task.WhenAll(ListSilos().Select(QueryProcessAsync));
        return [.. ProcessStatusBody.NameByResource([.. processes.OfType<ProcessStatusBody>()])];
    }

    private SiloAddress[] ListSilos() => [.. silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Union([silos.SiloAddress])];

    private async Task<SurveyResult> SurveyAsync()
    {
        ulong height = replica.Read(static machine => machine.Head.Height);
        Task<ProbeResult[]> probing = QueryNodesAsync();
        (Task<ProcessStatusBody[]> asking, Task<bool> reading) = (QueryProcessesAsync(), JournalAnswersAsync());
        (ProbeResult[] probed, ProcessStatusBody[] processes, bool journalAnswers) = (await probing, await asking, await reading);
        if (evidence.Adopt(processes.SelectMany(static process => process.Doubts ?? [])))
            probed = await QueryNodesAsync();
        replica.Contact?.Record(probed);
        ulong? catchingUpTo = replica.Contact is { IsBehind: true } contact ? contact.ProvenHeight : null;
        string? proposer = consensus.Describe()?.Proposer;
        string? orderer = proposer is null
            ? processes.FirstOrDefault(static process => process.IsOrderer)?.Name
            : LedgerStatusBody.Committee;
        (NetworkStatusBody status, Margin measured) = replica.Read(machine =>
        {
            Committee planned = machine.ForecastCommittee();
            NodeStatusBody[] nodes =
                [.. probed.Select(result => AddProof(Describe(result, machine, planned, height), machine, processes))];
            Margin margin = MeasureMargin(machine, [.. nodes.Zip(probed, ToMember)], processes);
            ToleranceBody tolerance = catchingUpTo is null ? margin.OfNodes() : new(Writes: -1, Reads: -1);
            LedgerStatusBody ledger = new(
                machine.Head.Height, ((long)clock.GetUnixMilliseconds() - (long)machine.Head.Header.TimestampMs) / 1000,
                replica.Trouble is not null, orderer, JournalKind, journalAnswers, proposer, catchingUpTo);
            VerdictBody verdict = catchingUpTo is null
                ? margin.Judge(ledgerWorks: !ledger.IsStalled && journalAnswers)
                : new(CanWrite: false, VerdictBody.Some);
            NetworkStatusBody body = new(
                Judge(verdict, nodes, processes), machine.Epoch.Value, machine.Genesis.Shards, tolerance, ledger,
                new CapacityBody(machine.TotalCapacity, machine.UsedCapacity), machine.ExplainNoChallenges(), nodes,
                [.. processes.Select(static process => process with { Incidents = null, Repaired = null, Notices = null, Doubts = null })],
                ShardWarnings.Of(machine), Encodings: machine.DescribeEncodings(), LastChallenge: proofs.Last, Verdict: verdict);
            return (body, margin);
        });
        return new SurveyResult(AddOutlook(AddDiskTolerance(AddSpace(AddWarnings(AddDatabases(status))), measured), measured), measured)
        {
            Incidents = IncidentTimeline.Of(processes),
        };
    }

    /// <summary>Adds a node's failed proof. Only the node's own process knows whether it has been repaired since.</summary>
    private NodeStatusBody AddProof(NodeStatusBody node, LedgerMachine machine, ProcessStatusBody[] processes)
    {
        bool isRepaired = processes.Any(process => process.Repaired?.Contains(node.Name) == true);
        return proofs.Find(machine, node.Name) is { } proof ? node with { FailedProof = proof with { IsRepaired = isRepaired } } : node;
    }

    private Margin MeasureMargin(LedgerMachine machine, MemberState[] members, ProcessStatusBody[] processes)
    {
        bool hasLosses = processes.SelectMany(static process => process.Problems)
            .Any(static found => found.Name == Problems.BlobsUnreadable.Name);
        IEnumerable<BlobId> examples = from process in processes from blob in process.UnreadableBlobs ?? [] select BlobId.Parse(blob);
        return new Margin(members, machine.Genesis.Shards, needed.WeakestEncoding(machine), DiskLayout.Of(processes))
        {
            Unreadable = !hasLosses ? UnreadableKind.None : examples.All(machine.HasColumns) ? UnreadableKind.Columns : UnreadableKind.Any,
        };
    }

    /// <summary>
    /// Combines a node's own report with the problems that the probe found, because a node may not notice that it is behind the ledger.
    /// </summary>
    private static MemberState ToMember(NodeStatusBody node, ProbeResult result)
    {
        string[] problems = node.Problems ?? [];
        bool isStalled = problems.Contains(Problems.LedgerStalled.Name) && node.BlocksBehind > 0;
        return MemberState.Of(node.Name, node.Shards, result.Health).After(node.FailedProof) with
        {
            Problems = problems,
            IsOutdated = isStalled || node.State == NodeStatusBody.Recovering,
        };
    }

    private static NetworkStatusBody AddWarnings(NetworkStatusBody status) => status with
    {
        Warnings = [.. (status.Warnings ?? []).Union(status.Processes.SelectMany(static process => process.Warnings ?? []))],
        Processes = [.. status.Processes.Select(static process => process with { Warnings = null })],
    };

    private static NetworkStatusBody AddDatabases(NetworkStatusBody status) => status with
    {
        Databases =
            DatabaseBody.Combine(status.Processes.SelectMany(static process => process.Databases ?? [])) is [_, ..] all ? all : null,
        Processes = [.. status.Processes.Select(static process => process with { Databases = null })],
    };

    private NetworkStatusBody AddSpace(NetworkStatusBody status)
    {
        ProcessSpaceBody[] measured = [.. status.Processes.Select(static process => process.Space).OfType<ProcessSpaceBody>()];
        ulong bytes = (ulong)measured.Sum(static space => (decimal)space.Used.Bytes.Value);
        FundsBody? s3 = status.Processes.SelectMany(static process => process.Funds).FirstOrDefault(static funds => funds.Account == "s3");
        return status with
        {
            OnDisk = measured is [] ? null : new OnDiskBody(bytes, measured.Sum(static space => space.Used.Nodes)),
            Room = meter.EstimateRoom(measured, s3?.Address),
            Processes = [.. status.Processes.Select(static process => process with { Space = null })],
        };
    }

    private static NetworkStatusBody AddDiskTolerance(NetworkStatusBody status, Margin margin)
    {
        bool isKnown = margin.Layout.Devices.Length > 0 && status.Ledger.CatchingUpTo is null;
        (string, int)[] weights = [.. status.Nodes.Select(static node => (node.Name, node.Shards))];

        // Nodes that are out of service report no host, so the only host would seem to hold just a part of the shards.
        string? risk = margin.Layout.HasDiskOut ? null : Margin.FindRisk(margin.Weakest, weights, margin.Layout.Devices);
        return status with
        {
            DiskTolerance = isKnown ? margin.OfDisks() : null,
            Warnings = risk is null ? status.Warnings : [.. status.Warnings ?? [], risk],
            Processes = [.. status.Processes.Select(static process => process with { Devices = null })],
        };
    }

    private static NetworkStatusBody AddOutlook(NetworkStatusBody status, Margin margin)
    {
        IEnumerable<string> troubles = status.WithoutReasons().ListTroubledDisks().Select(static disk => disk.Trouble);
        OutlookBody redundancy = ClusterOutlook.DescribeRedundancy(margin, troubles);
        return status with
        {
            Outlook = status.Ledger.CatchingUpTo is null ? ClusterOutlook.Combine(status.Processes, redundancy) : [],
            Processes = [.. status.Processes.Select(static process => process with { Outlook = null })],
        };
    }

    private string JournalKind => ((journal as IJournalWrapper)?.Stored ?? journal).GetType().Name
        .Replace("LedgerJournal", "", StringComparison.Ordinal).ToLowerInvariant();

    private static string Judge(VerdictBody verdict, NodeStatusBody[] nodes, ProcessStatusBody[] processes)
    {
        if (!verdict.CanWrite || verdict.Readable == VerdictBody.None)
            return NetworkStatusBody.Unhealthy;
        // Ignore a node that is down if it has no shards, because other nodes rebuild any data that it fails to hand over.
        bool isWell = nodes.All(static node => node is { State: NodeStatusBody.Up, Problems: null } or { Shards: 0, PlannedShards: 0 })
            && nodes.All(static node => node.FailedProof is not { IsRepaired: false })
            && processes.All(static process => process is { Answers: true, Problems: [] });
        return isWell ? NetworkStatusBody.Healthy : NetworkStatusBody.Degraded;
    }

    /// <summary>
    /// Lists the nodes that have shards, will receive shards, or are still handing them over. They are sorted by name, with node-2 before
    /// node-10.
    /// </summary>
    private static IEnumerable<ObjectId> NodesWithDuties(LedgerMachine machine)
    {
        bool isMoving = machine.CurrentCommittee.Members.Any(member => IsFetching(machine, member));
        Committee?[] committees =
            [machine.CurrentCommittee, machine.NextCommittee, machine.ForecastCommittee(), isMoving ? machine.PreviousCommittee : null];
        return committees.SelectMany(static committee => committee?.Members ?? [])
            .Select(member => machine.FindNode(member.Node)!)
            .OrderBy(static node => node.Name.Length).ThenBy(static node => node.Name, StringComparer.Ordinal)
            .Select(static node => node.Id).Distinct();
    }

    /// <summary>
    /// Probes the nodes. A transfer can take many epochs, so former members are included while they report that they still have shards.
    /// </summary>
    private async Task<ProbeResult[]> QueryNodesAsync()
    {
        Task<ProbeResult[]> asking = probe.QueryAsync(PossibleSources, CancellationToken.None);
        ProbeResult[] withDuties = await probe.QueryAsync(NodesWithDuties, CancellationToken.None);
        ProbeResult[] former = await asking;

        // If a committee member lacks data, query the nodes that recently left the committee, because they may still have that data. A
        // member can lack data even after reporting that its shards are synced, for example if its disk is full.
        if (replica.Read(machine => withDuties.Any(
            result => IsIncompleteMember(machine, result) && (result.IsReachable || machine.HasColumnBlobs()))))
            former = [.. former, .. await probe.QueryAsync(RecentFormerMembers, CancellationToken.None)];
        IEnumerable<ProbeResult> sources = former.Where(static result => result.Health?.ShardSummary.ReadOnly > 0);
        return [.. withDuties.UnionBy(sources, static result => result.Node.Id)];
    }

    /// <summary>
    /// Returns the former members that may still hold shards for a current member. These nodes left before the previous epoch, and at least
    /// one current member has not attested since then.
    /// </summary>
    private static IEnumerable<ObjectId> PossibleSources(LedgerMachine machine)
    {
        uint? oldest = machine.CurrentCommittee.Members.Min(member => (uint?)machine.FindNode(member.Node)!.LastSyncDone.Value);
        return machine.Nodes()
            .Where(node => node.LastSyncDone.Value > 0 && node.LastSyncDone.Value >= oldest)
            .Where(node => (machine.CurrentCommittee.Find(node.Id) ?? machine.PreviousCommittee?.Find(node.Id)) is null)
            .OrderByDescending(static node => node.LastSyncDone.Value)
            .Take(MaxFormerMembers)
            .Select(static node => node.Id);
    }

    private static IEnumerable<ObjectId> RecentFormerMembers(LedgerMachine machine) =>
        CommitteeDirectory.ListFormerMembers(machine).Take(MaxFormerMembers).Select(static node => node.NodeId);

    private static bool IsIncompleteMember(LedgerMachine machine, ProbeResult result) =>
        machine.CurrentCommittee.Find(result.Node.Id) is { } member && result.Health?.CountIncomplete(member.Weight) != 0;

    private static bool IsFetching(LedgerMachine machine, CommitteeMember member) =>
        machine.FindNode(member.Node)!.LastSyncDone < machine.Epoch
        && member.Shards.Except(machine.PreviousCommittee?.Find(member.Node)?.Shards ?? []).Any();

    private static NodeStatusBody Describe(ProbeResult result, LedgerMachine machine, Committee planned, ulong height)
    {
        StorageNode node = result.Node;
        ulong? behind = result.Health?.LatestCheckpointSequenceNumber is { } reached ? height - Math.Min(height, reached) : null;
        string[] problems = result.ListProblems(machine, height);
        bool isCatchingUp = problems.Contains(Problems.CatchingUp.Name);
        string state = result.Health is not { } health ? NodeStatusBody.Down
            : isCatchingUp || health.IsRecovering ? NodeStatusBody.Recovering
            : NodeStatusBody.Up;
        return new NodeStatusBody(
            node.Id, node.Name, node.Url, state, machine.CurrentCommittee.Find(node.Id)?.Weight ?? 0, planned.Find(node.Id)?.Weight ?? 0,
            node.Votes.NodeCapacity, result.Health?.EventProgress.Pending, behind, problems is [] ? null : problems,
            machine.ReleaseOf(node).ToString());
    }

    private async Task<bool> JournalAnswersAsync()
    {
        using CancellationTokenSource limit = new(Timeout, clock.Underlying);
        try
        {
            await journal.GetHeadAsync(limit.Token);
            _outages.Answered(JournalPeer);
            return true;
        }
        catch (Exception ex) when (ex is IOException or OperationCanceledException)
        {
            _outages.Failed(JournalPeer, ex);
            return false;
        }
    }

    /// <summary>
    /// Queries the active silos. The cluster does not keep the roles of a dead silo, so this method remembers the gateways it has seen.
    /// </summary>
    private async Task<ProcessStatusBody[]> QueryProcessesAsync()
    {
        SiloAddress[] active = ListSilos();
        ProcessStatusBody?[] answers = await Task.WhenAll(active.Select(QueryProcessAsync));
        long now = clock.Underlying.GetTimestamp();
        List<ProcessStatusBody> found = [];
        foreach ((SiloAddress silo, ProcessStatusBody? answer) in active.Zip(answers))
        {
            if (answer is not null)
                _known[answer.Name] = (answer, silo, now);
            ProcessStatusBody? last = _known.Values.FirstOrDefault(known => known.Silo.Equals(silo)).Report;
            found.Add(answer ?? Silent(last?.Name ?? silo.Endpoint.ToString(), last));
        }

        foreach ((string name, (ProcessStatusBody report, _, long seen)) in _known)
        {
            if (clock.Underlying.GetElapsedTime(seen) > GoneMemory)
                _known.Remove(name);
            else if (!report.Roles.Contains("node") && found.All(process => process.Name != name))
                found.Add(Silent(name, report));
        }

        return
        [
            .. ProcessStatusBody.NameByResource(found)
                .OrderBy(static process => process.Name.Length).ThenBy(static process => process.Name, StringComparer.Ordinal),
        ];
    }

    /// <summary>Ends this process's incidents for repaired nodes. A process that lags may speak of an earlier failure.</summary>
    private void AdoptRepairs(ProcessStatusBody process)
    {
        foreach (string node in process.Repaired ?? [])
            proofs.NoteRebuild(node, replica.Read(machine => machine.Head.Height <= process.Height ? proofs.Find(machine, node) : null));
    }

    private static ProcessStatusBody Silent(string name, ProcessStatusBody? last) =>
        new(name, Answers: false, last?.Roles ?? [], IsOrderer: false, 0, [], [], Resource: last?.Resource);

    private async Task<ProcessStatusBody?> QueryProcessAsync(SiloAddress silo)
    {
        if (silo.Equals(silos.SiloAddress))
            return self.ReportInFull();
        string peer = $"the process at {silo.Endpoint}";
        try
        {
            IProcessGrain process = grains.GetGrain<IProcessGrain>(silo.ToParsableString());
            string report = await process.ReportAsync().WaitAsync(Timeout, clock.Underlying);
            using JsonDocument json = JsonDocument.Parse(report);
            ProcessStatusBody status = ApiJson.Read<ProcessStatusBody>(json.RootElement);
            _outages.Answered(peer);
            AdoptRepairs(status);
            return status;
        }
        // Any failure is shown in the status as an unresponsive process.
        catch (Exception exception)
        {
            _outages.Failed(peer, exception);
            return null;
        }
    }
}
