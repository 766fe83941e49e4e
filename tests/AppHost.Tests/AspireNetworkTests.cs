using System.Globalization;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;

namespace Walrus.AppHost.Tests;

/// <summary>Tests the typical actions of a user after <c>dotnet run --project AppHost</c>.</summary>
[Suite(Suite.Deployments)]
public sealed class AspireNetworkTests
{
    [Fact]
    public async Task Without_settings_the_network_is_healthy_and_serves_S3()
    {
        await using AspireNetwork network = await AspireNetwork.StartAsync();
        S3Probe s3 = new(network.GatewayFolder);
        string text = new('x', 100_000);

        await s3.SendAsync(HttpMethod.Put, "/photos");
        await s3.SendAsync(HttpMethod.Put, "/photos/large", Encoding.ASCII.GetBytes(text));

        Assert.Equal(text, await s3.SendAsync(HttpMethod.Get, "/photos/large"));
        Assert.Equal("Healthy", await network.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative)));

        // The four nodes share one disk, and a full blob takes more than four times its size. The margin is for other tests' files.
        JsonElement status = JsonElement.Parse(await network.Gateway.GetStringAsync(new Uri("/v1/network/status", UriKind.Relative)));
        long room = long.Parse($"{status.GetProperty("room").GetProperty("fullBytes")}", CultureInfo.InvariantCulture);
        Assert.InRange(room, 1, new DriveInfo(network.GatewayFolder).AvailableFreeSpace / 2);

        using LoggerFactory console = new(
            network.Services.GetServices<ILoggerProvider>().OfType<ConsoleLoggerProvider>(),
            network.Services.GetRequiredService<IOptionsMonitor<LoggerFilterOptions>>());
        ILogger requests = console.CreateLogger("Microsoft.AspNetCore.Hosting.Diagnostics");
        Assert.Equal((false, true), (requests.IsEnabled(LogLevel.Information), requests.IsEnabled(LogLevel.Warning)));
    }

    [Fact]
    public async Task A_blob_stays_readable_when_a_node_is_stopped_or_loses_its_disk()
    {
        await using AspireNetwork network = await AspireNetwork.StartAsync();
        WalrusTestClient client = new(network.Gateway);
        byte[] bytes = new byte[100_000];
        new Random(1).NextBytes(bytes);
        StoredBlob stored = await client.StoreAsync(bytes, epochs: 5);

        await network.CommandAsync("node-1", "stop");
        await network.UntilEndedAsync("node-1");
        Assert.Equal(bytes, await client.ReadAsync(stored.BlobId));

        await network.CommandAsync("node-1", "start");
        await network.UntilHealthyAsync("node-1");
        await network.CommandAsync("node-2", "wipe");
        await network.CommandAsync("node-3", "damage");
        Assert.Equal(bytes, await client.ReadAsync(stored.BlobId));

        int epoch = await EpochAsync(network);
        await network.CommandAsync("gateway", "next-epoch");
        Assert.Equal(epoch + 1, await EpochAsync(network));
    }

    [Fact]
    public async Task Independent_operators_can_store_and_read_after_one_operator_stops()
    {
        await using AspireNetwork network = await AspireNetwork.StartAsync(Topology.Operators);
        using HttpClient second = await network.ConnectAsync("operator-1"), third = await network.ConnectAsync("operator-2");
        await network.UntilHealthyAsync("operator-3");
        byte[] early = "stored at the first operator"u8.ToArray(), late = "stored without it"u8.ToArray();
        StoredBlob before = await new WalrusTestClient(network.Gateway).StoreAsync(early, epochs: 5);

        int epoch = await EpochAsync(network);
        await network.CommandAsync("operator-0", "next-epoch");
        Assert.Equal(epoch + 1, await EpochAsync(network));
        await network.CommandAsync("operator-3", "damage");

        await network.CommandAsync("operator-0", "stop");
        await network.UntilEndedAsync("operator-0");
        StoredBlob after = await new WalrusTestClient(second).StoreAsync(late, epochs: 5);
        Assert.Equal(early, await new WalrusTestClient(third).ReadAsync(before.BlobId));
        Assert.Equal(late, await new WalrusTestClient(third).ReadAsync(after.BlobId));

        using JsonDocument status = JsonDocument.Parse(await third.GetStringAsync(new Uri("/v1/network/status", UriKind.Relative)));
        Assert.Equal("the committee", status.RootElement.GetProperty("ledger").GetProperty("orderer").GetString());
    }

    private static async Task<int> EpochAsync(AspireNetwork network)
    {
        string info = await network.Gateway.GetStringAsync(new Uri("/v1/ledger/info", UriKind.Relative));
        return JsonElement.Parse(info).GetProperty("epoch").GetInt32();
    }
}
