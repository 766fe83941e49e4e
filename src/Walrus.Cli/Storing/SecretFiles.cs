using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Sdk;

namespace Walrus.Cli.Storing;

/// <summary>Keeps keys from being published by mistake.</summary>
internal static class SecretFiles
{
    public const string Override = "--allow-secrets";

    private const int MaxNamed = 3;

    /// <summary>Opens files, rejects any that contain keys, and warns about files that commonly contain secrets.</summary>
    /// <exception cref="CommandFailedException">A file contains a key or is missing.</exception>
    public static InputFiles OpenChecked(string[] paths, CommandConsole console)
    {
        InputFiles files = Open(paths, console);
        try
        {
            Check(files, console);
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
            Check(keys, console);
            throw;
        }
    }

    /// <summary>Throws an error that names the files with secret keys, if there are any.</summary>
    /// <exception cref="CommandFailedException">The list of secret files is not empty.</exception>
    public static void RequireNone(string[] secret)
    {
        if (secret.Length == 0)
            return;
        string named = string.Join(", ", secret.Take(MaxNamed).Select(static path => $"'{path}'"));
        string more = secret.Length > MaxNamed ? $" and {secret.Length - MaxNamed} more" : "";
        throw new CommandFailedException(
            $"Anyone can read what is stored, and there are secret keys in {named}{more}.",
            $"Nothing was stored. Leave these files out, or publish them with {Override}.");
    }

    private static void Check(InputFiles files, CommandConsole console)
    {
        RequireNone([.. files.All.Where(static file => SecretContent.IsSecret(file.Path, file.Source)).Select(static file => file.Path)]);
        foreach (string path in files.All.Select(static file => FindSuspect(file.Path)).OfType<string>().Distinct())
            console.Error.WriteLine($"Warning: '{path.Visible()}' may hold secrets, and anyone can read what is stored.");
    }

    /// <summary>
    /// Returns the path of a <c>.env</c> file, or of the <c>.git</c> folder that contains a file. Returns null for other files.
    /// </summary>
    private static string? FindSuspect(string path)
    {
        string[] names = path.Split(Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar);
        if (Array.IndexOf(names, ".git") is >= 0 and int git)
            return string.Join(Path.DirectorySeparatorChar, names[..(git + 1)]);
        return Path.GetExtension(path) == ".env" || names[^1].StartsWith(".env.", StringComparison.Ordinal) ? path : null;
    }
}
