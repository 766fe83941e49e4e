using Walrus.Client.Health;
using Walrus.Client.Json;

namespace Walrus.Runtime.Operations.Health;

/// <summary>The information about a cluster's disks that is needed to compute the <see cref="Margin"/>.</summary>
/// <param name="Devices">The disks that each node has in service.</param>
internal sealed record DiskLayout(NodeDeviceBody[] Devices)
{
    /// <summary>The layout in which each node counts as one disk.</summary>
    public static readonly DiskLayout Unknown = new([]);

    /// <summary>The nodes that have lost data, and have not finished rebuilding it.</summary>
    public string[] Rebuilding { get; init; } = [];

    /// <summary>Whether a listed disk has failed, is missing or does not respond.</summary>
    public bool HasDiskOut { get; init; }

    /// <summary>Whether a disk is out of service, or a node is still rebuilding lost data.</summary>
    public bool IsIncomplete => HasDiskOut || Rebuilding.Length > 0;

    public static DiskLayout Of(ProcessStatusBody[] processes) => new([.. processes.SelectMany(static process => process.Devices ?? [])])
    {
        Rebuilding =
        [
            .. from process in processes
               from problem in process.Problems
               where problem.Name == Problems.NodeRebuilding.Name
               select problem.Node!,
        ],
        HasDiskOut = processes.SelectMany(static process => process.Disks ?? []).Any(static disk => disk.IsOut()),
    };
}
