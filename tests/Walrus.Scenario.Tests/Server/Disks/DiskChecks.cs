using System.Text.Json;
using Walrus.Client.Json;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Helpers that read the disk status that a server reports to its operator.</summary>
internal static class DiskChecks
{
    public static DiskBody Disk(this NetworkStatusBody status, string folder) =>
        status.ListDisks().Single(entry => entry.Disk.Folder == folder).Disk;

    public static ulong BalancedRoom(this NetworkStatusBody status) => status.Room!.BalancedBytes!.Value;

    public static bool Has(this NetworkStatusBody status, string problem) =>
        status.Processes[0].Problems.Any(active => active.Name == problem);

    public static bool IsSettled(this NetworkStatusBody status) =>
        status.Nodes.All(static node => node is { State: NodeStatusBody.Up, Repairs: 0, Problems: null })
        && status.ListDisks().All(static entry => entry.Disk.State != DiskBody.Emptying && (ulong)entry.Disk.LeavingBytes == 0);

    public static async Task<NetworkStatusBody> WaitForAsync(this HttpClient gateway, string reason, Func<NetworkStatusBody, bool> holds)
    {
        string json = "";
        await Until(reason, async () => holds(Parse(json = await gateway.GetTextAsync("/v1/network/status"))), () => json);
        return Parse(json);
    }

    public static Task<string> GetTextAsync(this HttpClient gateway, string path) =>
        gateway.GetStringAsync(new Uri(path, UriKind.Relative));

    public static async Task<string> PrintStatusAsync(this HttpClient gateway) =>
        (await HostedCommand.RunAsync("status", "--url", $"{gateway.BaseAddress}")).Out;

    private static NetworkStatusBody Parse(string json)
    {
        using JsonDocument document = JsonDocument.Parse(json);
        return ApiJson.Read<NetworkStatusBody>(document.RootElement);
    }
}
