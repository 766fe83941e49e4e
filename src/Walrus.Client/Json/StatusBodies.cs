using System.ComponentModel;
using System.Globalization;
using Walrus.Client.Health;
using Walrus.Client.StorageNodes;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>The response to <c>GET /v1/network/status</c>: the status of the whole network, as seen by one process.</summary>
internal sealed record NetworkStatusBody(
    [Keywords(NetworkStatusBody.Statuses), Description("Unhealthy: nothing can be stored, or nothing read.")] string Status,
    uint Epoch,
    int Shards,
    [Description("How many more nodes may fail, the largest first. -1: too many have failed already.")] ToleranceBody Tolerance,
    LedgerStatusBody Ledger,
    CapacityBody Capacity,
    [Description("Why there are no storage challenges; null if there are.")] string? NoChallenges,
    NodeStatusBody[] Nodes,
    [Description("The processes of the answering gateway's cluster.")] ProcessStatusBody[] Processes,
    [AlwaysSent, Description("Risks in the shards' division or in options. They do not change the status.")] string[]? Warnings = null,
    [AlwaysSent, Description("What runs out, the most urgent first.")] OutlookBody[]? Outlook = null,
    [OmitNull, Description("How many more disks with slivers may fail. A node whose disks are unknown counts as one disk.")]
    ToleranceBody? DiskTolerance = null,
    [AlwaysSent, Description("The certified blobs in each encoding.")] EncodingsBody? Encodings = null,
    [OmitNull, Description("The space that blobs take on the nodes of the answering gateway's cluster. Absent if it has none.")]
    OnDiskBody? OnDisk = null,
    [AlwaysSent, Description("About how much more fits in the capacity and on this cluster's disks, before encoding.")]
    RoomBody? Room = null,
    [OmitNull, Description("The last storage challenge that counted. Absent if none of the last 30 epochs had one.")]
    LastChallengeBody? LastChallenge = null,
    [OmitNull, Description("What would be lost with the machine of each PostgreSQL database. Absent if there is none.")]
    DatabaseBody[]? Databases = null,
    [AlwaysSent, Description("Whether reads and writes work.")] VerdictBody? Verdict = null)
{
    public const string Healthy = "Healthy", Degraded = "Degraded", Unhealthy = "Unhealthy";
    private const string Statuses = """{"enum":["Healthy","Degraded","Unhealthy"]}""";

    public ulong? CountBehind(ProcessStatusBody process) =>
        process.Answers ? Processes.Max(static other => other.Height) - process.Height : null;

    /// <summary>Lists the problems of all processes. Identical problems of several processes are listed once.</summary>
    /// <param name="omitted">A problem to leave out, because the caller displays it separately.</param>
    public IReadOnlyList<(string Where, string What)> ListProblems(ProblemKind? omitted = null) =>
    [
        .. from process in Processes
           from problem in process.Problems
           where problem.Name != omitted?.Name
           group process.Name by process.Describe(problem) into same
           select (string.Join(", ", same).AsName(), same.Key.Visible()),
    ];

    /// <summary>Returns whether a process of this cluster reports a node's failed proof as its own problem.</summary>
    public bool ReportsFailedProof(string node) =>
        Processes.Any(process => process.Problems.Any(problem => problem.Name == Problems.NodeUnproven.Name && problem.Node == node));

    /// <summary>The jobs of all processes, failing ones first.</summary>
    public IEnumerable<(string Process, JobBody Job)> ListJobs() =>
        from process in Processes
        from job in process.Jobs ?? []
        orderby job.FailuresInARow == 0
        select (process.Name, job);

    /// <summary>Lists the examples of unreadable blobs that the processes report.</summary>
    public string[] ListUnreadableBlobs() =>
        [.. Processes.SelectMany(static process => process.UnreadableBlobs ?? []).Distinct().Order(StringComparer.Ordinal)];

    public IEnumerable<(string Process, DiskBody Disk)> ListDisks() =>
        from process in Processes from disk in process.Disks ?? [] select (process.Name, disk);

    /// <summary>Lists the disks that are not working or are being rebuilt, each with a description of its problem.</summary>
    public IEnumerable<(string Trouble, DiskBody Disk)> ListTroubledDisks() =>
        from entry in ListDisks()
        let trouble = entry.Disk.DescribeTrouble()
        where trouble is not null
        select (Processes.Length > 1 ? $"On {entry.Process}, {trouble}" : trouble, entry.Disk);

    /// <summary>
    /// Describes how many disk failures the network tolerates. If the only copy of the ledger is on a local disk, the text says that this
    /// disk is not counted, because adding nodes does not protect it.
    /// </summary>
    public string? DescribeDiskTolerance() => DiskTolerance is { Reads: > 0 } && Ledger is { Database: "local", Proposer: null }
        ? $"{DiskTolerance.Describe("disk")} The ledger's disk is not counted."
        : DiskTolerance?.Describe("disk");

    /// <summary>
    /// Describes whether a lost data folder or database can be rebuilt from the disks. Returns null if no process reports its recovery
    /// state.
    /// </summary>
    public string? DescribeRecovery()
    {
        RecoveryBody[] reports = [.. Processes.Select(static process => process.Recovery).OfType<RecoveryBody>()];
        if (reports is not [{ State: RecoveryBody.Cluster }, ..])
            return reports.FirstOrDefault()?.Describe((DiskTolerance ?? Tolerance).Reads);
        int hosts = reports.Count(static report => report.Copies > 0);
        return hosts == 0
            ? "No host has a current copy of the ledger, so the database needs a backup."
            : $"The ledger can be rebuilt without its database. {HumanText.Count(hosts, "host has", "hosts have")} a current copy.";
    }

    /// <summary>Describes the journal, preferably as a process that prunes it sees it. Returns null if no process measures one.</summary>
    public string? DescribeJournal() => Processes.Select(static process => process.Journal).OfType<JournalBody>()
        .MaxBy(static journal => (journal.WaitsFor is not null, journal.LimitBytes is not null))?.Describe();

    /// <summary>Describes what would be lost with the machine of a PostgreSQL database. Returns null if there is none.</summary>
    public string? DescribeStandby() =>
        Databases is null ? null : string.Join(' ', Databases.Select(database => database.Describe(isNamed: Databases.Length > 1)));

    /// <summary>Returns true if a lost data folder or database can be rebuilt from the disks, without a backup.</summary>
    public bool CanRebuildFromDisks() =>
        Processes.Any(process => process.Recovery?.NeedsNoBackup((DiskTolerance ?? Tolerance).Reads) ?? false);

    /// <summary>Describes when the last backup was taken. Returns null if no process reports its recovery state.</summary>
    public string? DescribeBackup() => Processes.Min(static process => process.Recovery?.BackupSecondsAgo) switch
    {
        _ when Processes.Min(static process => process.Recovery?.CompleteBackupSecondsAgo) is { } seconds =>
            $"The last complete backup was taken {HumanText.RoundDuration(seconds)} ago.",
        { } seconds => $"The last backup was taken {HumanText.RoundDuration(seconds)} ago.",
        null => Processes.Any(static process => process.Recovery is not null) ? "No backup is recorded." : null,
    };

    /// <summary>
    /// Returns a copy without disk paths and without the reasons for problems and failed jobs, which name hosts and folders.
    /// </summary>
    /// <param name="keepsDisks">Whether the disks keep their folders, devices and serial numbers.</param>
    public NetworkStatusBody WithoutReasons(bool keepsDisks = false) => this with
    {
        Processes = [.. Processes.Select(process => process with
        {
            Problems = [.. process.Problems.Select(static problem => problem.WithoutSecrets())],
            Jobs = process.Jobs?.Select(static job => job with { Failure = null }).ToArray(),
            Disks = process.Disks?.Select(disk => keepsDisks ? disk : disk.WithoutPaths()).ToArray(),
        })],
    };
}

