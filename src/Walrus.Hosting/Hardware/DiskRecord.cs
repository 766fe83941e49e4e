using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Storage.Devices;
using Walrus.Storage.Disks;

namespace Walrus.Hosting.Hardware;

/// <summary>The state of a disk at the previous startup.</summary>
/// <param name="Id">The id in the disk's label.</param>
/// <param name="Number">The number in the disk's name.</param>
/// <param name="IsOnSystemDisk">Whether the folder was on the root file system or on the data folder's file system.</param>
/// <param name="Size">The size of its file system in bytes.</param>
/// <param name="Nodes">The nodes that stored new blobs on the disk. An unlisted disk has only a node that leaves with it.</param>
internal sealed record KnownDisk(Guid Id, int Number, string Folder, bool IsOnSystemDisk, long Size, string[] Nodes)
{
    /// <summary>Whether the disk is unlisted and all its data is on other disks. Only then may its record be removed.</summary>
    public bool IsReleased { get; init; }

    /// <summary>The lowest number among the disks that shared this disk's file system. Release 1.2 did not record it.</summary>
    public int? FileSystem { get; init; }

    /// <summary>
    /// The mount point of the disk's file system. Null if the mount exposed just a subfolder of that file system. Also null in records that
    /// were written before release 1.4.
    /// </summary>
    public string? MountPoint { get; init; }

    /// <summary>The device under the disk's mount, if known. It is saved because a dead disk may vanish from the system.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public BlockDevice? Device { get; init; }

    /// <summary>The nodes that were still moving blobs off this disk.</summary>
    public string[] Leaving { get; init; } = [];

    /// <summary>
    /// The nodes whose stores on this disk were already lost when the <c>DiskRecord</c> was saved. Replacing the disk causes no further
    /// data loss for these nodes.
    /// </summary>
    public string[] OutOfService { get; init; } = [];

    /// <summary>For each node, a position up to which its log was durable. A store that ends before it is an older copy.</summary>
    public Dictionary<string, ulong> LogEnds { get; init; } = [];
}

/// <summary>The state of a process's disks, which is saved in its data folder. No sliver depends on this record.</summary>
/// <param name="Disks">All disks, including those that are missing or being emptied.</param>
/// <param name="Rosters">The stores of each node.</param>
/// <param name="CapacityVotes">For each node, the capacities that were voted automatically and not by its operator.</param>
internal sealed record DiskRecord(KnownDisk[] Disks, Dictionary<string, DiskRoster> Rosters, Dictionary<string, ulong[]> CapacityVotes)
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private string? _saved;

    /// <summary>The nodes that have lost slivers or never received them, and are not yet known to have recovered all of them.</summary>
    public string[] Healing { get; set; } = [];

    /// <summary>The nodes that have lost a whole store, and are not yet known to have rebuilt it.</summary>
    public string[] Rebuilding { get; set; } = [];

    /// <summary>
    /// The number of shards on each node, including shards that are moving in or out. The counts are saved here, because the startup check
    /// of the disks runs before the ledger is loaded. Empty in records from release 1.3.
    /// </summary>
    public Dictionary<string, int> Shards { get; init; } = [];

    /// <summary>
    /// The epoch of the last start with <c>--disks-were-replaced</c>, or zero. It has the maximum value until a node has read the ledger.
    /// </summary>
    public uint ReplacedInEpoch { get; set; }

    /// <summary>Whether the network had compact blobs. The disks are checked before the ledger can be read.</summary>
    public bool HasCompactBlobs { get; set; }

    /// <summary>Whether the network had balanced blobs, and no compact ones.</summary>
    public bool HasBalancedBlobs { get; set; }

    /// <summary>The weakest encoding of the needed blobs, if all blobs in a weaker one only waited for S3 to delete them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EncodingType? NeededEncoding { get; set; }

    /// <summary>The nodes that the server has begun to retire, or null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Retiring { get; set; }

    /// <summary>Forgets the nodes that have left, so that their stores do not count as lost.</summary>
    public DiskRecord Without(string[] nodes) => this with
    {
        Disks = Array.ConvertAll(Disks, disk => disk with { Nodes = [.. disk.Nodes.Except(nodes)] }),
        Rosters = Rosters.ExceptBy(nodes, static node => node.Key).ToDictionary(),
        CapacityVotes = CapacityVotes.ExceptBy(nodes, static node => node.Key).ToDictionary(),
        Shards = Shards.ExceptBy(nodes, static node => node.Key).ToDictionary(),
        Healing = [.. Healing.Except(nodes)],
        Rebuilding = [.. Rebuilding.Except(nodes)],
        Retiring = Retiring?.Except(nodes).ToArray() is [_, ..] retiring ? retiring : null,
    };

    public EncodingType GetWeakestEncoding() =>
        NeededEncoding ?? (HasCompactBlobs ? EncodingType.Compact : HasBalancedBlobs ? EncodingType.Balanced : EncodingType.RS2);

    public static string FileIn(string data) => new DataFolder(data).Disks;

    /// <exception cref="OptionException">The file is damaged.</exception>
    public static DiskRecord Read(string data)
    {
        string file = FileIn(data);
        if (!File.Exists(file))
            return new DiskRecord([], [], []);
        try
        {
            string json = File.ReadAllText(file);
            DiskRecord record = Parse(json);
            record._saved = json;
            return record;
        }
        catch (JsonException ex)
        {
            throw new OptionException($"{file} is damaged. Delete it, and name every disk that has slivers in --disks. {ex.Message}");
        }
    }

    public static DiskRecord Parse(string json) =>
        JsonSerializer.Deserialize<DiskRecord>(json, Format) ?? throw new JsonException("It is null.");

    /// <summary>
    /// Returns this record as JSON for a recovery copy. Omits the values that change with every upload, because they would soon be
    /// outdated.
    /// </summary>
    public string DescribeForRecovery()
    {
        KnownDisk[] disks = Array.ConvertAll(Disks, static disk => disk with { LogEnds = [] });
        return JsonSerializer.Serialize(this with { Disks = disks, Healing = Rebuilding }, JsonSerializerOptions.Web);
    }

    /// <summary>Writes the file if anything has changed.</summary>
    public void Save(string data)
    {
        string json = JsonSerializer.Serialize(this, Format);
        if (json != _saved)
            DurableFile.Replace(FileIn(data), json);
        _saved = json;
    }
}
