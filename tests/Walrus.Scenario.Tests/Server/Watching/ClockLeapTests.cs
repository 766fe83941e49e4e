using System.Text;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>
/// Runs the whole server with a wall clock that jumps, because Orleans reads that clock in places where it cannot be replaced.
/// </summary>
[Needs(Tool.Faketime)]
public sealed class ClockLeapTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Suite(Suite.Crashes)]
    public async Task Uploads_continue_after_the_wall_clock_jumps_and_health_reports_the_jump()
    {
        using TemporaryFolder data = new();
        string offset = Path.Combine(data.Path, "offset");
        await File.WriteAllTextAsync(offset, "+0", Cancel);
        ServerPorts ports = ServerPorts.Find();
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(ports, "memory", "--nodes", "4", "--shards", "10"),
            new Dictionary<string, string>
            {
                ["LD_PRELOAD"] = FindFakeTime(),
                ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
                ["FAKETIME_TIMESTAMP_FILE"] = offset,
                ["FAKETIME_NO_CACHE"] = "1",
            },
            ports.Gateway);
        WalrusTestClient client = new(server.Gateway);
        await client.StoreAsync(new byte[1], epochs: 1);
        foreach ((string leap, string said) in ((string, string)[])[("-20m", "20 minutes behind"), ("+10y", "3650 days ahead of")])
        {
            await File.WriteAllTextAsync(offset, leap, Cancel);
            await client.StoreAsync(Encoding.ASCII.GetBytes(leap), epochs: 1);
            await UntilHealthAsync(
                server, $"Degraded\nclock_wrong: The clock of this machine has jumped: it is {said} the monotonic clock");
        }

        await File.WriteAllTextAsync(offset, "+0", Cancel);
        await UntilHealthAsync(server, "Healthy");
    }

    private static async Task UntilHealthAsync(ServerProcessHandle server, string start)
    {
        string health = "";
        await Until($"/health says {start}", IsReachedAsync, () => health);

        async Task<bool> IsReachedAsync()
        {
            health = await server.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative), Cancel);
            return health.StartsWith(start, StringComparison.Ordinal);
        }
    }

    private static string FindFakeTime() =>
        Directory.EnumerateDirectories("/usr/lib", "*-linux-gnu")
            .Select(static folder => Path.Combine(folder, "faketime", "libfaketimeMT.so.1")).Single(File.Exists);
}
