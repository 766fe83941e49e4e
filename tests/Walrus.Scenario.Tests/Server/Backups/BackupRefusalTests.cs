using System.Runtime.Versioning;
using System.Security.Cryptography;
using Microsoft.Extensions.Configuration;
using Walrus.Client.Files;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;
using Walrus.Scenario.Tests.Server.OldData;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>Tests backups and restores on the recorded data of an earlier release, without a running server.</summary>
public sealed class BackupRefusalTests : IAsyncLifetime
{
    private readonly BackupNetwork _network = new();
    private CommandRun _backup = null!;

    private string Archive => _network.PathOf("backup");

    public async ValueTask InitializeAsync()
    {
        await UnpackAsync(OldNetwork.Buckets);

        // Another test may be using the recorded address by now.
        string settings = Path.Combine(_network.Data, "s3.env");
        string unused = $"AWS_ENDPOINT_URL=http://127.0.0.1:{_network.Ports.Gateway}";
        await File.WriteAllLinesAsync(settings, [unused, .. File.ReadAllLines(settings)[1..]]);
        _backup = await _network.RunAsync("backup", "backup", "--without-packed");
    }

    [Fact]
    public async Task A_backup_is_private_reports_missing_files_and_never_overwrites_a_file()
    {
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Archive));
        Assert.Contains("holds secret keys", _backup.Error, StringComparison.Ordinal);
        Assert.Contains("lacks the bytes of 7 packed files", _backup.Error, StringComparison.Ordinal);
        CommandRun planned = await _network.RunAsync("restore", "backup", "--replace", "--dry-run");
        Assert.Contains("The archive lacks 7 packed files", planned.Error, StringComparison.Ordinal);
        await AssertRefusedAsync("already exists", "backup", "backup");
    }

    [Fact]
    public async Task A_backup_cannot_be_piped_or_stored_as_a_blob()
    {
        foreach (string command in new[] { "backup", "restore" })
        {
            using StringWriter error = new();
            BackupCommands commands = new(TextWriter.Null, error, static () => new ConfigurationBuilder());
            Assert.Equal(2, await commands.InvokeAsync([command, "-", "--data", _network.Data]));
            Assert.Contains("must be a file", error.ToString(), StringComparison.Ordinal);
        }

        CommandRun stored = await HostedCommand.RunAsync("store", Archive, "--url", $"http://127.0.0.1:{_network.Ports.Gateway}");
        Assert.Contains("there are secret keys in", stored.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_of_a_stopped_server_fails_if_it_would_lack_packed_files_or_names()
    {
        await AssertRefusedAsync("Start the server", "backup", "incomplete");

        Directory.Delete(Path.Combine(_network.Data, "s3"), recursive: true);
        await AssertRefusedAsync("cannot find its database", "backup", "incomplete");
        Assert.Empty(Directory.GetFiles(_network.PathOf(""), "incomplete*"));
    }

    [Fact]
    public async Task A_stopped_server_needs_no_database_for_its_backup_until_S3_is_used()
    {
        _network.DataName = "unused";
        await _network.StartAsync();
        await _network.StopAsync();
        await _network.RunAsync("backup", "complete");

        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        await _network.StopAsync();
        Directory.Delete(Path.Combine(_network.Data, "s3"), recursive: true);
        await AssertRefusedAsync("cannot find its database", "backup", "incomplete");
    }

    [Fact]
    [Needs(Tool.Root, Tool.Shell)]
    public async Task A_restore_by_root_gives_new_files_to_the_owner_of_the_folder()
    {
        string kept = Path.Combine(_network.Data, "of root");
        Directory.Delete(_network.Data, recursive: true);
        Directory.CreateDirectory(_network.Data);
        await File.WriteAllTextAsync(kept, "");
        await RunProgramAsync("chown", "4711:4712", _network.Data);

        await _network.RunAsync("restore", "backup");
        Assert.Equal(kept, await RunProgramAsync("find", _network.Data, "!", "-uid", "4711", "-o", "!", "-gid", "4712"));
    }

    [Fact]
    [Needs(Tool.Root, Tool.Shell)]
    [SupportedOSPlatform("linux")]
    public async Task A_symlink_created_during_a_restore_does_not_change_the_owner_of_its_target()
    {
        string data = _network.PathOf("owned"), keys = Path.Combine(data, "keys"), system = _network.PathOf("system");
        Directory.CreateDirectory(data);
        Directory.CreateDirectory(system);
        await File.WriteAllTextAsync(Path.Combine(system, "shadow"), "");
        await RunProgramAsync("chown", "4711", data);
        FolderOwner owner = FolderOwner.Find([data, keys], file: null)!;

        Directory.CreateSymbolicLink(keys, system);
        await File.WriteAllTextAsync(Path.Combine(data, "new"), "");
        owner.TakeNewFiles();

        Assert.Equal(Path.Combine(data, "new"), await RunProgramAsync("find", data, system, "-mindepth", "1", "-uid", "4711"));
    }

    [Fact]
    public async Task Truncated_or_corrupted_archives_are_rejected_unless_their_content_is_intact()
    {
        byte[] whole = await File.ReadAllBytesAsync(Archive);
        string original = await DigestAsync(Archive), damaged = _network.PathOf("damaged");

        // The ZIP central directory is at the end, so sample that part more densely.
        foreach (int position in Enumerable.Range(0, whole.Length).Where(index => index % (index > whole.Length - 3000 ? 7 : 211) == 0))
        {
            await File.WriteAllBytesAsync(damaged, whole[..position]);
            await Assert.ThrowsAsync<BackupException>(() => DigestAsync(damaged));

            byte[] changed = [.. whole];
            changed[position] ^= 0x10;
            await File.WriteAllBytesAsync(damaged, changed);
            Exception? refusal = await Record.ExceptionAsync(async () => Assert.Equal(original, await DigestAsync(damaged)));
            Assert.True(refusal is null or BackupException, $"Byte {position}: {refusal}");
        }

        await File.WriteAllBytesAsync(damaged, whole[..^1]);
        await AssertRefusedAsync("is damaged", "restore", "damaged", "--replace");
    }

    [Fact]
    public async Task A_restore_replaces_existing_data_only_on_request_and_moves_it_aside()
    {
        string key = Path.Combine(_network.Data, "keys", "buckets.key"), secret = await File.ReadAllTextAsync(key);
        await File.WriteAllTextAsync(key, "another key");
        await File.WriteAllTextAsync(Path.Combine(_network.Data, "s3", "names.db"), "not a database, but long enough for a header");
        await File.WriteAllTextAsync(Directory.GetFiles(Path.Combine(_network.Data, "ledger"), "*.journal")[0], "not a journal");
        List<string> before = [.. ReadFiles().Values];
        foreach (string part in new[] { "keys", "ledger", "names" })
            await AssertRefusedAsync(part == "ledger" ? "are damaged" : "--replace", "restore", "backup", "--only", part);

        await _network.RunAsync("restore", "backup", "--replace");
        Assert.Empty(before.Except(ReadFiles().Values));
        Assert.Equal(secret, await File.ReadAllTextAsync(key));
        await _network.StartAsync();
        Assert.Equal(66_000, (await _network.SendAsync(HttpMethod.Get, "/private/copy")).Body.Length);
        await AssertRefusedWhileRunningAsync();
    }

    [Fact]
    public async Task A_restore_never_replaces_the_data_of_another_network()
    {
        Directory.Delete(_network.Data, recursive: true);
        await UnpackAsync(OldNetwork.Stopped);
        await AssertRefusedAsync("The backup is from network", "restore", "backup", "--replace");
    }

    [Fact]
    public async Task The_server_refuses_to_start_after_an_interrupted_restore()
    {
        // S3's catalog cannot be written, because a file exists at the path of its folder.
        string names = Path.Combine(_network.Data, "s3");
        Directory.Delete(names, recursive: true);
        await File.WriteAllTextAsync(names, "");
        Assert.Equal(1, (await _network.TryAsync("restore", "backup", "--replace")).ExitCode);
        OptionException refusal = await Assert.ThrowsAsync<OptionException>(_network.StartAsync);
        Assert.Contains("has not finished", refusal.Message, StringComparison.Ordinal);

        File.Delete(names);
        await _network.RunAsync("restore", "backup", "--replace");
        await _network.RunAsync("backup", "again", "--without-packed");
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    private async Task AssertRefusedWhileRunningAsync()
    {
        Assert.Contains("running server", (await _network.TryAsync("restore", "backup", "--replace")).Error, StringComparison.Ordinal);
        Directory.Move(Path.Combine(_network.Data, "ledger"), _network.PathOf("lost"));
        Assert.Contains("server is running", (await _network.TryAsync("restore", "backup", "--replace")).Error, StringComparison.Ordinal);
    }

    private static async Task<string> RunProgramAsync(string program, params string[] arguments) =>
        (await ServerProcess.RunAsync(program, arguments)).Trim();

    private async Task UnpackAsync(string name)
    {
        using OldNetwork recorded = await OldNetwork.UnpackAsync("v3", name);
        Directory.Move(recorded.Data, _network.Data);
    }

    private async Task AssertRefusedAsync(string reason, string command, string archive, params string[] options)
    {
        Dictionary<string, string> before = ReadFiles();
        CommandRun run = await _network.TryAsync(command, archive, options);
        Assert.Equal(1, run.ExitCode);
        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
        Assert.Equal(before, ReadFiles());
    }

    /// <summary>Returns the hash of each file, keyed by its path.</summary>
    private Dictionary<string, string> ReadFiles() => Directory.EnumerateFiles(_network.PathOf(""), "*", SearchOption.AllDirectories)
        .ToDictionary(static file => file, static file => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file))));

    /// <summary>Computes a digest of everything that a restore would read.</summary>
    private static async Task<string> DigestAsync(string path)
    {
        using BackupArchive archive = await BackupArchive.OpenAsync(path, CancellationToken.None);
        string[] entries =
        [
            .. archive.Keys.Select(static key => BackupArchive.KeyPrefix + key),
            BackupArchive.Genesis, BackupArchive.Ledger, BackupArchive.Names, BackupArchive.PendingFiles, BackupArchive.PackedFiles,
        ];
        return $"{archive.Manifest} {string.Join(' ', entries.Select(entry => Convert.ToHexString(SHA256.HashData(archive.Read(entry)))))}";
    }
}
