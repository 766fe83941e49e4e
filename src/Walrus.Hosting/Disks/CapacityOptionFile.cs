using System.Globalization;
using Walrus.Core.Files;
using Walrus.Hosting.Files;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Remembers the <c>--capacity</c> with which each node last ran. Only a changed value is a vote, so that an ordinary restart does not undo
/// <c>walrus node set-votes</c>.
/// </summary>
internal sealed class CapacityOptionFile(string? dataFolder)
{
    private readonly string? _path = dataFolder is null ? null : new DataFolder(dataFolder).Capacity;

    private Dictionary<string, ulong> Values => field ??= Load();

    public ulong? Find(string node) => Values.TryGetValue(node, out ulong bytes) ? bytes : null;

    public void Save(string node, ulong bytes)
    {
        if (Find(node) == bytes)
            return;
        Values[node] = bytes;
        if (_path is not null)
            DurableFile.Replace(_path, string.Concat(Values.Select(static entry => $"{entry.Value} {entry.Key}\n")));
    }

    private Dictionary<string, ulong> Load()
    {
        Dictionary<string, ulong> values = [];
        foreach (string line in File.Exists(_path) ? File.ReadAllLines(_path) : [])
        {
            if (line.Split(' ', 2) is [var number, var node] && ulong.TryParse(number, CultureInfo.InvariantCulture, out ulong bytes))
                values[node] = bytes;
        }

        return values;
    }
}
