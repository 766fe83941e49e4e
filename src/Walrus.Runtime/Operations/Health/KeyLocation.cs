namespace Walrus.Runtime.Operations.Health;

/// <summary>Where the commands that manage nodes find this server's keys. Only the server's owner may see it.</summary>
/// <param name="Folder">The folder of the key files, or null if the keys derive from the cluster's secret.</param>
internal sealed record KeyLocation(string? Folder)
{
    public const string Placeholder = " --keys DIR";

    /// <summary>Completes the commands in a text, so that they work when they are pasted.</summary>
    public string Fill(string advice) =>
        advice.Replace(Placeholder, Folder is null ? "" : $" --keys {Quote(Folder)}", StringComparison.Ordinal);

    private static string Quote(string path) =>
        path.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '.' or '-' or '_')
            ? path
            : $"'{path.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
