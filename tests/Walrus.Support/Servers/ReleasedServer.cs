using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Walrus.Support.Servers;

/// <summary>
/// Builds the programs of an earlier release from the Git history, and caches them under <c>artifacts/releases</c>. They carry their own
/// runtime, on which <c>dotnet</c> runs them.
/// </summary>
internal static class ReleasedServer
{
    /// <summary>The commit of release 1.6.0, the only one that shares a cluster or a network with this release.</summary>
    public const string Release16 = "89eafd38";

    /// <summary>The commit of release 1.5.0, for the tests in which this release refuses to start.</summary>
    public const string Release15 = "f4023107";

    private static readonly ConcurrentDictionary<string, Lazy<Task<string>>> Builds = new();

    /// <summary>Builds the server at the given commit and returns its path. The first build takes a few minutes.</summary>
    public static Task<string> BuildAsync(string commit) => PublishAsync(commit, "Walrus.Server", "Walrus.Server.dll");

    /// <summary>Builds the <c>walrus</c> command at the given commit, beside its server, and returns its path.</summary>
    public static async Task<string> BuildCommandAsync(string commit)
    {
        await BuildAsync(commit);
        return await PublishAsync(commit, "Walrus.Cli", "walrus.dll");
    }

    /// <summary>Returns the folder into which a build unpacks the source.</summary>
    public static string SourceOf(string commit) => Path.Combine(Repository.Root, "artifacts", "releases", commit);

    private static Task<string> PublishAsync(string commit, string project, string assembly) =>
        Builds.GetOrAdd($"{commit} {project}", _ => new(() => PublishOnceAsync(commit, project, assembly))).Value;

    private static async Task<string> PublishOnceAsync(string commit, string project, string assembly)
    {
        string output = Path.Combine(SourceOf(commit), "programs"), stamp = Path.Combine(output, $"{project}.published");
        if (!File.Exists(stamp))
        {
            await UnpackAsync(commit);
            await RunAsync(
                $"{commit} does not build.",
                "dotnet", "publish", Path.Combine(SourceOf(commit), "src", project), "--configuration", "Release", "--output", output,
                "--self-contained", "--use-current-runtime", "--verbosity", "quiet",
                "-p:PublishReadyToRun=false", "-p:RunAnalyzers=false", "-p:NuGetAudit=false");
            await File.WriteAllTextAsync(stamp, "");
        }

        return Path.Combine(output, assembly);
    }

    private static async Task UnpackAsync(string commit)
    {
        string folder = Directory.CreateDirectory(SourceOf(commit)).FullName, archive = Path.Combine(folder, "source.tar");
        await RunAsync(
            $"The history has no commit {commit}: this test needs a whole clone (git fetch --unshallow).",
            "git", "-C", Repository.Root, "archive", "--output", archive, commit);
        await RunAsync($"The source of {commit} cannot be unpacked.", "tar", "-xf", archive, "-C", folder);

        // The release asks for the SDK of its time, but a later one can build for its runtime.
        string file = Path.Combine(folder, "global.json");
        JsonNode settings = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        settings["sdk"]!["rollForward"] = "latestMajor";
        await File.WriteAllTextAsync(file, settings.ToJsonString());
    }

    private static async Task RunAsync(string failure, string program, params string[] arguments)
    {
        ProcessTextOutput run = await Process.RunAndCaptureTextAsync(program, arguments);
        Assert.True(run.ExitStatus.ExitCode == 0, $"{failure}\n{run.StandardOutput}{run.StandardError}");
    }
}
