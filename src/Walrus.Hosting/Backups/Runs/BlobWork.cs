using System.Threading.RateLimiting;
using Walrus.Runtime.Http;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>Works on several blobs at once, but on few large ones, because each needs a temporary file of its size.</summary>
internal static class BlobWork
{
    public const int AtOnce = 16;

    private const int MebibytesAtOnce = 256;

    public static async Task ForEachAsync(
        IEnumerable<IndexedBlob> blobs, Func<IndexedBlob, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        await using ConcurrencyLimiter room = Limiters.Create(MebibytesAtOnce, waiting: int.MaxValue);
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(blobs, parallel, async (blob, stop) =>
        {
            using RateLimitLease lease = await room.AcquireAsync((int)Math.Clamp(blob.Blob.Size >> 20, 1, MebibytesAtOnce), stop);
            await work(blob, stop);
        });
    }
}
