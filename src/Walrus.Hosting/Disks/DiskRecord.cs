using System.Text.Json;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;
using Walrus.Storage.Disks;

namespace Walrus.Hosting.Disks;

/// <summary>A disk as it was at the last start.</summary>
/// <param name="Id">The content of its label.</param>
/// <param name="Number">The number in its name.</param>
/// <param name="Folder">Where it was.</param>
/// <param name="IsOnSystemDisk">Whether that was on the root file system, or on that of the data folder.</param>
/// <param name="Size">The size of its file system in bytes.</param>
/// <param name="Nodes">The nodes that put new blobs on it; none if it was being emptied.</param>
internal sealed record KnownDisk(Guid Id, int Number, string Folder, bool IsOnSystemDisk, long Size, string[] Nodes)
{
    /// <summary>Whether it is off the list, and the other disks have all that it held. Only then may it be forgotten.</summary>
    public bool IsReleased { get; init; }

    /// <summary>Equal for disks that shared a file system: the lowest of their numbers. Release 1.2 did not record it.</summary>
    public int? FileSystem { get; init; }

    /// <summary>The nodes that were still moving blobs off it.</summary>
    public string[] Leaving { get; init; } = [];

    /// <summary>For each node, a position up to which its log was durable. A store that ends before it is an older copy.</summary>
    public Dictionary<string, ulong> LogEnds { get; init; } = [];
}

/// <summary>What a process remembers of its disks, in its data folder. No sliver depends on it.</summary>
/// <param name="Disks">All disks, including those that are missing or being emptied.</param>
/// <param name="Rosters">The stores of each node.</param>
/// <param name="CapacityVotes">For each node, the capacities that are not its operator's own vote.</param>
internal sealed record DiskRecord(KnownDisk[] Disks, Dictionary<string, DiskRoster> Rosters, Dictionary<string, ulong[]> CapacityVotes)
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private string? _saved;

    /// <summary>The nodes that have lost slivers, and have not been seen to hold everything since.</summary>
    public string[] Healing { get; set; } = [];

    /// <summary>
    /// The epoch of the last start with <c>--disks-were-replaced</c>, or zero. It is the largest number until a node has seen the ledger.
    /// </summary>
    public uint ReplacedInEpoch { get; set; }

    public static string FileIn(string data) => Path.Combine(data, "disks.json");

    /// <exception cref="OptionException">The file is damaged.</exception>
    public static DiskRecord Read(string data)
    {
        string file = FileIn(data);
        if (!File.Exists(file))
            return new DiskRecord([], [], []);
        try
        {
            string json = File.ReadAllText(file);
            DiskRecord record = JsonSerializer.Deserialize<DiskRecord>(json, Format) ?? throw new JsonException("It is null.");
            record._saved = json;
            return record;
        }
        catch (JsonException damage)
        {
            throw new OptionException($"{file} is damaged. Delete it, and name every disk that has slivers in --disks. {damage.Message}");
        }
    }

    /// <summary>Writes the file if anything has changed.</summary>
    public void Save(string data)
    {
        string json = JsonSerializer.Serialize(this, Format);
        if (json != _saved)
            LocalLedgerStore.Replace(FileIn(data), json);
        _saved = json;
    }
}
