using System.Text.Json.Nodes;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Manages the <c>--disks</c> folders of a network recorded by an earlier release.</summary>
internal static class OldDisks
{
    public static void Create(OldNetwork network, int count)
    {
        foreach (string folder in ListFolders(network, count))
            Directory.CreateDirectory(folder);
    }

    public static string[] Options(OldNetwork network, int count) => ["--disks", string.Join(',', ListFolders(network, count))];

    /// <summary>
    /// Updates the paths in <c>disks.json</c> to where the test data was unpacked, so that the disks do not appear to have moved.
    /// </summary>
    public static async Task<JsonArray> RelocateAsync(OldNetwork network, int count)
    {
        string file = Path.Combine(network.Data, "disks.json");
        JsonNode record = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        JsonArray disks = record["disks"]!.AsArray();
        Assert.Equal(count, disks.Count);
        foreach (JsonNode? disk in disks)
            disk!["folder"] = Path.Combine(network.Root, Path.GetFileName((string)disk["folder"]!));
        await File.WriteAllTextAsync(file, record.ToJsonString());
        return disks;
    }

    public static IEnumerable<string> ListFolders(OldNetwork network, int count) =>
        Enumerable.Range('a', count).Select(letter => Path.Combine(network.Root, $"disk-{(char)letter}"));
}
