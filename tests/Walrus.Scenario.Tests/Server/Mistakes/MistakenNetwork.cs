using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Mistakes;

/// <summary>A small single-server network for testing operator mistakes with the ledger.</summary>
internal sealed class MistakenNetwork(string data, LedgerPlace place)
{
    private static readonly string[] Size = ["--nodes", "4", "--shards", "10"];

    private readonly ServerPorts _ports = ServerPorts.Find();

    /// <summary>Starts the server, stores blobs, and stops it.</summary>
    public async Task<List<BlobId>> StoreAsync(int count, int seed)
    {
        Random random = new(seed);
        List<BlobId> blobs = [];
        await using HostedServer server = await StartAsync();
        WalrusTestClient client = new(server.Gateway);
        for (int i = 0; i < count; i++)
        {
            byte[] blob = new byte[500];
            random.NextBytes(blob);
            blobs.Add((await client.StoreAsync(blob, epochs: 5)).BlobId);
        }

        await server.StopAsync();
        return blobs;
    }

    /// <summary>Asserts that the server refuses to start with the wrong ledger and reports that nothing was changed.</summary>
    public async Task AssertRefusedAsync(string why, params string[] options)
    {
        string output = await HostedServer.RefusalAsync(Arguments(options), place.Environment);
        Assert.Contains(why, output, StringComparison.Ordinal);
        Assert.EndsWith("Nothing was changed.", output, StringComparison.Ordinal);
    }

    public async Task AssertReadableAsync(IReadOnlyList<BlobId> blobs, params string[] options)
    {
        await using HostedServer server = await StartAsync(options);
        WalrusTestClient client = new(server.Gateway);
        foreach (BlobId blob in blobs)
            Assert.Equal(500, (await client.ReadAsync(blob)).Length);
        await server.StopAsync();
    }

    private Task<HostedServer> StartAsync(params string[] options) => HostedServer.StartAsync(Arguments(options), place.Environment);

    private string[] Arguments(string[] options) => [.. ServerProcessHandle.Arguments(_ports, data, Size), .. place.Options, .. options];
}
