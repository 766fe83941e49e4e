using System.Net;
using Walrus.Client.Json;
using Walrus.Network.Support.Node.Support;

namespace Walrus.Scenario.Tests.Server.Disks;

/// <summary>Tests what an operator is told about a failed disk.</summary>
[LinuxOnly]
public sealed class FailedDiskPagesTests : IAsyncDisposable
{
    private const string Advice = "mount a blank disk";

    private static readonly string[] Codes = ["disk_failed", "node_disk", "node_rebuilding", "RecoveryInProgress", "RecoverMetadata"];

    private readonly SimulatedServer _server = new();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Every_page_and_the_command_name_the_disk_and_the_remedy_but_only_the_owner_sees_the_folder()
    {
        int port = FreePorts.Take();
        SimulatedDisk[] disks = _server.AddDisks("a", "b", "c", "d");
        await _server.RestartAsync(disks, "--roles", "node,gateway,dashboard", "--dashboard-port", $"{port}");
        await CompactBlob.StoreAsync(_server.Gateway, 200_000);
        string folder = disks[1].Folder, forOwner = $"disk-2 at {folder} has failed";
        disks[1].Unplug();
        NetworkStatusBody status = await _server.Gateway.WaitForAsync("the failure shows", static status => status.Has("disk_failed"));
        NodeStatusBody node = status.Nodes.Single(node => status.Disk(folder).Nodes.Contains(node.Name));

        using HttpClient owner = new() { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        using HttpClient visitor = new() { BaseAddress = owner.BaseAddress, DefaultRequestHeaders = { { "Via", "1.1 proxy" } } };
        foreach (string page in (string[])["/", "/status", "/nodes", $"/nodes/{node.Id}", "/blobs"])
        {
            await AssertShowsAsync(owner, page, forOwner);
            Assert.DoesNotContain(folder, await AssertShowsAsync(visitor, page, "disk-2 has failed"), StringComparison.Ordinal);
        }

        Assert.DoesNotContain("repairing", await AssertShowsAsync(owner, $"/nodes/{node.Id}", "disk failed"), StringComparison.Ordinal);
        AssertIsPlain(await _server.Gateway.PrintStatusAsync(), forOwner);
        AssertIsPlain(string.Join('\n', status.WithoutReasons().ListProblems()), "disk-2 has failed");
    }

    [Theory]
    [InlineData("Create /mnt/b on it.", "Create its folder on it.")]
    [InlineData("/mnt/b is the same disk as /mnt/c.", null)]
    public void Advice_for_other_users_names_no_path(string advice, string? shown)
    {
        DiskBody disk = new("disk-2", DiskBody.Failed, [], 0UL, 0UL, 0UL, 0UL, 0, "/mnt/b", Advice: advice);
        Assert.Equal(disk with { Folder = null, Advice = shown }, disk.WithoutPaths());
    }

    private static async Task<string> AssertShowsAsync(HttpClient browser, string page, string text)
    {
        string html = "";
        await Until(
            $"{page} says {text}",
            async () => (html = WebUtility.HtmlDecode(await browser.GetTextAsync(page))).Contains(text, StringComparison.Ordinal)
                && html.Contains(Advice, StringComparison.Ordinal),
            () => html);
        AssertIsPlain(html, text);
        return html;
    }

    private static void AssertIsPlain(string output, string text)
    {
        Assert.All([text, Advice], expected => Assert.Contains(expected, output, StringComparison.Ordinal));
        Assert.All(Codes, code => Assert.DoesNotContain(code, output, StringComparison.Ordinal));
    }
}
