using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Disks;

/// <summary>Checks the disks, and reports their problems. Health probes and uploads use its results, and never wait for a disk.</summary>
internal sealed class DiskHealthMonitor : IJob
{
    private readonly ProcessDisks _disks;
    private bool _wereQuick = true;

    public DiskHealthMonitor(ProcessDisks disks, HealthRegistry registry)
    {
        _disks = disks;
        Watch(Problems.DiskMissing, DiskBody.Missing, static disk => $"is missing: {disk.Absence}");
        Watch(Problems.DiskFailed, DiskBody.Failed, static disk => $"at {disk.Folder} has failed: {disk.Failure}");
        Watch(Problems.DiskReadOnly, DiskBody.ReadOnly, static disk => $"at {disk.Folder} serves only reads: {disk.WriteError}");
        Watch(Problems.DiskHung, DiskBody.Hung, static disk =>
            $"at {disk.Folder} has not responded for {disk.Monitor.LongestWait.TotalSeconds:0} s, so its nodes take no uploads.");
        registry.Watch(Problems.DiskFull, ExplainFullDisks);

        void Watch(Problem problem, string state, Func<Disk, string> explain) => registry.Watch(problem, () =>
        {
            string[] reasons =
                [.. from disk in disks.All
                 where disk.State == state
                 select $"{disk.Name} {explain(disk).TrimEnd('.').AsName()}. {disk.Advice}"];
            return reasons is [] ? null : string.Join(' ', reasons);
        });
    }

    public JobOptions Options { get; } = new("disk_check") { NeedsLedger = false, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        // A disk whose check times out is skipped in later checks, and is reported as hung if it still does not respond.
        // The checks take microseconds, so they share a thread until one of them is slow.
        Disk[] disks = [.. _disks.All];
        Task checks = _wereQuick
            ? DiskThreads.Shared.RunAsync(() => Array.ForEach(disks, static disk => disk.CheckUnlessBusy()))
            : Task.WhenAll(disks.Select(static disk => DiskThreads.Shared.RunAsync(disk.CheckUnlessBusy)));
        await checks.WaitAsync(Period, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _wereQuick = checks.IsCompleted;
        if (checks.IsFaulted)
            await checks;
        _disks.Save();
        return StepResult.Done;
    }

    /// <summary>
    /// Describes the full disks and the remedy. An added disk serves only one node, so it may not help if nodes share disks.
    /// </summary>
    private string? ExplainFullDisks()
    {
        (Disk Disk, Shortage Lack)[] full =
        [
            .. from disk in _disks.All
               let quota = FindQuotaError(disk)
               where disk is { State: DiskBody.Full, IsRelieved: false } || quota is not null
               select (disk, Shortage.Of(disk.Space, quota)),
        ];
        if (full is [])
            return null;
        string cause =
            string.Join(' ', full.Select(static entry => $"{entry.Disk.Name} at {entry.Disk.Folder.AsName()} {entry.Lack.Predicate}."));
        string remedy = string.Join(". ", full.Select(static entry => entry.Lack.Remedy).Distinct());
        if (_disks.All.Any(static disk => disk.Known.Nodes.Length > 1))
            return $"{cause} {remedy}, or replace each full disk with a larger one.";
        int nodes = full.SelectMany(static entry => entry.Disk.Known.Nodes).Distinct().Count();
        return $"{cause} {remedy}, or add {HumanText.Count(nodes, "disk")} to --disks: a new disk serves only one node.";
    }

    /// <summary>
    /// Returns a quota error from the last write of any store on the disk, or null if there is none. A disk with such an error counts as
    /// full until a write succeeds, because the free space that the file system reports ignores quotas.
    /// </summary>
    private static string? FindQuotaError(Disk disk) => disk.Tenants.Where(static tenant => tenant.IsInService)
        .Select(static tenant => tenant.Part.Store.GetStatistics().Unwritable).FirstOrDefault(Shortage.IsQuota);
}
