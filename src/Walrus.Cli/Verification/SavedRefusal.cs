using System.Text.Json;

namespace Walrus.Cli.Verification;

/// <summary>Files that hold a gateway's error instead of what was fetched: other programs write whatever is answered.</summary>
internal static class SavedRefusal
{
    // No error is longer; a transcript may be.
    private const int MaxLength = 1 << 20;

    /// <summary>The failure of a command that was given such a file; null if it is something else.</summary>
    public static CommandFailedException? Find(string path) =>
        new FileInfo(path).Length <= MaxLength ? Find(path, File.ReadAllBytes(path)) : null;

    /// <summary>The failure of a command that was given such a file, in the words of the gateway; null if it is something else.</summary>
    public static CommandFailedException? Find(string path, byte[] content) => FindMessage(content) is { } message
        ? new CommandFailedException(
            $"'{path}' holds an error of the gateway: {message}", "Correct the request, then fetch the file again.")
        : null;

    private static string? FindMessage(byte[] content)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(content);
            return json.RootElement.GetProperty("error").GetProperty("message").GetString();
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return null;
        }
    }
}
