using Walrus.Client.Files;
using Walrus.Client.Json;
using Walrus.Hosting.Serving;
using Walrus.Server.Tests.Disks;

namespace Walrus.Server.Tests.Recovery;

/// <summary>Tests that a recovery of <c>walrus serve</c> does not bring back a root key that the operator has replaced.</summary>
[LinuxOnly]
public sealed class ServedRecoveryTests : IDisposable
{
    private readonly TemporaryFolder _root = new();
    private readonly SimulatedDisks _disks;
    private readonly Dictionary<string, string> _options;

    public ServedRecoveryTests()
    {
        _disks = new SimulatedDisks(_root.Path);
        for (int number = 1; number <= 4; number++)
            _disks.Add($"disk-{number}");
        ServerPorts ports = ServerPorts.Find();
        _options = new()
        {
            ["data"] = Data,
            ["bind"] = "127.0.0.1",
            ["shards"] = "10",
            ["gateway-port"] = $"{ports.Gateway}",
            ["node-base-port"] = $"{ports.NodeBase}",
            ["s3-port"] = $"{FreePorts.Take()}",
            ["dashboard-port"] = $"{FreePorts.Take()}",
        };
    }

    private string Data => _root.Of("data");

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_root_key_that_variables_have_replaced_stays_refused_until_the_operator_allows_it()
    {
        string leaked = await ServeAsync();
        Assert.Equal("new secret", await ServeAsync(new() { ["Walrus:S3AccessKey"] = "root", ["Walrus:S3SecretKey"] = "new secret" }));
        Directory.Delete(Data, recursive: true);

        CommandRun recovery = await RecoverAsync(SimulatedDisks.Option(_disks.All));

        Assert.Contains("not restored: Walrus__S3AccessKey, Walrus__S3SecretKey.", recovery.Error, StringComparison.Ordinal);
        string spare = await ServeAsync();
        Assert.NotEqual(leaked, spare);
        Assert.Equal(spare, await ServeAsync());
        Assert.Equal(leaked, await ServeAsync(forget: ["s3-access-key"]));
    }

    [Fact]
    public async Task The_settings_on_the_disks_win_over_those_of_an_older_data_folder()
    {
        string settings = new ServedFolder(Data).SettingsFile;
        (_options["s3-access-key"], _options["s3-secret-key"]) = ("root", "first secret");
        await ServeAsync();
        string older = await File.ReadAllTextAsync(settings);
        _options["s3-secret-key"] = "second secret";
        _disks.Add("disk-5");
        await ServeAsync();
        await File.WriteAllTextAsync(settings, older);

        await RecoverAsync(["--replace"]);

        ServeSettings restored = ServeSettings.Find(new ServedFolder(Data))!;
        Assert.Equal(("second secret", 5), (restored.Options["s3-secret-key"], restored.Disks.Length));
        string aside = Assert.Single(Directory.GetFiles(Path.GetDirectoryName(settings)!, "serve.json.replaced_*"));
        Assert.Equal(older, await File.ReadAllTextAsync(aside));
    }

    /// <summary>Runs the server until the disks have its settings, and returns the secret of its root key.</summary>
    private async Task<string> ServeAsync(Dictionary<string, string>? variables = null, string[]? forget = null)
    {
        ServeRequest request = new([.. _disks.All.Select(static disk => disk.Folder)], _options) { Forget = forget ?? [] };
        await using HostedServer server = await HostedServer.ServeAsync(request, _disks, variables);
        await server.Gateway.WaitForAsync(
            "the disks have recovery copies and key shares",
            static status => status.Processes[0].Recovery is { State: RecoveryBody.Ready, KeyShares: >= 4 });
        await server.Services.Job("recovery_keys").SettleAsync(CancellationToken.None);
        return new S3Probe(Data).Variables["AWS_SECRET_ACCESS_KEY"];
    }

    private async Task<CommandRun> RecoverAsync(IEnumerable<string> options) =>
        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", Data, .. options])).Succeeded();
}