internal sealed record EncodingsBody(
    StoredBlobsBody Full, StoredBlobsBody Compact, [OmitNull, Description("Absent if there are none.")] StoredBlobsBody? Balanced = null)
{
    public ulong SumBytes() => Full.Bytes.Value + Compact.Bytes.Value + (Balanced?.Bytes.Value ?? 0);

    public string Describe(Func<ulong, string> size)
    {
        string balanced = Balanced is null ? "" : $"{Count(Balanced, "balanced blob")}, ";
        return $"{Count(Full, "full blob")}, {balanced}{Count(Compact, "compact blob")}";

        string Count(StoredBlobsBody stored, string noun) => $"{size(stored.Bytes)} in {HumanText.Count(stored.Blobs, noun)}";
    }
}

internal sealed record StoredBlobsBody(long Blobs, [Description("Their size before encoding.")] Amount Bytes);

internal sealed record ToleranceBody(
    int Writes,
    [Description("For the weakest stored blobs.")] int Reads,
    [OmitNull, Description("For full blobs. Present only while compact or balanced blobs are stored.")] int? FullReads = null,
    [OmitNull, Description("Present if the weakest stored blobs are balanced.")] bool? IsBalanced = null,
    [OmitNull, Description("Present if reads is 0 only because the nodes that are fetching shards do not count yet.")]
    bool? IsMoving = null)
{
    private string Weakest => IsBalanced == true ? "balanced" : "compact";

    public string Describe() => Describe("node");

    public string Describe(string unit) => (Writes, Reads) switch
    {
        ( < 0, < 0) when FullReads >= 0 => "Too few nodes work: nothing can be stored, and only full blobs can be read.",
        (_, < 0) when FullReads >= 0 => $"Some {Weakest} blobs cannot be read. Writes survive {Failures(Writes, unit)}.",
        ( < 0, < 0) => "Too few nodes work: nothing can be stored or read.",
        (_, < 0) => $"Some blobs cannot be read. Writes survive {Failures(Writes, unit)}.",
        ( < 0, _) => $"Too few nodes work: nothing can be stored. {DescribeReads(unit)}",
        (_, 0) => DescribeReads(unit),
        (0, _) => $"One more failed {unit} stops writes. {DescribeReads(unit)}",
        _ => $"Writes survive {Failures(Writes, unit)}, and reads {Reads}.{DescribeFull(unit)}",
    };

    private string DescribeReads(string unit) => this switch
    {
        { Reads: > 0 } => $"Reads survive {Failures(Reads, unit)}.{DescribeFull(unit)}",
        { IsMoving: true } => $"Shards are moving, so the margin for reads is not known yet. Keep every {unit} in service.",
        _ => $"One more failed {unit} makes your {(FullReads > 0 ? $"{Weakest} " : "")}files unreadable.{DescribeFull(unit)}",
    };

    private string DescribeFull(string unit) => FullReads > Reads ? $" Full blobs survive {Failures(FullReads.Value, unit)}." : "";

    private static string Failures(int count, string unit) => count switch
    {
        0 => $"no further {unit} failure",
        1 => $"1 more {unit} failure",
        _ => string.Create(CultureInfo.InvariantCulture, $"{count} more {unit} failures"),
    };
}

