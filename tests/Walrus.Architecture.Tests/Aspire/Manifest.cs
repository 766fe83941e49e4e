using System.Text.Json;

namespace Walrus.Architecture.Tests.Aspire;

/// <summary>Reads aspire-manifest.json, which lists the resources that AppHost publishes.</summary>
internal static class Manifest
{
    public static IReadOnlyDictionary<string, JsonElement> Resources { get; } =
        JsonElement.Parse(Repository.Read("aspire-manifest.json")).GetProperty("resources")
            .EnumerateObject().ToDictionary(resource => resource.Name, resource => resource.Value);

    /// <summary>The resources that run the Walrus server image.</summary>
    public static IReadOnlyDictionary<string, JsonElement> Processes { get; } =
        Resources.Where(resource => resource.Value.TryGetProperty("image", out JsonElement image)
            && image.GetString()!.StartsWith("walrus-server:", StringComparison.Ordinal)).ToDictionary();

    public static string[] Arguments(JsonElement process) =>
        [.. process.GetProperty("args").EnumerateArray().Select(argument => argument.GetString()!)];

    /// <summary>Returns the value that follows an option, or null if the option is absent.</summary>
    public static string? Argument(JsonElement process, string option)
    {
        string[] arguments = Arguments(process);
        int at = Array.IndexOf(arguments, option);
        return at < 0 ? null : arguments[at + 1];
    }

    public static IReadOnlyDictionary<string, string> Environment(JsonElement process) =>
        process.GetProperty("env").EnumerateObject().ToDictionary(variable => variable.Name, variable => variable.Value.GetString()!);
}
