namespace Walrus.Benchmarks.Network;

/// <summary>The results for the codec alone.</summary>
/// <param name="Encode">The CPU time to encode a blob.</param>
/// <param name="Verify">The CPU time to verify all slivers of a blob.</param>
/// <param name="BlobsPerSecond">The number of blobs encoded and verified per second on all processors.</param>
internal sealed record CodecFigures(TimeSpan Encode, TimeSpan Verify, double BlobsPerSecond);

/// <summary>The results of one write round, and of writing the same slivers directly to sliver stores and to plain files.</summary>
/// <param name="Blobs">The number of blobs stored.</param>
/// <param name="BlobBytes">The total size of the blobs.</param>
/// <param name="SegmentBytes">The number of bytes by which the nodes' segment files grew.</param>
/// <param name="Cost">The elapsed time and the server's CPU time.</param>
/// <param name="SliverBytes">The total size of the slivers.</param>
/// <param name="Alone">The time to write the slivers to ten sliver stores.</param>
/// <param name="Disk">The time to write the slivers to ten plain files.</param>
internal sealed record StoreFigures(
    int Blobs, long BlobBytes, long SegmentBytes, ServerCost Cost, long SliverBytes, TimeSpan Alone, TimeSpan Disk)
{
    public double BlobRate => BlobBytes / Cost.Wall.TotalSeconds / 1e6;

    public double SegmentRate => SegmentBytes / Cost.Wall.TotalSeconds / 1e6;

    public double StoreRate => SliverBytes / Alone.TotalSeconds / 1e6;

    public double DiskRate => SliverBytes / Disk.TotalSeconds / 1e6;

    /// <summary>How many times faster the disk is than the nodes' stores alone.</summary>
    public double StoreRatio => DiskRate / StoreRate;

    /// <summary>How many times faster the disk is than the whole network.</summary>
    public double Ratio => DiskRate / SegmentRate;

    public double CpuPerBlob => Cost.Cpu.TotalSeconds / Blobs;
}

/// <summary>The results for writes or reads of one blob size.</summary>
/// <param name="Size">The blob size in bytes.</param>
/// <param name="NodesDown">The number of stopped storage nodes.</param>
/// <param name="Count">The number of requests in the concurrent phase.</param>
/// <param name="Together">The elapsed time and the server's CPU time for the concurrent phase.</param>
/// <param name="Singles">The sorted latencies of the sequential requests.</param>
/// <param name="PeakMemory">The server's peak resident memory during the measurement, in bytes.</param>
internal sealed record RequestFigures(int Size, int NodesDown, int Count, ServerCost Together, TimeSpan[] Singles, long PeakMemory)
{
    public double BlobsPerSecond => Count / Together.Wall.TotalSeconds;

    public double Rate => (double)Size * Count / Together.Wall.TotalSeconds / 1e6;

    public double MedianMs => Singles[Singles.Length / 2].TotalMilliseconds;

    public double P99Ms => Singles[Singles.Length * 99 / 100].TotalMilliseconds;

    public double CpuMs => Together.Cpu.TotalMilliseconds / Count;
}
