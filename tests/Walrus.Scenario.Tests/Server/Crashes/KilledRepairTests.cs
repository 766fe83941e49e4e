using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Nodes;

namespace Walrus.Scenario.Tests.Server.Crashes;

public sealed partial class KilledRepairTests
{
    private const int Blobs = 60;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    [Suite(Suite.Crashes)]
    public async Task A_repair_resumes_from_its_saved_position_after_a_kill()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        await using (ServerProcessHandle server = await ServerProcessHandle.StartAsync(ports, data.Path, "--nodes", "4", "--shards", "12"))
        {
            WalrusTestClient client = new(server.Gateway);
            for (int blob = 0; blob < Blobs; blob++)
                await client.StoreAsync(new byte[1000 + blob], epochs: 5);

            // A slow response takes as long as a reader waits when it probes the nodes, so only some responses may be slow.
            for (int node = 1; node < 4; node++)
                await InjectAsync(server.Gateway, node, "slow", rate: 0.5);
            await InjectAsync(server.Gateway, 0, "wipe", rate: 1);
            await Until(
                "some blobs are healed",
                async () => await ReadBacklogAsync(server.Gateway) is > 0 and < Blobs,
                limit: TimeSpan.FromMinutes(3));
            await StallAndAwaitSaveAsync(server.Gateway, data.Path);
            await server.KillAsync();
        }

        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);

        LocalNode healing = again.Services.GetRequiredService<LocalNodes>().Get("node-0");
        await Until("the node has healed", () => healing.Store.GetStatistics().Slivers == Blobs * 2 * 3);
        Match resumed = Assert.Single(Resumption().Matches(string.Join('\n', again.Log)));
        Assert.InRange(int.Parse(resumed.Groups[1].Value, CultureInfo.InvariantCulture), 1, Blobs - 1);
    }

    /// <summary>
    /// Stops two nodes so that the repair cannot finish, and waits for its cursor, which is saved only every few seconds.
    /// </summary>
    private static async Task StallAndAwaitSaveAsync(HttpClient gateway, string data)
    {
        DateTime progressed = DateTime.UtcNow;
        HttpResponseMessage[] responses = await Task.WhenAll(
            Enumerable.Range(1, 2).Select(node => gateway.PostAsJsonAsync($"/dev/v1/nodes/{node}/stop", new { }, Test)));
        Assert.All(responses, static response => response.EnsureSuccessStatusCode().Dispose());
        await Until(
            "the node has saved its cursor",
            () => Directory.GetFiles(data, "grains.db*").Max(File.GetLastWriteTimeUtc) > progressed.AddSeconds(5));
    }

    private static async Task InjectAsync(HttpClient gateway, int node, string kind, double rate)
    {
        using HttpResponseMessage response = await gateway.PostAsJsonAsync($"/dev/v1/nodes/{node}/faults", new { kind, rate }, Test);
        response.EnsureSuccessStatusCode();
    }

    private static async Task<int> ReadBacklogAsync(HttpClient gateway) =>
        (await gateway.GetFromJsonAsync<JsonElement>("/dev/v1/nodes", Test)).GetProperty("nodes")[0].GetProperty("backlog").GetInt32();

    [GeneratedRegex(@"Node node-0 continues its repair \(blobs done: (\d+)")]
    private static partial Regex Resumption();
}
