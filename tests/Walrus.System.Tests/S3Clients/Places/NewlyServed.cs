namespace Walrus.System.Tests.S3Clients.Places;

/// <summary>A server that <c>walrus serve</c> has just founded on four folders, with its defaults for S3.</summary>
public sealed class NewlyServed : Place
{
    public override async ValueTask InitializeAsync()
    {
        int port = FreePorts.Take(7);
        (Gateway.BaseAddress, Endpoint) = (new Uri($"http://127.0.0.1:{port}"), $"http://127.0.0.1:{port + 1}");
        string[] disks = [.. "abcd".Select(disk => Path.Combine(Folder, $"disk-{disk}"))];
        foreach (string disk in disks)
            Directory.CreateDirectory(Path.Combine(disk, "slivers"));
        await AddProcessAsync(
            OneServer.Name,
            [
                "serve", .. disks, "--data", Path.Combine(Folder, "data"), "--bind", "127.0.0.1", "--shards", "12",
                "--gateway-port", $"{port}", "--s3-port", $"{port + 1}", "--dashboard-port", $"{port + 2}",
                "--node-base-port", $"{port + 3}",
            ],
            environment: []);
    }
}
