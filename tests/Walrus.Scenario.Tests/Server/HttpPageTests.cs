using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Runs every example of the HTTP guide by pasting it into one terminal, as a reader would.</summary>
[Needs(Tool.Shell, Tool.Node, Tool.Python)]
public sealed partial class HttpPageTests
{
    private const int PhotoBytes = 70_000;
    private const string Address = "http://127.0.0.1:31415";

    // The examples after this heading need a gateway that was started with a secret.
    private const string WithSecret = "## Require a token";

    // An interactive shell treats `!` as history expansion. With interactive_comments off, it treats comments as arguments, as zsh does.
    // Any failed call exits the shell, even though the examples do not check every status.
    private const string Terminal = "shopt -u interactive_comments\nset -eu\ncurl() { command curl --fail-with-body \"$@\"; }\n";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task The_examples_work_when_run_in_order()
    {
        using TemporaryFolder data = new(), files = new();
        foreach (string name in new[] { "photo.jpg", "video.mp4", "index.html", "site.css", "icon.png" })
        {
            byte[] bytes = new byte[PhotoBytes];
            new Random(name.Length + name[0]).NextBytes(bytes);
            await File.WriteAllBytesAsync(Path.Combine(files.Path, name), bytes);
        }

        await using HostedServer server = await HostedServer.StartAsync(ServerPorts.Find(), data.Path, "--nodes", "10", "--shards", "10");
        string page = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "docs", "http.md"));
        StringBuilder pasted = new(Terminal);
        foreach (Match example in Fence().Matches(page[..page.IndexOf(WithSecret, StringComparison.Ordinal)]))
            pasted.AppendLine(await PasteAsync(example.Groups["language"].Value, example.Groups["text"].Value, files.Path));
        // The output of curl does not end its line.
        pasted.AppendLine("echo");
        foreach (string language in new[] { "mjs", "py", "cs" })
            pasted.AppendLine(await PasteAsync(language, Repository.Read($"samples/Http/store.{language}"), files.Path));
        string said = await RunAsync(pasted.Replace(Address, server.Gateway.BaseAddress!.ToString().TrimEnd('/')).ToString(), files.Path);
        Assert.Equal(3, Regex.Count(said, $"^[\\w-]{{43}} {PhotoBytes}\r?$", RegexOptions.Multiline));
        byte[] photo = await ReadAsync("photo.jpg");
        Assert.Equal(photo, await ReadAsync("copy.jpg"));
        Assert.Equal(photo[..100], await ReadAsync("part.bin"));
        Assert.Equal(photo, (await ReadAsync("whole.bin"))[..PhotoBytes]);

        Task<byte[]> ReadAsync(string file) => File.ReadAllBytesAsync(Path.Combine(files.Path, file));
    }

    /// <summary>
    /// Returns the input for the terminal. A shell example is used as is. A program is saved, and run with the command in its first line.
    /// </summary>
    private static async Task<string> PasteAsync(string language, string text, string folder)
    {
        if (language == "sh")
            return text;
        string command = text.Split('\n')[0].TrimStart('/', '#', ' ');
        await File.WriteAllTextAsync(Path.Combine(folder, command.Split(' ')[^1]), text);
        return command;
    }

    [GeneratedRegex("^```(?<language>\\w+)\\n(?<text>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fence();

    private static async Task<string> RunAsync(string pasted, string folder)
    {
        ProcessStartInfo start = new("bash", ["--norc", "--noprofile", "-i"])
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // The gateway's address must come only from the page.
        start.Environment.Remove("G");
        using Process process = Process.Start(start)!;
        using CancellationTokenSource limit = new(Limit);
        Task<string> output = process.StandardOutput.ReadToEndAsync(limit.Token), error = process.StandardError.ReadToEndAsync(limit.Token);
        await process.StandardInput.WriteAsync(pasted);
        process.StandardInput.Close();
        await process.WaitForExitAsync(limit.Token);
        Assert.True(process.ExitCode == 0, $"The terminal ended with {process.ExitCode}:\n{await output}\n{await error}");
        return await output;
    }
}