internal sealed record LedgerStatusBody(
    ulong Height,
    [Description("Age of the last block. An idle network makes one every 30 seconds.")] long LagSeconds,
    bool IsStalled,
    [Description("The process that makes the blocks, or 'the committee'; null if none of this cluster says so.")] string? Orderer,
    [Description("Where the journal is: postgres, azure, local, memory, or remote for another cluster's gateway.")] string Database,
    bool DatabaseAnswers,
    [OmitNull, Description("The node that proposes the next block, if the committee orders.")] string? Proposer,
    [OmitNull, Description("The committee's last block, while this process catches up. The rest of the report is then outdated.")]
    ulong? CatchingUpTo = null)
{
    public const string Committee = "the committee";

    public string DescribeProgress() => $"catching up, at block {Height} of {CatchingUpTo}";

    public string DescribeOrderer() => Orderer ?? (Database == "remote" ? "in another cluster" : "none found");

    public string DescribeDatabase() => $"{Database}, {(DatabaseAnswers ? "responds" : "does not respond")}";
}

internal sealed record NodeStatusBody(
    ObjectId Id,
    string Name,
    string Url,
    [Keywords("""{"enum":["up","down","recovering"]}""")] string State,
    int Shards,
    [Description("Its shards once all changes of stake count.")] int PlannedShards,
    Amount CapacityBytes,
    [Description("Blobs that it is rebuilding; null if it does not respond.")] ulong? Repairs,
    [Description("null if it does not respond.")] ulong? BlocksBehind,
    [OmitNull, Description("What keeps it from voting, storing or serving, named as in /health.")] string[]? Problems = null,
    [AlwaysSent, Description("The release that it runs according to the ledger, such as 1.1.")] string? Release = null,
    [OmitNull, Description("Present until it passes a later storage challenge, or leaves the committee.")]
    FailedProofBody? FailedProof = null)
{
    public const string Up = "up", Down = "down", Recovering = "recovering";

    public string DescribeShards() => Shards == PlannedShards ? $"{Shards}" : $"{Shards} -> {PlannedShards}";

    public string DescribeState() => (Shards, PlannedShards) switch
    {
        (0, 0) => $"{Condition}, handing over",
        (0, _) => $"{Condition}, joining",
        (_, 0) => $"{Condition}, leaving",
        _ => Condition,
    };

    private string Condition => Problems switch
    {
        null or [] when State == Up && FailedProof is { IsRepaired: false } => "up (failed proof)",
        null or [] => State,
        _ when Problems.Contains(Health.Problems.DiskFailed.Name) => NodeHandicaps.Describe(Problems),
        _ => $"{State} ({NodeHandicaps.Describe(Problems)})",
    };
}

