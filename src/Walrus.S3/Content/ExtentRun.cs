using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Neighbors in a pack, which are read together. Any other extent is a run of its own.</summary>
internal sealed class ExtentRun(Extent first)
{
    private const int MaxGapBytes = 64 << 10;

    public List<Extent> Extents { get; } = [first];

    /// <summary>An extent that spans the run. If it spans several, it has no id, so that a read does not follow the first.</summary>
    public Extent Whole => Extents.Count == 1 ? first : first with { Id = 0, Length = End - StartOf(first) };

    private long End => StartOf(Extents[^1]) + Extents[^1].Length;

    public static List<ExtentRun> Split(IEnumerable<Extent> extents) =>
        [.. extents.GroupBy(static extent => extent.Location?.Object).SelectMany(SplitBlob)];

    /// <summary>Returns where an extent begins in <see cref="Whole"/>.</summary>
    public long OffsetOf(Extent extent) => StartOf(extent) - StartOf(first);

    private static List<ExtentRun> SplitBlob(IEnumerable<Extent> ofBlob)
    {
        List<ExtentRun> runs = [];
        foreach (Extent extent in ofBlob.OrderBy(StartOf))
        {
            if (extent.Location?.Offset is { } start && runs is [.., var last] && start - last.End <= MaxGapBytes)
                last.Extents.Add(extent);
            else
                runs.Add(new ExtentRun(extent));
        }

        return runs;
    }

    private static long StartOf(Extent extent) => extent.Location?.Offset ?? 0;
}
