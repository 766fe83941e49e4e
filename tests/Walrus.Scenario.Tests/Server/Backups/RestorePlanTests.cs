using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using Walrus.Client.S3;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>Tests that a restore says what it will cost, and that it can be undone.</summary>
public sealed class RestorePlanTests : IAsyncDisposable
{
    private const string LockAdvice = "walrus s3 restore --locked";

    private readonly BackupNetwork _network = new();
    private readonly Dictionary<string, byte[]> _newer = new()
    {
        ["/private/large"] = RandomNumberGenerator.GetBytes(200_000),
        ["/private/small"] = RandomNumberGenerator.GetBytes(500),
        ["/private/overwritten"] = RandomNumberGenerator.GetBytes(500),
    };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task The_plan_counts_what_is_dropped_and_nothing_changes_without_consent()
    {
        string revoked = await ChangeAfterBackupAsync();
        await LockAsync();
        await _network.StopAsync();
        string[] files = ListFiles();

        CommandRun planned = await _network.RunAsync("restore", "old", "--replace", "--dry-run", "--json");
        JsonElement difference = JsonElement.Parse(planned.Out).GetProperty("difference");
        Assert.Equal((4, 1, 2), (Count("newerObjects"), Count("newerLocked"), Count("deletedObjects")));
        Assert.Contains("Warning: It drops 4 newer objects.", planned.Error, StringComparison.Ordinal);
        Assert.Contains("Warning: 1 of them is locked. The older ledger", planned.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(revoked, planned.Error, StringComparison.Ordinal);

        _network.Answer = "n";
        (await _network.TryAsync("restore", "old", "--replace")).WasRefused("Continue? [y/N] Nothing was changed.");
        Assert.Equal(files, ListFiles());

        await _network.RunAsync("restore", "old", "--replace", "--yes");
        _network.Answer = " Yes ";
        Assert.Contains("No object is newer.", (await _network.RunAsync("restore", "old", "--replace")).Error, StringComparison.Ordinal);

        int Count(string name) => difference.GetProperty(name).GetInt32();
    }

    [Fact]
    public async Task The_plan_names_a_key_that_was_changed_and_a_script_is_not_asked()
    {
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        S3KeyBody changed = await _network.Management.CreateKeyAsync(new("application"), Test);
        await _network.Management.CreateKeyAsync(new("other"), Test);
        await _network.RunAsync("backup", "old");
        await _network.Management.ChangeKeyAsync(changed.AccessKey, new(Expires: DateTimeOffset.UtcNow.AddDays(1)), Test);
        await _network.StopAsync();

        _network.Answer = "n";
        CommandRun restored = await _network.RunAsync("restore", "old", "--replace", "--json");

        Assert.Contains($"former rights and secrets back: {changed.AccessKey}.", restored.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("will work again", restored.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_plan_admits_that_it_cannot_count_without_the_current_names()
    {
        await ChangeAfterBackupAsync();
        await _network.StopAsync();
        Directory.Delete(Path.Combine(_network.Data, "s3"), recursive: true);

        CommandRun planned = await _network.RunAsync("restore", "old", "--only", "names", "--dry-run");

        Assert.Contains("It cannot tell which objects", planned.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(_network.Data, "s3")));
    }

    [Fact]
    public async Task A_server_whose_restore_has_dropped_locked_versions_is_degraded_until_they_are_back()
    {
        await ChangeAfterBackupAsync();
        await LockAsync();
        await _network.StopAsync();

        Assert.Contains(LockAdvice, (await RestoreNamesAsync()).Error, StringComparison.Ordinal);
        await Until("the health names the command", async () => (await ReadHealthAsync()).Contains(LockAdvice, StringComparison.Ordinal));
        await _network.StopAsync();
        await _network.StartAsync();
        await Until("it does after a restart", async () => (await ReadHealthAsync()).Contains(LockAdvice, StringComparison.Ordinal));

        Assert.Equal(1, (await _network.Management.RestoreLockedAsync(new(), Test)).Versions);
        Assert.Equal([2], (await _network.SendAsync(HttpMethod.Get, "/vault/deed")).Body);
        Assert.DoesNotContain(LockAdvice, await ReadHealthAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_locked_version_that_returns_does_not_replace_what_was_written_after_the_restore(bool hasNames)
    {
        await ChangeAfterBackupAsync();
        await LockAsync();
        await _network.StopAsync();
        if (!hasNames)
            Directory.Delete(Path.Combine(_network.Data, "s3"), recursive: true);
        await RestoreNamesAsync();
        await LockAsync(content: 3);

        S3LockedRestoreBody restored = await _network.Management.RestoreLockedAsync(new(), Test);

        Assert.Equal([3], (await _network.SendAsync(HttpMethod.Get, "/vault/deed")).Body);
        Assert.Equal((2, 0), (restored.Versions, restored.Renamed.Length));
    }

    [Fact]
    public async Task A_restore_that_keeps_all_locked_versions_raises_no_alarm()
    {
        await _network.StartAsync();
        await LockAsync();
        await _network.RunAsync("backup", "old");
        await _network.StopAsync();

        Assert.DoesNotContain("Warning", (await RestoreNamesAsync()).Error, StringComparison.Ordinal);
        await _network.AdvanceAsync(TimeSpan.FromMinutes(10));
        Assert.DoesNotContain(LockAdvice, await ReadHealthAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("names")]
    [InlineData("ledger")]
    [InlineData(null)]
    public async Task The_printed_command_undoes_a_restore(string? only)
    {
        string revoked = await ChangeAfterBackupAsync();
        await _network.StopAsync();
        CommandRun restored = await _network.RunAsync("restore", "old", ["--replace", .. only is null ? [] : new[] { "--only", only }]);
        await _network.StartAsync();
        await _network.AdvanceAsync(TimeSpan.FromMinutes(30));
        await _network.StopAsync();

        string command = Regex.Match(restored.Error, "undoes the restore: walrus (.*)").Groups[1].Value;
        (await RecoveryChecks.RunAsync(command.Trim().Split(' ').Select(static word => word.Trim('\'')))).Succeeded();
        await _network.StartAsync();
        await _network.AdvanceAsync(TimeSpan.FromMinutes(30));

        await _network.AssertReadsAsync(_newer);
        Assert.Equal(HttpStatusCode.NotFound, (await _network.SendAsync(HttpMethod.Get, "/private/deleted")).Status);
        Assert.DoesNotContain(await _network.Management.ListKeysAsync(Test), key => key.AccessKey == revoked);
        Assert.Empty(await _network.VerifyAsync());
    }

    /// <summary>Takes the backup "old", and then changes objects and deletes an access key. Returns the id of that key.</summary>
    private async Task<string> ChangeAfterBackupAsync()
    {
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        foreach (string path in new[] { "/private/kept", "/private/deleted", "/private/overwritten" })
            await _network.PutAsync(path, [1]);
        S3KeyBody key = await _network.Management.CreateKeyAsync(new("application"), Test);
        await _network.RunAsync("backup", "old");

        await _network.Management.DeleteKeyAsync(key.AccessKey, Test);
        await _network.DeleteAsync("/private/deleted");
        foreach ((string path, byte[] content) in _newer)
            await _network.PutAsync(path, content);
        return key.AccessKey;
    }

    private async Task LockAsync(byte content = 2)
    {
        S3Probe s3 = new(_network.Data);
        await s3.SendAsync(HttpMethod.Put, "/vault", headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" });
        await s3.SendAsync(HttpMethod.Put, "/vault/deed", [content], headers: new()
        {
            ["x-amz-object-lock-mode"] = "COMPLIANCE",
            ["x-amz-object-lock-retain-until-date"] = $"{DateTime.UtcNow.AddDays(1):s}Z",
        });
    }

    private async Task<CommandRun> RestoreNamesAsync()
    {
        CommandRun run = await _network.RunAsync("restore", "old", "--only", "names", "--replace");
        await _network.StartAsync();
        return run;
    }

    private async Task<string> ReadHealthAsync()
    {
        using HttpResponseMessage health = await _network.Gateway.GetAsync(new Uri("/health", UriKind.Relative), Test);
        return await health.Content.ReadAsStringAsync(Test);
    }

    /// <summary>Lists the data folder's files with their sizes. Merely opening a database may create its side files.</summary>
    private string[] ListFiles() =>
    [
        .. from file in new DirectoryInfo(_network.Data).GetFiles("*", SearchOption.AllDirectories)
           where !file.Name.StartsWith("names.db-", StringComparison.Ordinal)
           orderby file.FullName
           select $"{file.FullName} {file.Length}",
    ];
}
