using System.Globalization;
using System.Security.Cryptography;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Storage.Bookmarks;

namespace Walrus.Scenario.Tests.Server.Starts;

/// <summary>Arranges the data folder and the disks of a stopped server, as an operator's mistakes and restores would leave them.</summary>
internal sealed class StartSituations : IAsyncDisposable
{
    private readonly RecoverySite _site = new() { KeysOnDisks = null };
    private readonly TemporaryFolder _saved = new();
    private readonly DateTimeOffset _beforeFounding = TimeProvider.System.GetUtcNow().AddDays(-1);
    private readonly DateTimeOffset _afterStop = TimeProvider.System.GetUtcNow().AddDays(1);

    /// <summary>The folder that contains the data folder and the disks.</summary>
    public string Root => Path.GetDirectoryName(_site.Data)!;

    private IEnumerable<string> Disks => _site.Disks.Select(static disk => disk.Folder);

    /// <summary>Runs two networks, and keeps their files.</summary>
    public async Task PrepareAsync()
    {
        await using (RecoverySite other = new())
        {
            await other.RestartAsync();
            await other.StopAsync();
            TemporaryFolder.Copy(Path.Combine(other.Data, "ledger"), _saved.Of("foreign"));
        }

        await _site.FoundAsync();
        await _site.StopAsync();
        TemporaryFolder.Copy(InData("ledger"), _saved.Of("older"));
        await _site.RestartAsync();
        await _site.Users.PutAsync("later", S3Users.Large);
        await _site.Services.WaitForCopiesAsync(4);
        await _site.StopAsync();

        // Whether a node has signed one of the last blocks depends on timing, so record that it has.
        string store = Directory.GetDirectories(Path.Combine(Disks.First(), "slivers"))[0];
        ReadOnlyMemory<byte>? last = await new LocalLedgerBookmark(store).ReadAsync();
        await new LocalLedgerBookmark(InData("checkpoints")) { FileName = "signed" }.WriteAsync(last!.Value);
        TemporaryFolder.Copy(InData("ledger"), _saved.Of("equal"));
        Directory.Delete(InData("ledger"), recursive: true);
        TemporaryFolder.Copy(Root, _saved.Of("rest"));
    }

    /// <summary>Puts the files back, changes them, and returns the server's arguments.</summary>
    /// <param name="ledger">One of empty, equal, older and foreign.</param>
    /// <param name="words">The markers, losses and flags of the situation.</param>
    public string[] Arrange(string ledger, params string[] words)
    {
        Array.ForEach(Directory.GetDirectories(Root), static folder => Directory.Delete(folder, recursive: true));
        TemporaryFolder.Copy(_saved.Of("rest"), Root);
        if (ledger != "empty")
            TemporaryFolder.Copy(_saved.Of(ledger), InData("ledger"));
        ILookup<bool, string> isFlag = words.ToLookup(static word => word.StartsWith("--", StringComparison.Ordinal));
        foreach (string word in isFlag[false])
            Change(word);
        IEnumerable<string> arguments = words.Contains("no-slivers") ? _site.Arguments.SkipLast(2) : _site.Arguments;
        return [.. arguments, .. isFlag[true]];
    }

    /// <summary>Returns the hash of every file, by its relative path.</summary>
    public Dictionary<string, string> HashFiles() => Directory.GetFiles(Root, "*", SearchOption.AllDirectories).ToDictionary(
        file => Path.GetRelativePath(Root, file), static file => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file))));

    public async ValueTask DisposeAsync()
    {
        await _site.DisposeAsync();
        _saved.Dispose();
    }

    private static void Write(string file, DateTimeOffset time) =>
        File.WriteAllText(file, time.ToString("O", CultureInfo.InvariantCulture));

    private static void Delete(params IEnumerable<string> paths)
    {
        foreach (string path in paths)
        {
            if (Directory.Exists(path))
                Directory.Delete(path, recursive: true);
            else
                File.Delete(path);
        }
    }

    private string InData(string name) => Path.Combine(_site.Data, name);

    private void Change(string word)
    {
        switch (word)
        {
            case "no-copies":
                Delete(Disks.Select(static disk => Path.Combine(disk, "recovery")));
                break;
            case "no-slivers":
                Delete([.. Disks, InData("s3"), InData("grains.db"), InData("grains.db-wal"), InData("grains.db-shm")]);
                Change("new-folder");
                break;
            case "no-keys":
                Delete(InData("keys"));
                break;
            case "new-folder":
                Delete(InData("disks.json"), InData("indexes"), InData("checkpoints"));
                break;
            case "restored" or "restored-earlier":
                Write(InData("ledger/restored"), word == "restored" ? _afterStop : _beforeFounding);
                break;
            case "last-restore":
                File.Copy(InData("ledger/restored"), InData(word));
                break;
            case "unfinished":
                File.WriteAllText(InData("ledger/restored"), word);
                break;
            case "taken-over":
                Write(Path.Combine(Disks.First(), "recovery", word), _afterStop);
                break;
            default:
                File.WriteAllText(InData(word), "");
                break;
        }
    }
}
