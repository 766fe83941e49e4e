using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Walrus.AppHost.Tests;

/// <summary>Tests adding a local chain to a network. The NFT sample's test covers orders and proofs on that chain.</summary>
public sealed class AddAnvilTests : IDisposable
{
    private const string NetworkSelector = "0x6739afca";

    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new();

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void AddAnvil_throws_with_install_instructions_if_anvil_is_missing()
    {
        IDistributedApplicationBuilder builder = UserApplication.CreateBuilder(_folder.Path);
        builder.Configuration["PATH"] = builder.Configuration["HOME"] = _folder.Path;

        var missing = Assert.Throws<DistributedApplicationException>(() => builder.AddWalrus("storage").AddAnvil("chain"));
        Assert.Contains("npm install --ignore-scripts @foundry-rs/anvil", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_manifest_has_a_chain_parameter_and_no_keeper_settings()
    {
        string file = Path.Combine(_folder.Path, "manifest.json");
        IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(["--publisher", "manifest", "--output-path", file]);
        IResourceBuilder<WalrusResource> storage = builder.AddWalrus("storage");
        builder.AddContainer("service", "service").WithReference(storage.AddAnvil("chain"));
        Assert.Throws<InvalidOperationException>(() => storage.AddAnvil("second"));
        await builder.Build().RunAsync();

        JsonNode resources = JsonNode.Parse(await File.ReadAllTextAsync(file))!["resources"]!;
        Assert.Equal("parameter.v0", (string?)resources["chain"]!["type"]);
        Assert.DoesNotContain("Evm", resources["storage"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    [Suite(Suite.Contracts)]
    [Needs(Tool.Anvil)]
    public async Task A_data_folder_preserves_the_chains_blocks_and_clock_across_restarts()
    {
        (long before, string block) = (0, "");
        await RunAsync(storage => storage.WithDataFolder("data"), async (app, chain) =>
        {
            Assert.True((await app.ResourceCommands.ExecuteCommandAsync("storage", "next-epoch")).Success);
            long tomorrow = TimeProvider.System.GetUtcNow().AddHours(23).ToUnixTimeSeconds();
            await Until("the chain is a day ahead", async () => (before = await TimeAsync(chain)) > tomorrow);
            block = await SecondBlockAsync(chain);
        });
        await RunAsync(storage => storage.WithDataFolder("data"), async (_, chain) =>
        {
            Assert.Equal(block, await SecondBlockAsync(chain));
            Assert.InRange(await TimeAsync(chain), before, before + 3600);
        });
    }

    [Fact]
    [Suite(Suite.Contracts)]
    [Needs(Tool.Anvil)]
    public Task Restarting_an_in_memory_network_deploys_a_new_light_client() => RunAsync(static _ => { }, async (app, chain) =>
    {
        string? first = await NetworkOfClientAsync(chain);
        Assert.NotNull(first);
        Assert.True((await app.ResourceCommands.ExecuteCommandAsync("storage", KnownResourceCommands.RestartCommand)).Success);
        await Until("the light client is another", async () => await NetworkOfClientAsync(chain) is { } id && id != first);

        using HttpClient gateway = app.CreateHttpClient("storage", "http");
        Assert.Equal($"{(await gateway.GetFromJsonAsync<JsonNode>("/v1/ledger/info"))!["networkId"]}", await NetworkOfClientAsync(chain));
    });

    private async Task RunAsync(
        Action<IResourceBuilder<WalrusResource>> configure, Func<DistributedApplication, Dictionary<string, string>, Task> use)
    {
        IDistributedApplicationBuilder builder = UserApplication.CreateBuilder(_folder.Path);
        string tools = Path.Combine(Repository.Root, "contracts", "node_modules", "@foundry-rs");
        builder.Configuration["PATH"] = Path.Combine(Directory.GetDirectories(tools, "anvil-*")[0], "bin");
        IResourceBuilder<WalrusResource> storage = builder.AddWalrus("storage").WithNodes(4, shards: 10);
        configure(storage);
        WalrusChainResource chain = storage.AddAnvil("chain").Resource;

        await using DistributedApplication app = builder.Build();
        await app.StartAsync();
        await Until("the chain is healthy", () => Health()?.Status == HealthStatus.Healthy, () => $"{Health()?.Description}");
        string connection = (await chain.ConnectionStringExpression.GetValueAsync(default))!;
        await use(app, connection.Split(';').Select(static part => part.Split('=')).ToDictionary(part => part[0], part => part[1]));
        // Stop the processes explicitly, or they would briefly outlive the application and lock the next run out of the data folder.
        foreach (string name in new[] { "storage", "chain" })
        {
            Assert.True((await app.ResourceCommands.ExecuteCommandAsync(name, KnownResourceCommands.StopCommand)).Success);
            await app.ResourceNotifications.WaitForResourceAsync(name, KnownResourceStates.TerminalStates);
        }

        await app.StopAsync();

        HealthReportSnapshot? Health() =>
            app.ResourceNotifications.TryGetCurrentState("chain", out var now) ? now.Snapshot.HealthReports.FirstOrDefault() : null;
    }

    /// <summary>
    /// Reads the light client's network id. Returns null from the start of a reset until the light client is deployed again.
    /// </summary>
    private async Task<string?> NetworkOfClientAsync(Dictionary<string, string> chain)
    {
        JsonNode body = await PostAsync(chain, "eth_call", [new { to = chain["LightClient"], data = NetworkSelector }, "latest"]);
        return (string?)body["result"] is not "0x" and var id ? id : null;
    }

    private async Task<string> SecondBlockAsync(Dictionary<string, string> chain) =>
        $"{(await QueryAsync(chain, "eth_getBlockByNumber", "0x2", false))!["hash"]}";

    private async Task<long> TimeAsync(Dictionary<string, string> chain) =>
        Convert.ToInt64($"{(await QueryAsync(chain, "eth_getBlockByNumber", "latest", false))!["timestamp"]}", 16);

    private async Task<JsonNode?> QueryAsync(Dictionary<string, string> chain, string method, params object[] arguments)
    {
        JsonNode body = await PostAsync(chain, method, arguments);
        Assert.Null(body["error"]);
        return body["result"];
    }

    private async Task<JsonNode> PostAsync(Dictionary<string, string> chain, string method, object[] arguments)
    {
        using HttpResponseMessage response =
            await _http.PostAsJsonAsync(chain["Endpoint"], new { jsonrpc = "2.0", id = 1, method, @params = arguments });
        return (await response.Content.ReadFromJsonAsync<JsonNode>())!;
    }
}
