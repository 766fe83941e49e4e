using System.Text.Json.Nodes;
using Npgsql;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Crashes;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that, after an upgrade, stored blobs are readable, pending uploads can be finished, and the network keeps working.
/// </summary>
public sealed class OldNetworkTests(PostgresServer postgres) : IAsyncDisposable
{
    private readonly AzuriteServer _azure = new();

    [Theory]
    [InlineData("v1", OldNetwork.Stopped)]
    [InlineData("v1", OldNetwork.Killed)]
    [InlineData("v1", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v2", OldNetwork.Stopped)]
    [InlineData("v2", OldNetwork.Killed)]
    [InlineData("v2", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v3", OldNetwork.Stopped)]
    [InlineData("v3", OldNetwork.Killed)]
    [InlineData("v3", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v4", OldNetwork.Stopped)]
    [InlineData("v4", OldNetwork.Killed)]
    [InlineData("v4", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v4", OldNetwork.Azure, Traits = [Needs.Trait, nameof(Tool.Azurite)])]
    [InlineData("v5", OldNetwork.Stopped)]
    [InlineData("v5", OldNetwork.Killed)]
    [InlineData("v5", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v5", OldNetwork.Azure, Traits = [Needs.Trait, nameof(Tool.Azurite)])]
    [InlineData("v6", OldNetwork.Stopped)]
    [InlineData("v6", OldNetwork.Killed)]
    [InlineData("v6", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v6", OldNetwork.Azure, Traits = [Needs.Trait, nameof(Tool.Azurite)])]
    [InlineData("v7", OldNetwork.Stopped)]
    [InlineData("v7", OldNetwork.Killed)]
    [InlineData("v7", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v7", OldNetwork.Azure, Traits = [Needs.Trait, nameof(Tool.Azurite)])]
    [InlineData("v8", OldNetwork.Stopped)]
    [InlineData("v8", OldNetwork.Killed)]
    [InlineData("v8", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v8", OldNetwork.Azure, Traits = [Needs.Trait, nameof(Tool.Azurite)])]
    [InlineData("v9", OldNetwork.Stopped)]
    [InlineData("v9", OldNetwork.Killed)]
    [InlineData("v9", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v9", OldNetwork.Azure, Traits = [Needs.Trait, nameof(Tool.Azurite)])]
    [InlineData("v10", OldNetwork.Stopped)]
    [InlineData("v10", OldNetwork.Killed)]
    [InlineData("v10", OldNetwork.Postgres, Traits = [Needs.Trait, nameof(Tool.Postgres)])]
    [InlineData("v10", OldNetwork.Azure, Traits = [Needs.Trait, nameof(Tool.Azurite)])]
    public async Task Blobs_of_an_earlier_version_are_readable_and_the_network_keeps_working(string version, string name)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, name);
        ServerPorts ports = ServerPorts.Find();
        (string[] options, Dictionary<string, string> environment) = await PrepareAsync(network, version);
        bool hasUpload = name == OldNetwork.Stopped && version != "v1";
        if (hasUpload)
            await KeepUploadWaitingAsync(network);
        await using (HostedServer server = await StartAsync())
        {
            await OldBlobs.AssertPaidReadsAsync(network, server.Gateway);
            if (hasUpload)
                await FinishUploadAsync(network, server);
            await OldBlobs.KeepAsync(network, server.Gateway, [.. "stored by a later version"u8]);
            await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 1);
            await server.StopAsync();
        }

        await using HostedServer again = await StartAsync();
        await OldBlobs.AssertPaidReadsAsync(network, again.Gateway);
        string ledger = File.Exists(Path.Combine(network.Data, "ledger", "lock")) ? network.Data : $"http://127.0.0.1:{ports.Gateway}";
        CommandRun verified = await HostedCommand.RunAsync("verify", "ledger", ledger);
        Assert.True(verified.ExitCode == 0, verified.Error);
        await again.StopAsync();

        Task<HostedServer> StartAsync() =>
            HostedServer.StartAsync(ServerProcessHandle.Arguments(ports, network.Data, ["--dev", "true", .. options]), environment);
    }

    /// <summary>Each case starts its own Azurite.</summary>
    [Theory]
    [Suite(Suite.Upgrades)]
    [InlineData("v1")]
    [InlineData("v2")]
    [InlineData("v3")]
    [Needs(Tool.Azurite)]
    public Task Blobs_of_the_oldest_versions_in_Azure_are_readable_and_the_network_keeps_working(string version) =>
        Blobs_of_an_earlier_version_are_readable_and_the_network_keeps_working(version, OldNetwork.Azure);

    public ValueTask DisposeAsync() => _azure.DisposeAsync();

    /// <summary>Refreshes the upload's timestamp, because idle uploads expire after a day.</summary>
    private static async Task KeepUploadWaitingAsync(OldNetwork network)
    {
        string record = Assert.Single(Directory.GetFiles(Path.Combine(network.Data, "spool", "uploads"), "*.json"));
        JsonObject fields = JsonNode.Parse(await File.ReadAllTextAsync(record))!.AsObject();
        fields["LastUsed"] = DateTimeOffset.UtcNow;
        await File.WriteAllTextAsync(record, fields.ToJsonString());
    }

    private static async Task FinishUploadAsync(OldNetwork network, HostedServer server)
    {
        Uri upload = new(await File.ReadAllTextAsync(network.UploadPlace), UriKind.Relative);
        byte[] bytes = await File.ReadAllBytesAsync(network.UploadBody);
        BlobId blob = await ResumedUploadTests.FinishAsync(server.Gateway, upload, bytes, bytes.Length / 2);
        Assert.Equal(bytes, await new WalrusTestClient(server.Gateway).ReadAsync(blob));
    }

    private async Task<(string[] Options, Dictionary<string, string> Environment)> PrepareAsync(OldNetwork network, string version)
    {
        if (network.Name == OldNetwork.Azure)
        {
            string account = await _azure.GetConnectionStringAsync();
            await CloudCopy.LoadAsync(network.Cloud, account);
            return (["--journal", "azure", "--slivers", "azure"], new() { ["ConnectionStrings__blobs"] = account });
        }

        if (network.Name != OldNetwork.Postgres)
            return ([], []);
        string database = await postgres.CreateDatabaseAsync($"old_network_{version}");
        await postgres.LoadAsync(database, network.Dump);
        string connection = new NpgsqlConnectionStringBuilder(database) { MaxPoolSize = 10 }.ConnectionString;
        return (["--genesis", network.GenesisFile, "--journal", "postgres"], new() { ["ConnectionStrings__walrusdb"] = connection });
    }
}
