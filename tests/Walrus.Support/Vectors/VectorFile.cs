using System.Text.Json;

namespace Walrus.Support.Vectors;

/// <summary>
/// Loads test vectors from the folder in WALRUS_VECTORS, or by default from the repository. A missing file fails the test.
/// </summary>
internal static class VectorFile
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
    };

    public static T Load<T>(string name)
    {
        using FileStream file = File.OpenRead(Path.Combine(Folder(), name));
        return JsonSerializer.Deserialize<T>(file, Options) ?? throw new InvalidDataException($"{name} is empty.");
    }

    private static string Folder() => Environment.GetEnvironmentVariable("WALRUS_VECTORS") is { Length: > 0 } folder
        ? folder
        : Path.Combine(Repository.Root, "tests", "vectors");
}
