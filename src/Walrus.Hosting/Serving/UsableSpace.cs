using Walrus.Client.Text;
using Walrus.Hosting.Hardware;

namespace Walrus.Hosting.Serving;

/// <summary>Explains how much of each disk can be used, if the disks do not fill evenly.</summary>
internal static class UsableSpace
{
    private const double NearlyAll = 0.9;

    /// <summary>Returns a line for each disk, and then the reasons. Returns no lines if nearly all of each disk is usable.</summary>
    /// <param name="disks">The listed disks, without the nodes that are leaving.</param>
    public static string[] Describe(KnownDisk[] disks)
    {
        Dictionary<string, double> spaces = disks.SelectMany(static disk => disk.Nodes).Distinct().ToDictionary(
            static node => node, node => disks.Where(disk => disk.Nodes.Contains(node)).Sum(ShareOf));
        if (spaces.Count == 0)
            return [];
        (string smallest, double limit) = spaces.MinBy(static node => node.Value);
        if (limit == 0 || disks.All(disk => MeasureUsable(disk) >= NearlyAll * disk.Size))
            return [];

        List<string> lines =
            [.. disks.Select(disk => $"{HumanText.Size(MeasureUsable(disk))} of {HumanText.Size(disk.Size)} on {disk.Folder}")];
        string folders = string.Join(" and ", disks.Where(disk => disk.Nodes.Contains(smallest)).Select(static disk => disk.Folder));
        if (spaces.Values.Any(space => limit < NearlyAll * space))
            lines.Add($"Every node stores the same share, and {smallest} has only {HumanText.Size(limit)}, on {folders}.");
        if (disks.Any(static disk => disk.Nodes is []))
            lines.Add("A disk stays unused if it is too small for the share of a node.");
        return [.. lines];

        double MeasureUsable(KnownDisk disk) => disk.Nodes.Sum(node => ShareOf(disk) * limit / spaces[node]);

        static double ShareOf(KnownDisk disk) => (double)disk.Size / disk.Nodes.Length;
    }
}
