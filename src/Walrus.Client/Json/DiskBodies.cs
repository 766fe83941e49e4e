using System.ComponentModel;
using Walrus.Client.Health;
using Walrus.Client.Text;

namespace Walrus.Client.Json;

/// <summary>A disk of a process with <c>--disks</c>.</summary>
internal sealed record DiskBody(
    [Description("Stays the same when its path changes.")] string Name,
    [Keywords("""{"enum":["ok","full","read-only","hung","failed","missing","emptying","empty"]}""")] string State,
    string[] Nodes,
    Amount StoredBytes,
    [Description("What still has to move to other disks.")] Amount LeavingBytes,
    [Description("0 if it is not in use.")] Amount FreeBytes,
    Amount TotalBytes,
    [Description("Found since the start, by reads and the scrub.")] long DamagedRecords,
    [OmitNull, Description("Only for the server's own user, on loopback.")] string? Folder,
    [OmitNull, Description("Present while it is in service, but does not hold its share yet.")] RebuildBody? Rebuild = null,
    [OmitNull, Description("What to do about a disk that does not work.")] string? Advice = null,
    [OmitNull, Description("Such as /dev/sdb, on Linux. A missing disk's may now be another's. Only for the server's user, on loopback.")]
    string? Device = null,
    [OmitNull, Description("The serial numbers of the disks under the device, with commas. Only for the server's user, on loopback.")]
    string? Serial = null)
{
    public const string Ok = "ok", Full = "full", ReadOnly = "read-only", Failed = "failed", Missing = "missing";
    public const string Hung = "hung", Emptying = "emptying", Empty = "empty";

    public bool IsInUse() => State is not (Failed or Missing or Empty);

    /// <summary>Returns true if the disk's data cannot be read.</summary>
    public bool IsOut() => State is Failed or Missing or Hung;

    /// <summary>Returns a sentence such as "disk-2 at /mnt/b has failed", or null if the disk works and is not being rebuilt.</summary>
    public string? DescribeTrouble()
    {
        string? trouble = State switch
        {
            Failed => "has failed",
            Missing => "is missing",
            Hung => "does not respond",
            ReadOnly => "takes no writes",
            _ => Rebuild is null ? null : $"is being rebuilt: {Rebuild.Describe()}",
        };
        return trouble is null ? null : $"{Name}{(Folder is null ? "" : $" at {Folder}")} {trouble}";
    }

    /// <summary>Returns a text such as "/dev/sdb, serial number WD-1234", or null if the device is unknown or hidden.</summary>
    public string? DescribeDevice()
    {
        if (Device is null)
            return null;

        // Linux may have given the name of a missing disk to a disk that works.
        string device = State == Missing ? $"the former {Device}" : Device;
        return Serial is null ? device : $"{device}, serial {(Serial.Contains(',') ? "numbers" : "number")} {Serial}";
    }

    /// <summary>Returns advice for the problem that <c>DescribeTrouble</c> reports.</summary>
    public string DescribeRemedy() => Advice ?? (IsOut() || State == ReadOnly
        ? "The server's log says what to do."
        : "Keep the other disks and nodes in service until the rebuild ends.");

    /// <summary>Returns this record without its folder and device. If the advice contains any other path, it is removed too.</summary>
    public DiskBody WithoutPaths()
    {
        string? advice = Folder is null ? Advice : Advice?.Replace(Folder, "its folder", StringComparison.Ordinal);
        return this with { Folder = null, Device = null, Serial = null, Advice = advice.AsSpan().ContainsAny('/', '\\') ? null : advice };
    }

    /// <summary>Returns the problem that the disk's state causes, or null if it causes none.</summary>
    public ProblemKind? FindProblem() => State switch
    {
        Failed => Problems.DiskFailed,
        Missing => Problems.DiskMissing,
        Hung => Problems.DiskHung,
        ReadOnly => Problems.DiskReadOnly,
        _ => null,
    };

    public string DescribeState(Func<ulong, string> size) => (State == Ok && Rebuild is not null ? "rebuilding" : State)
        + (Rebuild is null ? "" : $", {Rebuild.Percent}% done")
        + ((ulong)LeavingBytes == 0 ? "" : $", {size(LeavingBytes)} to move")
        + (DamagedRecords == 0 ? "" : $", {HumanText.Count(DamagedRecords, "damaged record")}");
}

/// <summary>The progress of a rebuild after a loss of data.</summary>
internal sealed record RebuildBody(
    int Percent, long BlobsLeft, [Description("Whether its node has no shards until a later epoch.")] bool WaitsForShards)
{
    public string Describe() => this switch
    {
        { WaitsForShards: true } => "it waits until an epoch change gives it shards again",
        { BlobsLeft: 0 } => "it is being checked",
        _ => $"{Percent}% done, {HumanText.Count(BlobsLeft, "blob")} to go",
    };
}

/// <summary>Indicates that a node stores slivers on a physical disk.</summary>
internal sealed record NodeDeviceBody(
    string Node,
    [Description("Equal for nodes that share a disk, also across processes.")] string Device,
    [OmitNull, Description("Equal for nodes that share a machine.")] string? Host = null);
