using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Health;

/// <summary>A process as it appears in the network's status.</summary>
/// <param name="Name">The process's name, which is unique in the cluster. It contains the instance id of its metrics and traces.</param>
/// <param name="Roles">The process's roles.</param>
/// <param name="Accounts">The account that each role pays from.</param>
/// <param name="Resource">The name of the process's Aspire resource, which its replicas share.</param>
internal sealed record ProcessIdentity(
    string Name, string[] Roles, IReadOnlyDictionary<string, Address> Accounts, string? Resource = null);

/// <summary>Describes the disks of this process's nodes, without waiting for any of them.</summary>
internal sealed record DiskReport(Func<NodeDeviceBody[]> ListDevices, Func<DiskBody[]?> ListDisks, Func<FreeSpace[]?> MeasureFreeSpace);

/// <summary>The space for new blobs on one file system, and the nodes that write to it.</summary>
internal sealed record FreeSpace(long Bytes, string[] Nodes)
{
    /// <summary>Identifies the file system, also across processes.</summary>
    public string? FileSystem { get; init; }

    /// <summary>All free bytes, including those that new blobs must leave free.</summary>
    public long Unused { get; init; }

    /// <summary>The bytes that new blobs must leave free, or 0 if the file system has not been measured.</summary>
    public long Reserve { get; init; }
}

/// <summary>Lists examples of the blobs that this process's nodes cannot recover.</summary>
internal sealed record LossReport(Func<BlobId[]> ListBlobs);

/// <summary>Reports how this process could be recovered if it lost its data folder.</summary>
/// <param name="Describe">Returns the current status without waiting for the sliver disks.</param>
internal sealed record RecoveryReport(Func<RecoveryBody?> Describe);

/// <summary>Reports what would be lost with this process's PostgreSQL databases, as of the last check.</summary>
internal sealed record DatabaseReport(Func<DatabaseBody[]> Describe);

/// <summary>Warnings about risky options of this process. They are visible to anyone who can read the status.</summary>
internal sealed record ProcessWarnings(string[] Texts);

/// <summary>Reports which messages about incidents are due or were sent. Only a process with <c>--notify-url</c> has this.</summary>
internal sealed record NoticeReport(Func<NoticeBookBody> Describe);

/// <summary>Describes this process.</summary>
internal sealed class ProcessReporter(
    ProcessIdentity identity, HealthRegistry registry, LedgerReplica replica, NetworkClock clock, SpaceMeter meter,
    ProofBook proofs, IncidentLog incidents, RequestEvidence evidence, LocalNodes own,
    JobRegistry? jobs = null, OutlookRegistry? outlook = null, DiskReport? disks = null, LossReport? losses = null,
    RecoveryReport? recovery = null, ProcessWarnings? warnings = null, NoticeReport? notices = null, DatabaseReport? databases = null,
    JournalPruner? pruner = null)
{
    // Every survey fetches the incidents of all processes, so each sends only its newest.
    private const int MaxSentIncidents = 50;

    /// <summary>Returns this process's report with all its incidents.</summary>
    public ProcessStatusBody ReportInFull() => Report() with { Incidents = incidents.List() };

    public ProcessStatusBody Report()
    {
        ActiveProblemBody[] problems =
            [.. registry.Check().Select(static active => new ActiveProblemBody(active.Problem.Name, active.Problem.Node, active.Reason))];
        JobBody[]? running = jobs?.List().Select(Describe).ToArray();
        OutlookBody[]? entries = outlook?.Describe();
        DiskBody[]? listed = disks?.ListDisks();
        NodeDeviceBody[]? devices = disks?.ListDevices();
        ProcessSpaceBody? space = meter.Measure();
        RecoveryBody? copies = recovery?.Describe();
        bool hasLosses = problems.Any(static problem => problem.Name == Problems.BlobsUnreadable.Name);
        string[]? unreadable = hasLosses ? losses?.ListBlobs().Select(static blob => blob.ToString()).ToArray() : null;
        return replica.Read(machine => new ProcessStatusBody(
            identity.Name, Answers: true, identity.Roles, replica.IsLed, machine.Head.Height,
            [.. identity.Accounts.Select(account =>
                new FundsBody(account.Key, account.Value, machine.FindAccount(account.Value)?.Balance ?? 0))],
            problems, running, entries, listed, devices, unreadable, space, copies, warnings?.Texts, identity.Resource,
            [.. incidents.List().Take(MaxSentIncidents)],
            [.. from failure in proofs.List(machine) where failure.Proof.IsRepaired select failure.Node],
            notices?.Describe(), databases?.Describe(), evidence.ListConfirmed(),
            own.All.Select(static node => node.Fault).OfType<NodeFaultBody>().ToArray() is [_, ..] faults ? faults : null,
            pruner?.Status));
    }

    private JobBody Describe(JobStatus job)
    {
        long? secondsAgo = clock.Underlying.GetUtcNow() - job.LastStart is { } age ? Math.Max(0, (long)age.TotalSeconds) : null;
        return new JobBody(
            job.Name, job.State.ToString().ToLowerInvariant(), job.Steps, job.FailuresInARow,
            secondsAgo, (long?)job.LastDuration?.TotalMilliseconds, job.Progress, job.Failure);
    }
}

/// <summary>Represents one process of the cluster. The grain key is the address of its silo.</summary>
[Alias("walrus.process"), GrainInterfaceType("walrus.process")]
internal interface IProcessGrain : IGrainWithStringKey
{
    /// <summary>
    /// Returns the process's <see cref="ProcessStatusBody"/> as JSON, so that other releases can read it in the same way as the HTTP API.
    /// </summary>
    [Alias("report")]
    Task<string> ReportAsync();
}
