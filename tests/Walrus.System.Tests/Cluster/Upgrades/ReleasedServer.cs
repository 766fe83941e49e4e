using System.Collections.Concurrent;
using System.Diagnostics;

namespace Walrus.Cluster.Tests.Upgrades;

/// <summary>Builds the server of an earlier release from the Git history, and caches it under <c>artifacts/releases</c>.</summary>
internal static class ReleasedServer
{
    /// <summary>The commits of releases 1.0.0 to 1.5.0.</summary>
    public const string
        Release10 = "cdbf60f0", Release11 = "1116cca4", Release12 = "0a1f8fb8", Release13 = "908ba1bd", Release14 = "b425844b",
        Release15 = "f4023107";

    private static readonly ConcurrentDictionary<string, Lazy<Task<string>>> Builds = new();

    /// <summary>Builds the server at the given commit and returns its path. The first build takes about a minute.</summary>
    public static Task<string> BuildAsync(string commit) => Builds.GetOrAdd(commit, _ => new(() => BuildOnceAsync(commit))).Value;

    private static async Task<string> BuildOnceAsync(string commit)
    {
        string folder = Path.Combine(Repository.Root, "artifacts", "releases", commit);
        string program = Path.Combine(folder, "src", "Walrus.Server", "bin", "Release", "net10.0", "Walrus.Server.dll");
        if (File.Exists(program))
            return program;
        Directory.CreateDirectory(folder);
        string archive = Path.Combine(folder, "source.tar");
        await RunAsync(
            $"The history has no commit {commit}: this test needs a whole clone (git fetch --unshallow).",
            "git", "-C", Repository.Root, "archive", "--output", archive, commit);
        await RunAsync($"The source of {commit} cannot be unpacked.", "tar", "-xf", archive, "-C", folder);
        await CompileAsync(commit, Path.Combine(folder, "src", "Walrus.Server"));
        return program;
    }

    /// <summary>Builds the <c>walrus</c> command at the given commit and returns its path.</summary>
    public static async Task<string> BuildCommandAsync(string commit)
    {
        await BuildAsync(commit);
        string project = Path.Combine(Repository.Root, "artifacts", "releases", commit, "src", "Walrus.Cli");
        string program = Path.Combine(project, "bin", "Release", "net10.0", "walrus.dll");
        if (!File.Exists(program))
            await CompileAsync(commit, project);
        return program;
    }

    private static Task CompileAsync(string commit, string project) => RunAsync(
        $"{commit} does not build.",
        "dotnet", "build", project, "-c", "Release", "--nologo", "-v", "q", "-p:RunAnalyzers=false", "-p:NuGetAudit=false");

    private static async Task RunAsync(string failure, string program, params string[] arguments)
    {
        using Process process =
            Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        Task<string> output = process.StandardOutput.ReadToEndAsync(), error = process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{failure}\n{await output}{await error}");
    }
}
