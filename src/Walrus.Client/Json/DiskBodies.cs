using System.ComponentModel;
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
    [OmitNull, Description("Only for the server's own user, on loopback.")] string? Folder)
{
    public const string Ok = "ok", Full = "full", ReadOnly = "read-only", Failed = "failed", Missing = "missing";
    public const string Hung = "hung", Emptying = "emptying", Empty = "empty";

    public bool IsInUse() => State is not (Failed or Missing or Empty);

    public string DescribeState(Func<ulong, string> size) => State
        + ((ulong)LeavingBytes == 0 ? "" : $", {size(LeavingBytes)} to move")
        + (DamagedRecords == 0 ? "" : $", {RoundText.Count(DamagedRecords, "damaged record")}");
}

/// <summary>Indicates that a node stores slivers on a physical disk.</summary>
internal sealed record NodeDeviceBody(
    string Node,
    [Description("Equal for nodes that share a disk, also across processes.")] string Device,
    [OmitNull, Description("Equal for nodes that share a machine.")] string? Host = null);
