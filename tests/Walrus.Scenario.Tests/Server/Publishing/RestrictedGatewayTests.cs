using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Publishing;

/// <summary>Tests publishing and deleting through a gateway with size limits or a blocklist.</summary>
public sealed class RestrictedGatewayTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Data => Path.Combine(_folder.Path, "data");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Packs_are_sized_to_fit_the_body_limit_of_the_gateway()
    {
        await using HostedServer server = await StartAsync("--max-body-size", "2MiB");
        using WalrusClient walrus = new(server.Gateway);
        byte[] content = RandomNumberGenerator.GetBytes(3 << 20);
        PublishedCollection published = await walrus.Collections.PublishAsync([CollectionFile.FromBytes("a", content)]);
        Assert.Equal(content, await server.Gateway.GetByteArrayAsync(new Uri($"/v1/collections/{published.Id}/a", UriKind.Relative)));
    }

    [Theory, InlineData("--max-blob-size"), InlineData("--max-body-size")]
    public async Task A_size_limit_that_cannot_be_met_is_reported_before_anything_is_stored(string option)
    {
        await using HostedServer server = await StartAsync(option, "100KiB");
        using WalrusAccount account = LoadAccount();
        using WalrusClient walrus = new(server.Gateway, new() { Account = account });
        var refusal = await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.PublishAsync([Draw("a", 10), Draw("b", 1 << 20)]));
        Assert.Contains($"{option} is 102400", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await walrus.Account.ListBlobsAsync().ToListAsync());
        Assert.Equal(1, (await walrus.Collections.PublishAsync([Draw("a", 10)])).FileCount);
    }

    [Fact]
    public async Task Deleting_a_collection_keeps_packs_shared_with_a_blocked_collection()
    {
        string blocklist = Path.Combine(_folder.Path, "blocklist");
        await File.WriteAllTextAsync(blocklist, "");
        await using HostedServer server = await StartAsync("--blocklist", blocklist);
        using WalrusAccount account = LoadAccount();
        List<string> warnings = [];
        using WalrusClient walrus = new(server.Gateway, new() { Account = account, OnWarning = warnings.Add });
        CollectionFile file = Draw("a", 10);
        BlobId blocked = (await walrus.Collections.PublishAsync([file])).Id;
        BlobId other = (await walrus.Collections.PublishAsync([file with { Path = "b" }])).Id;
        await File.WriteAllTextAsync(blocklist, $"{blocked}");
        await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.OpenAsync(blocked));

        Assert.Equal(1, await walrus.Collections.DeleteAsync(other));
        Assert.Equal(2, await walrus.Collections.DeleteAsync(blocked));
        Assert.EndsWith($"b. Packs are shared with {blocked}.", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Empty(await walrus.Account.ListBlobsAsync().ToListAsync());
    }

    private static CollectionFile Draw(string path, int length) => CollectionFile.FromBytes(path, RandomNumberGenerator.GetBytes(length));

    private WalrusAccount LoadAccount() => WalrusAccount.FromFile(Path.Combine(Data, "keys", "treasury.account.key"));

    private Task<HostedServer> StartAsync(params string[] options) =>
        HostedServer.StartAsync(ServerPorts.Find(), Data, ["--dev", "false", "--nodes", "4", "--shards", "22", .. options]);
}
