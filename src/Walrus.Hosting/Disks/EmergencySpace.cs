using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Walrus.Client.Health;
using Walrus.Hosting.Hardware;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.S3.Protocol.Endpoints;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Reserves space on the disks that hold the ledger and S3's database, and releases it when another program fills those disks. Without this
/// reserve, users could not delete objects to free space, because each deletion must first be written to the ledger and the database.
/// </summary>
/// <remarks>
/// Two temporary files on each disk hold the space. They disappear when the process exits, which lets a server restart on a full disk.
/// </remarks>
internal sealed partial class EmergencySpace(string[] folders, HealthRegistry health, ILogger<EmergencySpace> logger)
    : IJob, IEmergencySpace, IDisposable
{
    private const long MaxHalfBytes = 32 << 20, NearlyFullBytes = 2 << 20;
    private const int HalvesPerDisk = 50;

    // Waiting this many checks gives the program that filled the disk time to fail and stop writing.
    private const int FullChecksBeforeRelease = 3;

    private readonly Reserve[] _reserves = Array.ConvertAll(folders, static folder => new Reserve(folder));

    public JobOptions Options { get; } = new("emergency_space") { NeedsLedger = false, StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    /// <summary>Measures the disk of a folder.</summary>
    public Func<string, DiskSpace> Measure { get; init; } = DiskSpace.Of;

    public string? Progress => $"{_reserves.Sum(static reserve => reserve.Halves.Count)} of {2 * _reserves.Length} files held";

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        foreach (Reserve reserve in _reserves)
        {
            DiskSpace space = Measure(reserve.Folder);
            long halfBytes = Math.Min(MaxHalfBytes, space.Total / HalvesPerDisk);
            reserve.FullChecks = space.Free < NearlyFullBytes ? reserve.FullChecks + 1 : 0;
            // The reserve consists of two files. When the disk stays full, release one so that the ledger can continue. Another program
            // might take that space, so keep the second file until the server needs space to record a deletion.
            if (reserve is { FullChecks: >= FullChecksBeforeRelease, Halves.Count: 2 })
                ReleaseHalf(reserve);
            else if (reserve.Halves.Count < 2 && space.Room > 4 * halfBytes)
                SetAside(reserve, halfBytes);
        }

        // Report a disk that is still full after part of its reserve was released. For example, ext4 may keep the freed blocks for root, or
        // the file system may never have allocated them.
        Reserve? useless = Array.Find(_reserves, static reserve => reserve.FullChecks > FullChecksBeforeRelease);
        health.Report(Problems.DataDiskStaysFull, useless is null ? null : Explain(useless.Folder));
        return Task.FromResult(StepResult.Done);
    }

    public void ReleaseForDeletion()
    {
        foreach (Reserve reserve in _reserves.Where(static reserve => reserve.FullChecks > 0))
        {
            while (!reserve.Halves.IsEmpty)
                ReleaseHalf(reserve);
        }
    }

    public void Dispose()
    {
        foreach (SafeFileHandle file in _reserves.SelectMany(static reserve => reserve.Halves))
            file.Dispose();
    }

    private static string Explain(string folder) =>
        $"The disk of {folder} is full, and the server's emergency space has made no room, so even deleting objects may fail. "
        + "Remove other files from that disk until 'df' shows available space.";

    private static void SetAside(Reserve reserve, long bytes)
    {
        string path = Path.Combine(reserve.Folder, $"emergency-{Path.GetRandomFileName()}");
        reserve.Halves.Push(File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, FileShare.Delete, FileOptions.None, bytes));

        // The deleted file still occupies its space until the handle is closed.
        File.Delete(path);
    }

    private void ReleaseHalf(Reserve reserve)
    {
        if (!reserve.Halves.TryPop(out SafeFileHandle? file))
            return;
        file.Dispose();
        LogReleased(reserve.Folder);
    }

    [LoggerMessage(1, LogLevel.Warning, "The disk of {Folder} is full, so the server has released space that it had set aside.")]
    private partial void LogReleased(string folder);

    private sealed record Reserve(string Folder)
    {
        public ConcurrentStack<SafeFileHandle> Halves { get; } = [];

        /// <summary>The number of consecutive checks that have found the disk full.</summary>
        public int FullChecks { get; set; }
    }
}
