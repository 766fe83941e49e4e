using System.Diagnostics;

namespace Walrus.Benchmarks.Network;

/// <summary>Measures the time for all nodes to write the slivers of several blobs, without the codec or the network.</summary>
/// <param name="folder">The output folder. It must not exist, and it is deleted after each run.</param>
/// <param name="blob">The slivers to write for every blob.</param>
/// <param name="open">Opens the writer for one node in the specified folder.</param>
internal sealed class Baseline(string folder, ExpandedBlob blob, Func<string, Task<INodeWriter>> open)
{
    /// <summary>The number of bytes written per blob.</summary>
    public long BlobBytes => blob.Length;

    /// <summary>Writes blobs with the specified concurrency, and returns the elapsed time.</summary>
    public async Task<TimeSpan> RunAsync(int blobs, int inFlight)
    {
        List<INodeWriter> nodes = [];
        try
        {
            for (int node = 0; node < blob.Nodes; node++)
                nodes.Add(await open(Path.Combine(folder, $"{node}")));
            long start = Stopwatch.GetTimestamp();
            await Parallel.ForAsync(0, blobs, new ParallelOptions { MaxDegreeOfParallelism = inFlight }, async (number, _) =>
                await Task.WhenAll(nodes.Select((node, index) => Task.Run(() => node.WriteAsync(number, blob.SliversOf(index))))));
            return Stopwatch.GetElapsedTime(start);
        }
        finally
        {
            foreach (INodeWriter node in nodes)
                await node.DisposeAsync();
            if (Directory.Exists(folder))
                Directory.Delete(folder, recursive: true);
        }
    }
}
