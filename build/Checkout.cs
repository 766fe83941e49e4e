using System.ComponentModel;
using System.Diagnostics;

namespace Walrus.Pack;

/// <summary>Runs programs in a source checkout.</summary>
internal sealed class Checkout(string root)
{
    /// <summary>The checkout that contains this program, which runs from <c>build/bin/Release</c>.</summary>
    public static Checkout Current { get; } = new(Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..")));

    public bool IsClone => Path.Exists(PathOf(".git"));

    public bool HasUncommittedChanges => Git("status", "--porcelain").Length > 0;

    /// <summary>Escapes a path for use as an MSBuild property value, where a comma or semicolon would start the next property.</summary>
    public static string Escape(string path) => string.Concat(path.Select(c => c is '%' or ',' or ';' ? $"%{(int)c:X2}" : $"{c}"));

    public string PathOf(params string[] names) => Path.Combine([root, .. names]);

    public void Dotnet(string verb, string project, params string[] options) =>
        Run(new("dotnet", [verb, project, "--configuration", "Release", "--verbosity", "minimal", .. options]));

    public void Node(params string[] arguments) => Run(new("node", arguments));

    public string Git(params string[] arguments) => Run(new("git", arguments) { RedirectStandardOutput = true });

    /// <summary>Runs a program and returns its standard output, if the output is redirected.</summary>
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
        catch (Win32Exception exception)
        {
            throw new PackException($"Cannot start {start.FileName}. Install it, or add it to PATH. {exception.Message}");
        }
    }
}

/// <summary>An expected failure that is reported with its message only, without a stack trace.</summary>
internal sealed class PackException(string message) : Exception(message);
