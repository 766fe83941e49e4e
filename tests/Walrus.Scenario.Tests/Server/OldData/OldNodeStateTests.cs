using System.Text.Json;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Providers;
using Orleans.Storage;
using Walrus.Grains.Nodes;
using Walrus.Hosting.Files;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Contracts;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that the nodes' state of every release loads with its values. That state names .NET types, and a node whose state cannot be read
/// starts with an empty one, so no other test would notice a type that was moved or renamed.
/// </summary>
public sealed class OldNodeStateTests
{
    private const string Node = "node-0";

    public static TheoryData<string> Versions { get; } = [.. Enumerable.Range(1, 10).Select(static number => $"v{number}")];

    [Theory, MemberData(nameof(Versions))]
    public async Task A_nodes_state_loads_with_its_values(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Stopped);
        JsonElement stored = await ReadRowAsync(Path.Combine(network.Data, DataFolder.GrainStateName));

        // Without the role node, nothing changes the state.
        await using HostedServer server = await HostedServer.StartAsync(ServerPorts.Find(), network.Data, "--roles", "gateway");
        GrainId grain = server.Services.GetRequiredService<IGrainFactory>().GetGrain<INodeGrain>(Node).GetGrainId();
        GrainState<NodeMemory> loaded = new(new NodeMemory());
        await server.Services.GetRequiredKeyedService<IGrainStorage>(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME)
            .ReadStateAsync("node", grain, loaded);

        NodeMemory memory = loaded.State!;
        Assert.Equal(stored.GetProperty("StoreId").GetGuid(), memory.StoreId);
        Assert.Equal(stored.GetProperty("Status").GetString(), memory.Status);
        Assert.Equal(stored.GetProperty("Entered").GetProperty("Value").GetUInt32(), memory.Entered.Value);
        Assert.Equal(FindBytes("Repair"), memory.Repair);
        Assert.Equal(FindBytes("Cursors"), memory.Cursors);

        byte[]? FindBytes(string name) =>
            stored.TryGetProperty(name, out JsonElement bytes) ? bytes.GetProperty("$value").GetBytesFromBase64() : null;
    }

    private static async Task<JsonElement> ReadRowAsync(string file)
    {
        await using SqliteConnection database = new(new SqliteConnectionStringBuilder { DataSource = file, Pooling = false }.ToString());
        await database.OpenAsync();
        await using SqliteCommand query =
            new($"SELECT payload FROM grain_state WHERE grain_type = 'node' AND key_text = '{Node}'", database);
        return JsonElement.Parse((byte[])(await query.ExecuteScalarAsync())!);
    }
}