internal sealed record ProcessStatusBody(
    string Name,
    [Description("False if it has left the cluster within the last hour, is silent, or runs a release without this report.")] bool Answers,
    string[] Roles,
    bool IsOrderer,
    ulong Height,
    FundsBody[] Funds,
    ActiveProblemBody[] Problems,
    [OmitNull, Description("Absent if it does not respond, or runs a release before 1.2.")] JobBody[]? Jobs = null,
    [OmitNull, Description("Sent only between processes. The network's outlook includes these entries.")] OutlookBody[]? Outlook = null,
    [OmitNull, Description("Absent if it runs without --disks.")] DiskBody[]? Disks = null,
    [OmitNull, Description("Sent only between processes, for the disk tolerance.")] NodeDeviceBody[]? Devices = null,
    [OmitNull, Description("The ids of some blobs that its nodes cannot recover.")] string[]? UnreadableBlobs = null,
    [OmitNull, Description("Sent only between processes, for the network's disk usage and room.")] ProcessSpaceBody? Space = null,
    [OmitNull, Description("Absent if it has no ledger to lose, or runs a release before 1.4.")] RecoveryBody? Recovery = null,
    [OmitNull, Description("Sent only between processes. The network's warnings include these.")] string[]? Warnings = null,
    [OmitNull, Description("The Aspire resource that it belongs to.")] string? Resource = null,
    [OmitNull, Description("Sent only between processes, for the network's history.")] IncidentBody[]? Incidents = null,
    [OmitNull, Description("Sent only between processes: its nodes that were repaired after a failed proof.")] string[]? Repaired = null,
    [OmitNull, Description("Sent only between processes, so that each incident is sent once.")] NoticeBookBody? Notices = null,
    [OmitNull, Description("Sent only between processes. The network's databases include these.")] DatabaseBody[]? Databases = null,
    [OmitNull, Description("Sent only between processes: the nodes that fail its requests.")] DoubtBody[]? Doubts = null,
    [OmitNull, Description("The faults that development controls keep active in its nodes.")] NodeFaultBody[]? Faults = null,
    [OmitNull, Description("Absent if its journal cannot be measured, or it runs a release before 2.0.")] JournalBody? Journal = null)
{
    /// <summary>Calls each process by the name of its resource, unless that name would fit another process too.</summary>
    public static IEnumerable<ProcessStatusBody> NameByResource(IReadOnlyCollection<ProcessStatusBody> processes) =>
        from process in processes
        let isUnique = processes.Count(other => other.Resource == process.Resource || other.Name == process.Resource) == 1
        select process.Resource is { } resource && isUnique ? process with { Name = resource } : process;

    public string DescribeState() => !Answers ? "no answer" : Problems.Length == 0 ? "healthy" : "degraded";

    /// <summary>
    /// Describes a problem of this process. If a disk problem has no <c>Reason</c>, builds the text from the affected disks.
    /// </summary>
    public string Describe(ActiveProblemBody problem)
    {
        DiskBody[] affected = Array.FindAll(Disks ?? [], disk => disk.FindProblem()?.Name == problem.Name);
        return problem.Reason is null && affected.Length > 0
            ? string.Join(' ', affected.Select(static disk => $"{disk.DescribeTrouble()}. {disk.DescribeRemedy()}"))
            : problem.Describe();
    }
}

internal sealed record NodeFaultBody(string Node, string Kind, double Rate);

internal sealed record FundsBody([Description("gateway or s3.")] string Account, Address Address, Amount Balance);

