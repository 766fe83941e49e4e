using System.ComponentModel;
using Walrus.Client.Text;

namespace Walrus.Client.Json;

/// <summary>The space that the blobs take on the disks of some nodes.</summary>
internal sealed record OnDiskBody([Description("Includes deleted data that is not reclaimed yet.")] Amount Bytes, int Nodes)
{
    public string Describe(Func<ulong, string> size) => $"{size(Bytes)} on {RoundText.Count(Nodes, "node")}";
}

/// <summary>An estimate of the bytes that can still be stored in large blobs, before encoding.</summary>
internal sealed record RoomBody(
    Amount FullBytes, [OmitNull, Description("Absent if the network takes no compact blobs.")] Amount? CompactBytes = null)
{
    public string Describe(Func<ulong, string> size) =>
        $"{size(FullBytes)} in full blobs{(CompactBytes is { } compact ? $", or {size(compact)} in compact ones" : "")}";
}

/// <summary>The disk space of the nodes of one process.</summary>
internal sealed record ProcessSpaceBody(
    OnDiskBody Used,
    [Description("The shards that its nodes hold.")] int Shards,
    [OmitNull, Description("Absent if the slivers are not on local disks.")] Amount? FreeBytes = null);
