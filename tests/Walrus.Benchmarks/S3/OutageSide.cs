using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Headers;
using Microsoft.Win32.SafeHandles;
using Walrus.Benchmarks.Network;
using Walrus.Client.Json;
using Walrus.Storage.Devices;

namespace Walrus.Benchmarks.S3;

/// <summary>A server whose ten nodes or drives can be taken offline, brought back online, or replaced.</summary>
internal abstract class OutageSide(ThinS3Client client, string bucket, int processId, string folder)
{
    public ThinS3Client Client => client;

    public string Bucket => bucket;

    /// <summary>The number of bytes that the server has read from disk since it started, excluding page cache hits.</summary>
    public long DiskBytes => File.ReadLines($"/proc/{processId}/io")
        .Select(static line => line.Split(':'))
        .Where(static pair => pair[0] == "read_bytes")
        .Sum(static pair => long.Parse(pair[1], CultureInfo.InvariantCulture));

    /// <summary>Takes a node or drive offline, or brings it back online.</summary>
    public abstract Task SwitchAsync(int index, bool isOn);

    /// <summary>Replaces a node or drive with an empty one.</summary>
    public abstract Task ReplaceAsync(int index);

    public abstract Task<bool> IsHealingAsync(int index);

    /// <summary>Evicts the server's files from the page cache, to simulate the first read of an old object.</summary>
    public void Uncache()
    {
        foreach (FileInfo file in new DirectoryInfo(folder).EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true }))
        {
            // Small files are locks and metadata. MinIO's short-lived internal files are hidden, so the enumeration skips them.
            if (file.Length < 4096)
                continue;
            using SafeFileHandle handle = File.OpenHandle(file.FullName, share: FileShare.ReadWrite | FileShare.Delete);
            SystemCalls.AdviseUnneeded(handle, offset: 0, length: 0);
        }
    }

    public async Task<ServerCost> MeasureAsync(Func<Task> work)
    {
        using var process = Process.GetProcessById(processId);
        TimeSpan cpu = process.TotalProcessorTime, wall = await S3UnderTest.TimeAsync(work);
        return new ServerCost(wall, process.TotalProcessorTime - cpu);
    }
}

internal sealed class WalrusSide(S3UnderTest s3) : OutageSide(s3, "bench", s3.Server.ProcessId, Path.Combine(s3.Server.Folder, "slivers"))
{
    public override Task SwitchAsync(int index, bool isOn) => s3.Server.SwitchAsync(index, isOn ? "start" : "stop");

    public override async Task ReplaceAsync(int index)
    {
        using StringContent wipe = new("""{"kind":"wipe"}""", MediaTypeHeaderValue.Parse("application/json"));
        using HttpResponseMessage answer =
            await s3.Server.Gateway.PostAsync(new Uri($"/dev/v1/nodes/{index}/faults", UriKind.Relative), wipe);
        answer.EnsureSuccessStatusCode();
    }

    public override async Task<bool> IsHealingAsync(int index) =>
        (await s3.Server.Gateway.GetFromJsonAsync("/dev/v1/nodes", ApiJsonContext.Default.NodeListBody))!.Nodes[index].Backlog > 0;
}

/// <summary>
/// Controls a MinIO server whose drives are the folders 1 to 10. An offline drive is replaced with a file, so that MinIO cannot recreate
/// the folder.
/// </summary>
internal sealed class MinioSide(ThinS3Client client, int processId, string drives)
    : OutageSide(client, $"walrus-benchmark-{Guid.NewGuid():N}", processId, drives)
{
    private readonly string _drives = drives;

    public override async Task SwitchAsync(int index, bool isOn)
    {
        string drive = DriveOf(index), away = $"{drive}.away";
        if (isOn)
        {
            File.Delete(drive);
            Directory.Move(away, drive);
        }
        else
        {
            Directory.Move(drive, away);
            await File.WriteAllTextAsync(drive, "");
        }
    }

    public override Task ReplaceAsync(int index)
    {
        string old = $"{DriveOf(index)}.away";
        Directory.Move(DriveOf(index), old);
        Directory.CreateDirectory(DriveOf(index));
        Directory.Delete(old, recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>Reads the drive's healing state, which MinIO stores in MessagePack format, where 0xC3 means true.</summary>
    public override async Task<bool> IsHealingAsync(int index)
    {
        string tracker = Path.Combine(DriveOf(index), ".minio.sys", "buckets", ".healing.bin");
        return File.Exists(tracker) && (await File.ReadAllBytesAsync(tracker)).AsSpan().IndexOf([.. "Finished"u8, (byte)0xC3]) < 0;
    }

    private string DriveOf(int index) => Path.Combine(_drives, $"{index + 1}");
}
