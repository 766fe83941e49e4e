namespace Walrus.Dashboard.Buckets.Files;

/// <summary>Checks the paths that a viewer types. S3 accepts any key, but a file system or a URL cannot hold every name.</summary>
internal static class NewPath
{
    /// <summary>Returns the reason to refuse a key, or null. The names within <paramref name="folder"/> exist, so they pass.</summary>
    public static string? FindProblem(string key, string folder)
    {
        string typed = key.StartsWith(folder, StringComparison.Ordinal) ? key[folder.Length..] : key;
        if (typed is "")
            return null;
        string[] names = (typed.EndsWith('/') ? typed[..^1] : typed).Split('/');
        return Array.Exists(names, string.IsNullOrWhiteSpace) ? "Each folder and file needs a name, and a path does not start with a slash."
            : Array.Exists(names, static name => name is "." or "..") ? "A name cannot be . or .. in a bucket. Type the whole path instead."
            : null;
    }
}
