using System.Net;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Hosting.Serving;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using static Walrus.Scenario.Tests.Server.OldData.OldServer;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Tests that a server which an earlier <c>walrus serve</c> founded still starts, and that its data folder can be rebuilt from the recovery
/// copies and key shares that the earlier release left on its disks.
/// </summary>
[LinuxOnly]
public sealed class OldServeTests
{
    private const string KeyFile = "key.json", SiteFile = "site.json", Page = "<h1>A compact site</h1>";
    private const string Large = "/photos/large", Late = "/photos/late", Deleted = "/photos/deleted", Private = "/invoices/first";

    private const string ReadsPhotos = """
        {"Statement": {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::photos/*"}}
        """;

    private static readonly string[] Kept = [Large, "/photos/small", Late, Private];
    private static readonly DateTimeOffset KeyEnd = new(2116, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task A_served_server_starts_with_the_disks_and_options_that_it_remembers(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Served);
        SimulatedDisks disks = PlugInDisks(network);
        await RelocateAsync(network, disks);

        await using HostedServer server = await ServeAsync(network, disks);

        await AssertServesAsync(network, server.Gateway);
        await WaitForRecoveryAsync(server.Gateway);
        await new S3Probe(network.Data).CallAsync("PUT /photos/new", ContentOf(Large));
        await server.StopAsync();
    }

    [Theory]
    [InlineData("v8", false)]
    [InlineData("v8", true)]
    [InlineData("v9", false)]
    [InlineData("v9", true)]
    [InlineData("v10", false)]
    [InlineData("v10", true)]
    public async Task A_served_server_is_rebuilt_from_its_disks(string version, bool losesDisk)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Served);
        string rootKey = new S3Probe(network.Data).Variables["AWS_SECRET_ACCESS_KEY"];
        Directory.Delete(network.Data, recursive: true);
        SimulatedDisks disks = PlugInDisks(network);
        if (losesDisk)
            Erase(disks.All.First());

        await RestoreAsync(network, disks);
        await using HostedServer server = await ServeAsync(network, disks);

        Assert.Equal(rootKey, new S3Probe(network.Data).Variables["AWS_SECRET_ACCESS_KEY"]);
        await AssertServesAsync(network, server.Gateway);
        await server.StopAsync();
    }

    /// <summary>The start finds the journals of the old copies writable, but dies before it has written any mark.</summary>
    [Theory]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task A_served_server_is_rebuilt_from_its_old_copies_after_a_first_start_that_was_killed(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Served);
        SimulatedDisks disks = PlugInDisks(network);
        await RelocateAsync(network, disks);
        RecoveryHardware hardware = new(disks);
        hardware.FailWrites(static path => path.Contains("mark-", StringComparison.Ordinal));
        await using (await HostedServer.ServeAsync(new ServeRequest(Disks: [], Options(network, ServerPorts.Find())), hardware))
            await Until("every copy was about to get its mark", () => hardware.Faults >= DiskCount);
        Directory.Delete(network.Data, recursive: true);

        await RestoreAsync(network, disks);
        await using HostedServer server = await ServeAsync(network, disks);

        await AssertServesAsync(network, server.Gateway);
        await server.StopAsync();
    }

    internal static Task RecordAsync(ReleasedPrograms release, string output) => OldServer.RecordAsync(
        OldNetwork.Served, output, async network =>
        {
            await using ServerProcessHandle server = await StartReleaseAsync(release, network);
            await PublishAsync(release, network, server.Gateway);
            await FillAsync(network);
            await WaitForRecoveryAsync(server.Gateway);
            Assert.Equal(0, await server.TerminateAsync());
        });

    private static async Task PublishAsync(ReleasedPrograms release, OldNetwork network, HttpClient gateway)
    {
        using TemporaryFolder files = new();
        string site = Directory.CreateDirectory(files.Of("site")).FullName;
        await File.WriteAllTextAsync(Path.Combine(site, "index.html"), Page);
        string printed = await release.RunAsync(
            "publish", site, "--site", "demo", "--encoding", "compact", "--epochs", $"{OldBlobs.Epochs}", "--state", files.Of("state"),
            "--url", $"{gateway.BaseAddress}", "--wallet", Path.Combine(network.Keys, "gateway.account.key"), "--json");
        Assert.Equal("compact", JsonElement.Parse(printed).GetProperty("encoding").GetString());
        await File.WriteAllTextAsync(Path.Combine(network.Root, SiteFile), printed);
    }

    /// <summary>Changes the names before and after their snapshot, so that a recovery needs both the snapshot and the copies.</summary>
    private static async Task FillAsync(OldNetwork network)
    {
        S3Probe root = new(network.Data);
        await root.CallAsync("PUT /photos");
        await root.CallAsync("PUT /invoices");
        foreach (string path in Kept.Except([Late]).Append(Deleted))
            await root.CallAsync($"PUT {path}", ContentOf(path));
        await root.CallAsync("POST /_walrus/snapshot");

        await root.CallAsync($"PUT {Late}", ContentOf(Late));
        await root.DeleteAsync(Deleted);
        using S3Users users = new(network.Data);
        S3KeyBody key = await users.Management.CreateKeyAsync(new("gallery", Policy: ReadsPhotos, Expires: KeyEnd), CancellationToken.None);
        await File.WriteAllTextAsync(Path.Combine(network.Root, KeyFile), JsonSerializer.Serialize(key, S3Json.Default.S3KeyBody));
    }

    private static async Task AssertServesAsync(OldNetwork network, HttpClient gateway)
    {
        using S3Users users = new(network.Data);
        await users.VerifyAsync();
        S3Probe root = new(network.Data);
        foreach (string path in Kept)
            Assert.Equal(ContentOf(path), await root.CallAsync($"GET {path}"));
        await root.CallAsync($"GET {Deleted}", expected: HttpStatusCode.NotFound);

        S3KeyBody key = Assert.Single(await users.Management.ListKeysAsync(CancellationToken.None), static key => !key.IsRoot);
        Assert.Equal(("gallery", KeyEnd), (key.Name, key.Expires));
        S3Probe gallery = await network.SignInAsync(KeyFile);
        Assert.Equal(ContentOf(Large), await gallery.CallAsync($"GET {Large}"));
        await gallery.AssertDeniedAsync($"GET {Private}");
        await gallery.AssertDeniedAsync($"PUT {Large}", "overwritten");

        JsonElement site = JsonElement.Parse(await File.ReadAllTextAsync(Path.Combine(network.Root, SiteFile)));
        Assert.Equal(Page, await gateway.GetStringAsync($"/v1/sites/{site.GetProperty("siteId")}/index.html"));
    }

    private static string ContentOf(string path) => string.Concat(Enumerable.Repeat(path, path is Large ? 6000 : 10));
}
