using Walrus.Cli.Output;
using Walrus.Sdk;

namespace Walrus.Cli.Storing;

/// <summary>Keeps keys from being published by mistake.</summary>
internal static class SecretFiles
{
    public const string Override = "--allow-secrets";

    private const int MaxNamed = 3;
    private const string Advice = $"Nothing was stored. Leave these files out, or publish them with {Override}.";

    private static readonly IgnoreRules Private = new(SecretContent.PrivateNames);

    /// <summary>Whether a file or folder with this name usually holds secrets.</summary>
    public static bool IsPrivate(string name) => Private.Ignores(name, isFolder: false);

    /// <summary>Opens files, and rejects any that contain keys or usually hold secrets.</summary>
    /// <exception cref="CommandFailedException">A file may be secret, or is missing.</exception>
    public static InputFiles OpenChecked(string[] paths, CommandConsole console)
    {
        InputFiles files = Open(paths, console);
        try
        {
            Check(files);
            return files;
        }
        catch
        {
            files.Dispose();
            throw;
        }
    }

    private static InputFiles Open(string[] paths, CommandConsole console)
    {
        try
        {
            return new InputFiles(paths, console);
        }
        catch (IOException)
        {
            // A running server locks some files in its folder. If the folder contains keys, report that instead of the lock error.
            using InputFiles keys = new([.. paths.Where(static path => Path.GetExtension(path) == ".key")], console);
            Check(keys);
            throw;
        }
    }

    /// <summary>Throws an error that names the files with secret keys, if there are any.</summary>
    /// <exception cref="CommandFailedException">The list of secret files is not empty.</exception>
    public static void RequireNone(string[] secret)
    {
        if (secret.Length > 0)
            throw new CommandFailedException($"Anyone can read what is stored, and there are secret keys in {List(secret)}.", Advice);
    }

    private static void Check(InputFiles files)
    {
        RequireNone([.. files.All.Where(static file => SecretContent.IsSecret(file.Path, file.Source)).Select(static file => file.Path)]);
        if (files.All.Select(static file => file.Path).Where(IsSuspect).ToArray() is [_, ..] suspects)
            throw new CommandFailedException($"Anyone can read what is stored, and {List(suspects)} may hold secrets.", Advice);
    }

    // Standard input is in no folder, even if the current folder is within .git.
    private static bool IsSuspect(string path) => path != "-"
        && (IsPrivate(Path.GetFileName(path)) || Path.GetFullPath(path).Split(Path.DirectorySeparatorChar).Contains(".git"));

    private static string List(string[] paths) => string.Join(", ", paths.Take(MaxNamed).Select(static path => $"'{path}'"))
        + (paths.Length > MaxNamed ? $" and {paths.Length - MaxNamed} more" : "");
}
