using System.Text.Json;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

[Suite(Suite.Upgrades)]
[LinuxOnly]
public sealed class OldClientCampaign
{
    [Theory]
    [InlineData(ReleasedServer.Release12, "compact")]
    [InlineData(ReleasedServer.Release14, "balanced")]
    public async Task The_previous_release_stores_reads_and_verifies_its_blobs_beside_a_new_encoding(string release, string encoding)
    {
        string program = await ReleasedServer.BuildCommandAsync(release);
        using TemporaryFolder data = new();
        using TemporaryFolder files = new();
        await using HostedServer server = await HostedServer.StartAsync(ServerPorts.Find(), data.Path, "--nodes", "4", "--shards", "10");
        string url = $"{server.Gateway.BaseAddress}";
        string wallet = Path.Combine(data.Path, "keys", "development.account.key");
        await File.WriteAllTextAsync(files.Of("file"), "content");
        await HostedCommand.OutputAsync(
            "store", files.Of("file"), "--encoding", encoding, "--epochs", "5", "--wallet", wallet, "--url", url);

        string stored = await RunOldAsync("store", files.Of("file"), "--epochs", "5", "--wallet", wallet, "--json", "--url", url);
        JsonElement created = JsonElement.Parse(stored)[0].GetProperty("blobStoreResult").GetProperty("newlyCreated");
        string blob = created.GetProperty("blobObject").GetProperty("blobId").GetString()!;
        await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 1);

        await RunOldAsync("read", "--out", files.Of("read"), "--url", url, "--", blob);
        Assert.Equal("content", await File.ReadAllTextAsync(files.Of("read")));
        Assert.Equal(2, JsonElement.Parse(await RunOldAsync("list-blobs", "--wallet", wallet, "--json", "--url", url)).GetArrayLength());
        string proof = await DownloadAsync($"proofs/blobs/{blob}", "proof");
        await RunOldAsync("verify", "proof", proof, "--genesis", await DownloadAsync("genesis", "genesis"), $"--blob-id={blob}");

        async Task<string> DownloadAsync(string route, string name)
        {
            byte[] bytes = await server.Gateway.GetByteArrayAsync(new Uri($"/v1/ledger/{route}", UriKind.Relative));
            await File.WriteAllBytesAsync(files.Of(name), bytes);
            return files.Of(name);
        }

        Task<string> RunOldAsync(params string[] arguments) => ServerProcess.RunAsync("dotnet", [program, .. arguments]);
    }
}
