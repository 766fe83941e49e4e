using Walrus.Client.Json;
using Walrus.Grains.Health;
using Walrus.Grains.Jobs;

namespace Walrus.Hosting.Disks;

/// <summary>Checks the disks, and reports their problems. Health probes and uploads use its results, and never wait for a disk.</summary>
internal sealed class DiskWatch : IJob
{
    private readonly ProcessDisks _disks;

    public DiskWatch(ProcessDisks disks, HealthBoard board)
    {
        _disks = disks;
        Watch(new("disk_missing"), DiskBody.Missing, static disk => disk.IsListed
            ? $"is missing: {disk.Absence} Then restart. If it is gone for good, take it out of --disks."
            : $"is missing: {disk.Absence} Mount it there and restart, or wait until the nodes have healed its blobs.");
        Watch(new("disk_failed"), DiskBody.Failed, static disk =>
            $"is out of service: {disk.Failure?.TrimEnd('.')}. Repair or replace it, and restart.");
        Watch(new("disk_read_only"), DiskBody.ReadOnly, static disk =>
            $"serves only reads: {disk.WriteError?.TrimEnd('.')}. Repair or replace it, and restart.");
        Watch(new("disk_full"), DiskBody.Full, static disk => $"is full. Free some space in {disk.Folder}, or add a disk.");

        void Watch(Problem problem, string state, Func<Disk, string> explain) => board.Watch(problem, () =>
        {
            string[] reasons =
                [.. from disk in disks.All where disk.State == state && !disk.IsRelieved select $"{disk.Name} {explain(disk)}"];
            return reasons is [] ? null : string.Join(' ', reasons);
        });
    }

    public JobOptions Options { get; } = new("disk_check") { NeedsLedger = false, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        _disks.Check();
        return Task.FromResult(StepResult.Done);
    }
}
