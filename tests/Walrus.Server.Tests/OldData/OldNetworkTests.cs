using System.Net;
using System.Text.Json.Nodes;
using Npgsql;
using Walrus.Client.Founding;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Server.Tests.Crashes;
using Walrus.Servers;
using Walrus.Testing;

namespace Walrus.Server.Tests;

/// <summary>The promise to users: what an earlier version stored is there, and the network goes on.</summary>
public sealed class OldNetworkTests(PostgresServer postgres) : IAsyncDisposable
{
    private const ulong PaidAtMost = 1_000_000;

    private readonly AzuriteServer _azure = new();

    [Theory]
    [InlineData("v1", OldNetwork.Stopped)]
    [InlineData("v1", OldNetwork.Killed)]
    [InlineData("v1", OldNetwork.Postgres)]
    [InlineData("v1", OldNetwork.Azure)]
    [InlineData("v2", OldNetwork.Stopped)]
    [InlineData("v2", OldNetwork.Killed)]
    [InlineData("v2", OldNetwork.Postgres)]
    [InlineData("v2", OldNetwork.Azure)]
    [InlineData("v3", OldNetwork.Stopped)]
    [InlineData("v3", OldNetwork.Killed)]
    [InlineData("v3", OldNetwork.Postgres)]
    [InlineData("v3", OldNetwork.Azure)]
    public async Task Every_blob_of_an_earlier_version_reads_back_and_the_network_goes_on(string version, string name)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, name);
        ServerPorts ports = ServerPorts.Find() with { NodeBase = network.NodePort };
        (string[] options, Dictionary<string, string> environment) = await PrepareAsync(network, version);
        byte[] fresh = [.. "stored by a later version"u8];
        await using (HostedServer server = await StartAsync())
        {
            await AssertBlobsAsync(network, server);
            BlobId stored = (await new WalrusTestClient(server.Gateway).StoreAsync(fresh, epochs: 10)).BlobId;
            await File.WriteAllBytesAsync(Path.Combine(network.Stored, stored.ToString()), fresh);
            await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 1);
            await server.StopAsync();
        }

        await using HostedServer again = await StartAsync();
        await AssertBlobsAsync(network, again);
        string ledger = File.Exists(Path.Combine(network.Data, "ledger", "lock")) ? network.Data : $"http://127.0.0.1:{ports.Gateway}";
        CommandRun verified = await CommandRun.OfAsync("verify", "ledger", ledger);
        Assert.True(verified.ExitCode == 0, verified.Error);
        await again.StopAsync();

        Task<HostedServer> StartAsync() =>
            HostedServer.StartAsync(ServerProcessHandle.Arguments(ports, network.Data, options), environment);
    }

    [Theory]
    [InlineData("v2")]
    [InlineData("v3")]
    public async Task An_upload_that_an_earlier_version_began_is_finished(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Stopped);
        // Uploads wait a day for their client.
        string record = Assert.Single(Directory.GetFiles(Path.Combine(network.Data, "spool", "uploads"), "*.json"));
        JsonObject fields = JsonNode.Parse(await File.ReadAllTextAsync(record))!.AsObject();
        fields["LastUsed"] = DateTimeOffset.UtcNow;
        await File.WriteAllTextAsync(record, fields.ToJsonString());

        ServerPorts ports = ServerPorts.Find() with { NodeBase = network.NodePort };
        await using HostedServer server = await HostedServer.StartAsync(ports, network.Data);
        Uri upload = new(await File.ReadAllTextAsync(network.UploadPlace), UriKind.Relative);
        byte[] bytes = await File.ReadAllBytesAsync(network.UploadBody);
        BlobId blob = await ResumedUploadTests.FinishAsync(server.Gateway, upload, bytes, bytes.Length / 2);
        Assert.Equal(bytes, await new WalrusTestClient(server.Gateway).ReadAsync(blob));
    }

    public ValueTask DisposeAsync() => _azure.DisposeAsync();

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

    /// <summary>Reading may cost something in these networks; the development account of the old key file pays.</summary>
    private static async Task AssertBlobsAsync(OldNetwork network, HostedServer server)
    {
        using Ed25519Account reader = network.OpenKeys().Account(NetworkFounder.DevelopmentAccount);
        ReadPayer payer = new(server.Gateway, reader, new ReadPaymentOptions { Limit = PaidAtMost });
        string[] stored = Directory.GetFiles(network.Stored);
        Assert.NotEmpty(stored);
        foreach (string file in stored)
        {
            using MemoryStream bytes = new();
            await payer.ReadAsync(BlobId.Parse(Path.GetFileName(file)), bytes);
            Assert.Equal(await File.ReadAllBytesAsync(file), bytes.ToArray());
        }

        foreach (string file in Directory.GetFiles(network.Ended))
        {
            using HttpResponseMessage gone =
                await server.Gateway.GetAsync(new Uri($"/v1/blobs/{Path.GetFileName(file)}", UriKind.Relative));
            Assert.Equal(HttpStatusCode.NotFound, gone.StatusCode);
        }
    }
}