internal sealed record ActiveProblemBody(
    string Name, string? Node,
    [OmitNull, Description("Only for the server's own user, on loopback, except for rules_outdated.")] string? Reason)
{
    /// <summary>Returns the reason, or the title if the reason is withheld.</summary>
    public string Describe() => Reason ?? $"{Problems.Get(Name).Title.InPresent(Node)}.";

    /// <summary>Returns a copy without the problem's reason, unless anyone may see that.</summary>
    public ActiveProblemBody WithoutSecrets() => Problems.Get(Name).HasPublicReason ? this : this with { Reason = null };
}

/// <summary>The response to <c>GET /v1/ledger/nodes</c>: all registered nodes, and the inputs to the next committee selection.</summary>
internal sealed record StakingBody(
    uint Epoch,
    int Shards,
    ulong EpochDurationMs,
    [Description("Time until the next committee is chosen, at least.")] ulong SelectionInMs,
    [Description("The first epoch for which a change of stake counts.")] uint EffectiveEpoch,
    [Description("Time until that epoch begins, at least.")] ulong EffectiveInMs,
    Amount UsedBytes,
    [Description("Candidates first, in the order that breaks ties.")] RegisteredNodeBody[] Nodes,
    [AlwaysSent, Description("Whether the feature OpenNetwork is on, so that no cap limits a node's shards.")] bool? IsOpenNetwork = null,
    [AlwaysSent, Description("The members that have to upgrade before release 1.1's features and parameters can be proposed.")]
    string[]? LaggingNodes = null,
    [AlwaysSent, Description("The features that every new network has, and that this one has not adopted.")]
    MissingRuleBody[]? MissingRules = null,
    [AlwaysSent, Description("Whether any certified blob is compact.")] bool? HasCompactBlobs = null,
    [AlwaysSent] long? CertifiedBlobs = null)
{
    public MissingRuleBody? FindMissing(string feature) => MissingRules?.FirstOrDefault(rule => rule.Feature == feature);
}

internal sealed record MissingRuleBody(
    string Feature,
    [Description("The members that have to upgrade before it can be proposed.")] string[] LaggingNodes,
    [Description("The open proposal for it with the most nodes in favor.")] ObjectId? Proposal,
    [Description("The nodes that have voted on that proposal.")] ObjectId[] Voters,
    int ShardsInFavor);

internal sealed record RegisteredNodeBody(
    ObjectId Id, string Name, string Url, Address Account, bool IsRetired, int Shards, Amount CapacityBytes,
    [Description("FROST that counts in the effective epoch.")] Amount Stake,
    [AlwaysSent, Description("The release that it runs according to the ledger, such as 1.1.")] string? Release = null,
    [AlwaysSent, Description("Whether it gets no shards, whatever its stake, until its own account brings it back.")]
    bool? IsAbsent = null);

/// <summary>The space that the blobs take on the disks of some nodes.</summary>
internal sealed record OnDiskBody([Description("Includes deleted data that is not reclaimed yet.")] Amount Bytes, int Nodes)
{
    public string Describe(Func<ulong, string> size) => $"{size(Bytes)} on {HumanText.Count(Nodes, "node")}";
}

/// <summary>An estimate of the bytes that can still be stored in large blobs, before encoding.</summary>
internal sealed record RoomBody(
    Amount FullBytes, [OmitNull, Description("Absent if the network takes no compact blobs.")] Amount? CompactBytes = null,
    [OmitNull, Description("Absent if the network takes no balanced blobs.")] Amount? BalancedBytes = null)
{
    public Amount? For(EncodingType encoding) => encoding switch
    {
        EncodingType.Compact => CompactBytes,
        EncodingType.Balanced => BalancedBytes,
        _ => FullBytes,
    };

    public string Describe(Func<ulong, string> size) => $"{size(FullBytes)} in full blobs"
        + (BalancedBytes is { } balanced ? $", or {size(balanced)} in balanced ones" : "")
        + (CompactBytes is { } compact ? $", or {size(compact)} in compact ones" : "");
}

/// <summary>The disk space of the nodes of one process.</summary>
internal sealed record ProcessSpaceBody(
    OnDiskBody Used,
    [Description("The shards that its nodes hold.")] int Shards,
    [OmitNull, Description("Absent if the slivers are not on local disks.")] Amount? FreeBytes = null,
    [OmitNull, Description("Absent if FreeBytes is.")] NodeSpaceBody[]? Nodes = null,
    [OmitNull, Description("Equal for processes that share their free space. Absent if it uses several file systems.")]
    string? FileSystem = null);

/// <summary>The part of the free disk space that one node can use.</summary>
internal sealed record NodeSpaceBody(int Shards, Amount FreeBytes);
