using System.ComponentModel;
using System.Diagnostics;

namespace Walrus.Pack;

/// <summary>A folder with the sources, and the programs that run in it.</summary>
internal sealed class Checkout(string root)
{
    /// <summary>The sources of this program, which runs from <c>build/bin/Release/net10.0</c>.</summary>
    public static Checkout Current { get; } = new(Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", "..")));

    public bool IsClone => Path.Exists(PathOf(".git"));

    public bool HasUncommittedChanges => Git("status", "--porcelain").Length > 0;

    /// <summary>A path as the value of an MSBuild property, in which a comma or semicolon would start the next property.</summary>
    public static string Escape(string path) => string.Concat(path.Select(c => c is '%' or ',' or ';' ? $"%{(int)c:X2}" : $"{c}"));

    public string PathOf(params string[] names) => Path.Combine([root, .. names]);

    public void Dotnet(string verb, string project, params string[] options) =>
        Run(new("dotnet", [verb, project, "--configuration", "Release", "--verbosity", "quiet", .. options]));

    public void Node(params string[] arguments) => Run(new("node", arguments));

    public string Git(params string[] arguments) => Run(new("git", arguments) { RedirectStandardOutput = true });

    /// <summary>Returns the program's output if that is redirected.</summary>
    private string Run(ProcessStartInfo start)
    {
        start.WorkingDirectory = root;
        try
        {
            using Process process = Process.Start(start)!;
            string output = start.RedirectStandardOutput ? process.StandardOutput.ReadToEnd() : "";
            process.WaitForExit();
            return process.ExitCode == 0
                ? output.Trim()
                : throw new PackException($"'{start.FileName} {string.Join(' ', start.ArgumentList)}' exited with {process.ExitCode}.");
        }
        catch (Win32Exception failure)
        {
            throw new PackException($"Cannot start {start.FileName}. Install it, or add it to PATH. {failure.Message}");
        }
    }
}

/// <summary>A failure that its message explains in full.</summary>
internal sealed class PackException(string message) : Exception(message);
