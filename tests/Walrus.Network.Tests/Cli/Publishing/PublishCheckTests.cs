using System.Text;
using Walrus.Network.Support.Cli.Support;
using Walrus.Support.Vectors;

namespace Walrus.Network.Tests.Cli.Publishing;

/// <summary>
/// Runs the publishing vectors, which the TypeScript client also runs. Some contain file names that are valid only on Linux.
/// </summary>
[LinuxOnly]
public sealed class PublishCheckTests(LiveNetwork live) : IDisposable
{
    private const string Warning = "Warning: ";

    private static readonly Folder[] Cases = VectorFile.Load<Vectors>("publishing.json").Cases;

    private readonly TemporaryFolder _folder = new();

    private sealed record Vectors(Folder[] Cases);

    private sealed record Folder(string Name, Entry[] Files, string[] Published, string[] Warnings, string? Refusal);

    private sealed record Entry(string Path, string? Text, string? Hex, int Repeat = 1);

    public static TheoryData<string> Accepted => [.. Cases.Where(static one => one.Refusal is null).Select(static one => one.Name)];

    public static TheoryData<string> Refused => [.. Cases.Where(static one => one.Refusal is not null).Select(static one => one.Name)];

    private string Site => _folder.Of("site");

    public void Dispose() => _folder.Dispose();

    [Theory, Scenario, MemberData(nameof(Accepted))]
    public async Task The_library_and_the_CLI_give_the_same_warnings(string name)
    {
        Folder folder = Write(name);
        List<string> warnings = [];
        using WalrusClient walrus = (await live.GetAsync()).CreateClient(new() { OnWarning = warnings.Add });
        WalrusCollection collection = await walrus.Collections.OpenAsync((await walrus.Collections.PublishAsync(Site)).Id);
        Assert.Equal(folder.Published, await collection.ListAsync().Select(static file => file.Path).ToArrayAsync());
        Assert.Equal(folder.Warnings, warnings);

        CliRun run = await RunCommandAsync();
        if (folder.Files is [])
        {
            run.AssertFails(1, "There are no files to publish");
            return;
        }

        IEnumerable<string> printed = run.Error.Split('\n').Where(static line => line.StartsWith(Warning, StringComparison.Ordinal));
        Assert.Equal(folder.Warnings, printed.Select(static line => line[Warning.Length..]));
        Assert.Matches($"gateway url +http://.*/v1/collections/{collection.Id}/", run.Out);
    }

    [Theory, MemberData(nameof(Refused))]
    public async Task The_library_and_the_CLI_both_reject_an_invalid_folder_before_uploading(string name)
    {
        Folder folder = Write(name);
        using HttpClient http = new(TestGateway.Unreachable, disposeHandler: false) { BaseAddress = new Uri("http://gateway.invalid") };
        using WalrusClient walrus = new(http);
        IOException refusal = await Assert.ThrowsAnyAsync<IOException>(() => walrus.Collections.PublishAsync(Site));
        Assert.Contains(folder.Refusal!, refusal.Message, StringComparison.Ordinal);
        (await RunCommandAsync()).AssertFails(1, folder.Refusal!, "Nothing was stored");
    }

    private Task<CliRun> RunCommandAsync() => live.RunAsync("publish", Site, "--state", _folder.Of("state"));

    private Folder Write(string name)
    {
        Folder folder = Cases.Single(known => known.Name == name);
        Directory.CreateDirectory(Site);
        foreach (Entry file in folder.Files)
        {
            string path = Path.Join(Site, file.Path);
            string text = string.Concat(Enumerable.Repeat(file.Text, file.Repeat));
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllBytes(path, file.Hex is null ? Encoding.UTF8.GetBytes(text) : Convert.FromHexString(file.Hex));
        }

        return folder;
    }
}
