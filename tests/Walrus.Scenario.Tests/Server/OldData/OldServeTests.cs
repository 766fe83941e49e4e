using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Walrus.Client.Files;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Hosting.Serving;
using Walrus.Server.Tests.Disks;
using Walrus.Server.Tests.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Server.Tests;

/// <summary>
/// Tests that a server which an earlier <c>walrus serve</c> founded still starts, and that its data folder can be rebuilt from the recovery
/// copies and key shares that the earlier release left on its disks.
/// </summary>
[LinuxOnly]
public sealed class OldServeTests
{
    private const int Disks = 4;
    private const string KeyFile = "key.json", SiteFile = "site.json", Page = "<h1>A compact site</h1>";
    private const string Large = "/photos/large", Late = "/photos/late", Deleted = "/photos/deleted", Private = "/invoices/first";

    private const string ReadsPhotos = """
        {"Statement": {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::photos/*"}}
        """;

    private static readonly string[] Kept = [Large, "/photos/small", Late, Private];
    private static readonly DateTimeOffset KeyEnd = new(2116, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("v8")]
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
    public async Task A_served_server_is_rebuilt_from_its_disks(string version, bool losesDisk)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Served);
        string rootKey = new S3Probe(network.Data).Variables["AWS_SECRET_ACCESS_KEY"];
        Directory.Delete(network.Data, recursive: true);
        SimulatedDisks disks = PlugInDisks(network);
        if (losesDisk)
            Array.ForEach(Directory.GetDirectories(disks.All.First().Folder), static folder => Directory.Delete(folder, recursive: true));

        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", network.Data, .. SimulatedDisks.Option(disks.All)]))
            .Succeeded();
        await using HostedServer server = await ServeAsync(network, disks);

        Assert.Equal(rootKey, new S3Probe(network.Data).Variables["AWS_SECRET_ACCESS_KEY"]);
        await AssertServesAsync(network, server.Gateway);
        await server.StopAsync();
    }

    /// <summary>The start finds the journals of the old copies writable, but dies before it has written any mark.</summary>
    [Theory]
    [InlineData("v8")]
    public async Task A_served_server_is_rebuilt_from_its_old_copies_after_a_first_start_that_was_killed(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Served);
        SimulatedDisks disks = PlugInDisks(network);
        await RelocateAsync(network, disks);
        RecoveryHardware hardware = new(disks);
        hardware.FailWrites(static path => path.Contains("mark-", StringComparison.Ordinal));
        await using (await HostedServer.ServeAsync(new ServeRequest(Disks: [], Options(network, ServerPorts.Find())), hardware))
            await Until("every copy was about to get its mark", () => hardware.Faults >= Disks);
        Directory.Delete(network.Data, recursive: true);

        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", network.Data, .. SimulatedDisks.Option(disks.All)]))
            .Succeeded();
        await using HostedServer server = await ServeAsync(network, disks);

        await AssertServesAsync(network, server.Gateway);
        await server.StopAsync();
    }

    /// <summary>Mounts a file system for each disk, which needs root. Only separate devices get recovery copies.</summary>
    internal static async Task RecordAsync(ReleasedPrograms release, string output)
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Served);
        OldDisks.Create(network, Disks);
        string[] folders = [.. OldDisks.ListFolders(network, Disks)];
        foreach (string folder in folders)
            await ServerProcess.RunAsync("mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", folder);
        try
        {
            ServerPorts ports = ServerPorts.Find();
            IEnumerable<string> options = Options(network, ports).SelectMany(static option => new[] { $"--{option.Key}", option.Value });
            await using ServerProcessHandle server =
                await release.StartAsync(["serve", .. folders, .. options, "--shards", "10", "--epoch", OldNetwork.Epoch], ports.Gateway);
            await PublishAsync(release, network, server.Gateway);
            await FillAsync(network);
            await WaitForRecoveryAsync(server.Gateway);
            Assert.Equal(0, await server.TerminateAsync());
            await network.PackAsync(output);
        }
        finally
        {
            await ServerProcess.RunAsync("umount", folders);
        }
    }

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

    private static Task<NetworkStatusBody> WaitForRecoveryAsync(HttpClient gateway) => gateway.WaitForAsync(
        "every disk has a recovery copy and a key share",
        static status => status.Processes[0].Recovery is { State: RecoveryBody.Ready, Copies: Disks, KeyShares: Disks });

    /// <summary>Moves the recorded disks' files to simulated disks, which the server sees as separate devices.</summary>
    private static SimulatedDisks PlugInDisks(OldNetwork network)
    {
        SimulatedDisks disks = new(network.Root);
        foreach (string folder in OldDisks.ListFolders(network, Disks))
        {
            DirectoryInfo recorded = new(folder);
            recorded.MoveTo($"{folder}-recorded");
            SimulatedDisk disk = disks.Add(Path.GetFileName(folder));
            foreach (FileSystemInfo entry in recorded.GetFileSystemInfos())
                Directory.Move(entry.FullName, Path.Combine(disk.Contents, entry.Name));
        }

        return disks;
    }

    /// <summary>Updates the paths that the server remembers, and leaves the rest of its files as the release wrote them.</summary>
    private static async Task RelocateAsync(OldNetwork network, SimulatedDisks disks)
    {
        await OldDisks.RelocateAsync(network, Disks);
        string file = new ServedFolder(network.Data).SettingsFile;
        JsonNode settings = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        settings["disks"] = new JsonArray([.. disks.All.Select(static disk => JsonValue.Create(disk.Folder))]);
        await File.WriteAllTextAsync(file, settings.ToJsonString());
    }

    private static Task<HostedServer> ServeAsync(OldNetwork network, SimulatedDisks disks) =>
        HostedServer.ServeAsync(new ServeRequest(Disks: [], Options(network, ServerPorts.Find())), disks);

    private static Dictionary<string, string> Options(OldNetwork network, ServerPorts ports) => new()
    {
        ["data"] = network.Data,
        ["bind"] = "127.0.0.1",
        ["gateway-port"] = $"{ports.Gateway}",
        ["node-base-port"] = $"{ports.NodeBase}",
        ["s3-port"] = $"{FreePorts.Take()}",
        ["dashboard-port"] = $"{FreePorts.Take()}",
    };

    private static string ContentOf(string path) => string.Concat(Enumerable.Repeat(path, path is Large ? 6000 : 10));
}
