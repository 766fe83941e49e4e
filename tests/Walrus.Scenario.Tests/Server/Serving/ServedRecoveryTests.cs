using Walrus.Client.Json;
using Walrus.Hosting.Serving;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Serving;

/// <summary>Tests what a recovery of <c>walrus serve</c> does with its keys and settings.</summary>
[LinuxOnly]
public sealed class ServedRecoveryTests : IAsyncDisposable
{
    private readonly ServedSite _site = new(disks: 4);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_root_key_that_variables_have_replaced_never_returns()
    {
        string leaked = await ServeAsync();
        Assert.Equal("new secret", await ServeAsync(new() { ["Walrus:S3AccessKey"] = "root", ["Walrus:S3SecretKey"] = "new secret" }));
        Directory.Delete(_site.Folder.Root, recursive: true);

        CommandRun recovery = await RecoverAsync(SimulatedDisks.Option(_site.Disks.All));

        Assert.Contains("not restored: Walrus__S3AccessKey, Walrus__S3SecretKey.", recovery.Error, StringComparison.Ordinal);
        string spare = await ServeAsync();
        Assert.NotEqual(leaked, spare);
        Assert.Equal(spare, await ServeAsync());
        Assert.Equal(spare, await ServeAsync(forget: "s3-access-key"));
        await ServeAsync(new() { ["Walrus:S3AccessKey"] = "root", ["Walrus:S3SecretKey"] = "new secret" });
        Assert.DoesNotContain(await ServeAsync(), new[] { leaked, spare });
    }

    [Fact]
    public async Task The_settings_on_the_disks_win_over_those_of_an_older_data_folder()
    {
        (_site.Options["s3-access-key"], _site.Options["s3-secret-key"]) = ("root", "first secret");
        await ServeAsync();
        string older = await File.ReadAllTextAsync(_site.Folder.SettingsFile);
        _site.Options["s3-secret-key"] = "second secret";
        _site.AddDisks(1);
        await ServeAsync();
        await File.WriteAllTextAsync(_site.Folder.SettingsFile, older);

        await RecoverAsync(["--replace"]);

        ServeSettings restored = ServeSettings.Find(_site.Folder)!;
        Assert.Equal(("second secret", 5, "2.0"), (restored.Options["s3-secret-key"], restored.Disks.Length, restored.FoundedBy));
        string aside = Assert.Single(Directory.GetFiles(_site.Folder.KeysFolder, "serve.json.replaced_*"));
        Assert.Equal(older, await File.ReadAllTextAsync(aside));
    }

    /// <summary>Runs the server until the disks have its settings, and returns the secret of its root key.</summary>
    private async Task<string> ServeAsync(Dictionary<string, string>? variables = null, params string[] forget)
    {
        await _site.RestartAsync(selfSigned: null, variables, forget);
        await _site.Server.Gateway.WaitForAsync(
            "the disks have recovery copies and key shares",
            static status => status.Processes[0].Recovery is { State: RecoveryBody.Ready, KeyShares: >= 4 });
        await _site.Server.Services.Job("recovery_keys").SettleAsync(CancellationToken.None);
        await _site.StopAsync();
        return _site.Root.Variables["AWS_SECRET_ACCESS_KEY"];
    }

    private async Task<CommandRun> RecoverAsync(IEnumerable<string> options) =>
        (await RecoveryChecks.RunAsync(["restore", "--from-disks", "--data", _site.Folder.Root, .. options])).Succeeded();
}
