using System.Globalization;
using Walrus.Benchmarks.Features.Rig;
using Walrus.Support;

namespace Walrus.Benchmarks.Features;

/// <summary>Times every feature through every interface, with a small input, a large one and one ten times larger.</summary>
internal static class FeatureBenchmark
{
    private static readonly Feature[] All =
    [
        .. HttpRows.All, .. S3Rows.All, .. DotNetRows.All, .. CommandRows.All, .. TypeScriptRows.All, .. PageRows.All,
        .. ServerRows.All, .. TestNetworkRows.All,
    ];

    public static async Task<int> RunAsync(string[] args)
    {
        Feature[] selected = [.. All.Where(feature => args.Length == 1 || args.Skip(1).Any(feature.Name.StartsWith))];
        if (selected.Length == 0 || !int.TryParse(args[0], CultureInfo.InvariantCulture, out int port) || !OperatingSystem.IsLinux())
        {
            Console.Error.WriteLine("Usage, on Linux: features FIRST-PORT [GROUP...]");
            Console.Error.WriteLine($"The groups are {string.Join(", ", All.Select(static feature => feature.Name))}.");
            return 2;
        }

        using TemporaryFolder folder = new();
        await using Bench bench = new(folder.Path, port);
        Console.WriteLine(Row.Header);
        bool hasPassed = true;
        foreach (Feature feature in selected)
            hasPassed &= await PrintAsync(bench, feature);
        return hasPassed ? 0 : 1;
    }

    private static async Task<bool> PrintAsync(Bench bench, Feature feature)
    {
        List<Measurement> measurements = [];
        try
        {
            foreach (int size in feature.Sizes.All)
            {
                using Trial trial = new(bench, size, measurements.Add);
                await feature.RunAsync(trial);
            }
        }
        catch (Exception failure)
        {
            Console.WriteLine($"| **{feature.Name}** | | | | | | | **failed** |");
            Console.Error.WriteLine(failure);
            return false;
        }

        Console.WriteLine($"| **{feature.Name}**: {feature.Sizes} | | | | | | | |");
        foreach (Measurement[] row in measurements.GroupBy(static found => found.Name).Select(static group => group.ToArray()))
            Console.WriteLine(new Row(row[0], row[1], row[2]));
        return true;
    }
}
