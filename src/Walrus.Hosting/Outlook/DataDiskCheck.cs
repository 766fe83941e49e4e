using Walrus.Client.Health;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Outlook;

/// <summary>
/// Reports when a disk runs out of space, inodes or quota. This job checks the disks that hold the data folder, the journal and the spool
/// (temporary files). It writes a small test file to each disk, because the operating system ignores quotas when it reports free space. All
/// other failures are reported by the components that use these disks.
/// </summary>
/// <param name="disks">For each file system, the components that write to it.</param>
internal sealed class DataDiskCheck(DiskUser[][] disks, HealthRegistry registry) : IJob
{
    // Write a whole block, because a file system may store a smaller file in its inode without allocating space.
    private const int TestBytes = 4096;

    // Each test makes the file system write its journal, so a disk that has room gets one only once a minute.
    private const int StepsPerWrite = 12;
    private const long AmpleRoom = 256 << 20;

    private int _quietSteps;

    public JobOptions Options { get; } = new("data_disk_check") { NeedsLedger = false, StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public Func<string, DiskSpace> Measure { get; init; } = DiskSpace.Of;

    public Action<string> Write { get; init; } = WriteTestFile;

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        string[] reasons = [.. disks.Select(Explain).OfType<string>()];
        registry.Report(Problems.DataDiskFull, reasons is [] ? null : string.Join(' ', reasons));
        _quietSteps = reasons is [] ? (_quietSteps + 1) % StepsPerWrite : 0;
        return Task.FromResult(StepResult.Done);
    }

    private static void WriteTestFile(string folder)
    {
        string path = Path.Combine(folder, "write-check");
        using FileStream file = new(
            path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0, FileOptions.DeleteOnClose);
        file.Write(new byte[TestBytes]);
    }

    private string? Explain(DiskUser[] sharing)
    {
        // Skip the test write on a disk that holds only slivers. That disk may have spun down, and its nodes report their own failed
        // writes.
        DiskUser? writer = Array.Find(sharing, static user => !user.IsNode);
        string folder = (writer ?? sharing[0]).Folder;
        return FindShortage(folder, tryWrite: writer is not null) is { } shortage
            ? $"The disk of {folder} {shortage.Predicate}, so writes fail. {shortage.Remedy}."
            : null;
    }

    private Shortage? FindShortage(string folder, bool tryWrite)
    {
        DiskSpace space = new(0, 0);
        try
        {
            space = Measure(folder);
            if (tryWrite && (_quietSteps == 0 || space.Free < AmpleRoom))
                Write(folder);
            return space.LacksInodes ? Shortage.Inodes : null;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return DiskFull.Is(ex) ? Shortage.Of(space, ex.Message) : null;
        }
    }
}
