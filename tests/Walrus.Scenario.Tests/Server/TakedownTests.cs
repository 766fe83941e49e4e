using System.Diagnostics;
using System.Net;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests the manual's takedown procedure on a server behind a proxy.</summary>
[Needs(Tool.Shell)]
public sealed class TakedownTests
{
    private const HttpStatusCode Blocked = HttpStatusCode.UnavailableForLegalReasons;

    [Fact]
    public Task A_takedown_blocks_the_site_and_its_packs() => TakeDownAsync(epochs: 0, afterUnblocking: HttpStatusCode.OK);

    [Fact, Suite(Suite.Publishing)]
    public Task The_kept_blobs_of_a_blocked_site_are_not_renewed() => TakeDownAsync(epochs: 55, afterUnblocking: HttpStatusCode.NotFound);

    private static async Task TakeDownAsync(int epochs, HttpStatusCode afterUnblocking)
    {
        using TemporaryFolder data = new(), work = new();
        string list = Path.Combine(work.Path, "blocked.txt");
        await File.WriteAllTextAsync(list, "# No line break follows.");
        await using HostedServer server = await HostedServer.StartAsync(
            ServerPorts.Find(), data.Path, "--nodes", "1", "--shards", "7", "--blocklist", list,
            "--gateway-url", "https://g.example/files", "--dev", "true");
        using var account = WalrusAccount.FromFile(Path.Combine(data.Path, "keys", "development.account.key"));
        using WalrusClient walrus = new(server.Gateway, new() { Account = account });
        BlobId old = await PublishAsync(1), current = await PublishAsync(2), innocent = await PublishAsync(3);
        BlobId[] blobs = [.. (await walrus.Collections.OpenAsync(old)).Blobs, .. (await walrus.Collections.OpenAsync(current)).Blobs];
        ObjectId site = (await walrus.Sites.CreateAsync(old)).Id;
        await walrus.Sites.MoveAsync(site, current);
        Assert.Equal($"https://g.example/files/v1/sites/{site}/", $"{await walrus.Sites.GetUrlAsync(site)}");

        await FollowManualAsync(work.Path, server.Gateway.BaseAddress!, site);
        await AssertBlobsAsync(Blocked);
        await walrus.Sites.MoveAsync(site, innocent);
        Assert.Equal(Blocked, await GetAsync($"/v1/sites/{site}/a"));

        for (int passed = 0; passed < epochs; passed += 5)
            await DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 5);
        Assert.Equal(HttpStatusCode.OK, await GetAsync($"/v1/collections/{innocent}/a"));
        await File.WriteAllTextAsync(list, "");
        await AssertBlobsAsync(afterUnblocking);

        async Task<BlobId> PublishAsync(byte content) => (await walrus.Collections.PublishAsync(
            [CollectionFile.FromBytes("a", [content])], new() { KeepFor = TimeSpan.FromDays(3000) })).Id;

        async Task AssertBlobsAsync(HttpStatusCode expected)
        {
            foreach (BlobId blob in blobs)
                Assert.Equal(expected, await GetAsync($"/v1/blobs/{blob}"));
        }

        async Task<HttpStatusCode> GetAsync(string path)
        {
            using HttpResponseMessage response = await server.Gateway.GetAsync(path);
            return response.StatusCode;
        }
    }

    private static async Task FollowManualAsync(string folder, Uri gateway, ObjectId site)
    {
        IEnumerable<string> blocks = Repository.Read("docs/run/takedowns.md").Split("```sh").Skip(1);
        string script = string.Concat(blocks.Select(static block => block.Split("```")[0]));
        ProcessStartInfo start = new("bash", ["-euo", "pipefail", "-c", script])
        {
            WorkingDirectory = folder,
            Environment = { ["gateway"] = gateway.AbsoluteUri.TrimEnd('/'), ["site"] = $"{site}" },
        };
        await ServerProcess.RunAsync(start);
    }
}
