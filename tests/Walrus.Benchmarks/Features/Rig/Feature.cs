namespace Walrus.Benchmarks.Features.Rig;

/// <summary>A group of rows that share their input. It runs once for each size.</summary>
internal sealed record Feature(string Name, Sizes Sizes, Func<Trial, Task> RunAsync);

/// <summary>A small and a large input. The third is ten times the large one. None is a round number or a limit of the product.</summary>
internal sealed record Sizes(int Small, int Large, string Unit)
{
    public static readonly Sizes Bytes = new(1_300, 11_300_000, "bytes");
    public static readonly Sizes Files = new(7, 1_700, "files");
    public static readonly Sizes QuiltFiles = new(3, 19, "files");
    public static readonly Sizes Objects = new(7, 430, "objects");
    public static readonly Sizes Blobs = new(3, 43, "blobs");

    public int[] All => [Small, Large, 10 * Large];

    public override string ToString() => $"{Small:N0}, {Large:N0} and {10 * Large:N0} {Unit}";
}
