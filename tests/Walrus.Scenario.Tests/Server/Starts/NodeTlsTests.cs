using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Starts;

public sealed class NodeTlsTests : IDisposable
{
    private static readonly byte[] Content = [.. Enumerable.Range(0, 50_000).Select(static i => (byte)(i * 7))];

    private readonly TemporaryFolder _data = new();
    private readonly ServerPorts _ports = ServerPorts.Find();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task Existing_nodes_can_enable_TLS_replace_a_key_and_disable_TLS()
    {
        BlobId blob;
        await using (HostedServer server = await StartAsync())
        {
            using WalrusClient client = new(server.Gateway);
            blob = (await client.StoreAsync(new MemoryStream(Content), cancellationToken: Stop)).BlobId;
            await AssertServesAsync(server, blob, "http");
        }

        byte[] firstKey;
        await using (HostedServer server = await StartAsync("--node-tls"))
        {
            await AssertServesAsync(server, blob, "https");
            firstKey = KeyOf("node-0");
            CommandRun health = await HostedCommand.RunAsync("health", "--url", $"{server.Gateway.BaseAddress}");
            Assert.Matches($@"node-0 +Active .* https://127\.0\.0\.1:{_ports.NodeBase}", health.Out);
        }

        File.Delete(KeyFile("node-0"));
        await using (HostedServer server = await StartAsync("--node-tls"))
        {
            await AssertServesAsync(server, blob, "https");
            Assert.NotEqual(firstKey, KeyOf("node-0"));
        }

        await using (HostedServer server = await StartAsync("--node-tls", "false"))
            await AssertServesAsync(server, blob, "http");
    }

    [Fact]
    public async Task Omitting_node_tls_fails_startup_instead_of_removing_the_key()
    {
        await (await StartAsync("--node-tls")).StopAsync();

        string output = await HostedServer.RefusalAsync(ServerProcessHandle.Arguments(_ports, _data.Path));

        Assert.Contains("has a network key on the ledger, so clients reach it only over TLS. Start it with --node-tls true", output);
    }

    [Fact]
    public async Task The_error_for_a_damaged_key_file_names_the_file()
    {
        await (await StartAsync()).StopAsync();
        await File.WriteAllTextAsync(KeyFile("node-1"), "not a key", Stop);

        InvalidDataException damaged = await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync("--node-tls"));

        Assert.StartsWith($"'{KeyFile("node-1")}' is not a network key file", damaged.Message);
    }

    /// <summary>Reads the blob with a verifying client, which connects to the nodes directly over sockets.</summary>
    private async Task AssertServesAsync(HostedServer server, BlobId blob, string scheme)
    {
        LedgerClient ledger = new(server.Gateway);
        foreach (LedgerMember member in (await ledger.GetInfoAsync(Stop)).Members)
        {
            Assert.Equal(scheme, member.Url.Scheme);
            Assert.Equal(scheme == "https" ? KeyOf(member.Name) : [], member.NetworkKey.ToArray());
        }

        WalrusClientOptions options = new() { TrustedGenesis = BcsFormat.ToBytes(await ledger.GetGenesisAsync(Stop)) };
        using WalrusClient verifying = new(server.Gateway, options);
        await using Stream read = await verifying.OpenReadAsync(blob, Stop);
        using MemoryStream bytes = new();
        await read.CopyToAsync(bytes, Stop);
        Assert.Equal(Content, bytes.ToArray());
        Assert.Equal(Content, await server.Gateway.GetByteArrayAsync($"/v1/blobs/{blob}", Stop));
    }

    private Task<HostedServer> StartAsync(params string[] more) =>
        HostedServer.StartAsync(_ports, _data.Path, ["--nodes", "4", "--shards", "10", .. more]);

    private string KeyFile(string node) => Path.Combine(_data.Path, "keys", $"{node}.network.key");

    private byte[] KeyOf(string node) => NetworkKey.FromPem(File.ReadAllText(KeyFile(node))).PublicKey.ToArray();
}
