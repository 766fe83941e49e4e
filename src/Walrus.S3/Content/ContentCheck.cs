using Walrus.Client.Reading;
using Walrus.Core;
using Walrus.Runtime.Http;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Reads extents from the network during one audit, and verifies them against their blob ids. As a side effect, the nodes detect any damage
/// in the slivers that are read.
/// </summary>
internal sealed class ContentCheck(CatalogDatabase catalog, ContentReader reader, TimeProvider time, long bytesPerSecond)
{
    private const int MaxResults = 100_000;

    // Maps each extent to its read error, or to null if the read succeeded. An extent shared by several objects is thus read only once.
    private readonly Dictionary<long, string?> _results = [];
    private long _readBytes;

    /// <summary>The total size of the extents that have been tried so far.</summary>
    public long ReadBytes => Volatile.Read(ref _readBytes);

    /// <summary>Returns the reason why the last <c>ReadAsync</c> call could not read an extent, or null if there was no failure.</summary>
    public string? FindFailure(long extent) => _results.GetValueOrDefault(extent);

    /// <summary>Reads the extents, and pauses after each read to stay within the rate limit. Neighbors in a pack share a read.</summary>
    public async Task ReadAsync(IEnumerable<Extent> extents, CancellationToken cancellationToken)
    {
        if (_results.Count > MaxResults)
            _results.Clear();
        IEnumerable<Extent> unread = extents.DistinctBy(static extent => extent.Id).Where(extent => !_results.ContainsKey(extent.Id));
        foreach (ExtentRun planned in ExtentRun.Split(unread))
        {
            // The extents may have moved, or been deleted, while earlier ones were read.
            List<Extent> current = await catalog.QueryAsync(db => db.FindExtentsAsync([.. planned.Extents.Select(static of => of.Id)]));
            foreach (ExtentRun run in ExtentRun.Split(current.Where(static extent => extent.Location is not null)))
                await ReadAndRestAsync(run, cancellationToken);
        }
    }

    private async Task ReadAndRestAsync(ExtentRun run, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        // If a run cannot be read, some of its files may still be readable.
        bool isRead = run.Extents.Count > 1 && await TryReadAsync(run.Whole, cancellationToken) is null;
        foreach (Extent extent in run.Extents)
            _results[extent.Id] = isRead ? null : await TryReadAsync(extent, cancellationToken);
        TimeSpan rest = TimeSpan.FromSeconds((double)run.Whole.Length / bytesPerSecond) - time.GetElapsedTime(started);
        Task resting = rest > TimeSpan.Zero ? Task.Delay(rest, time, cancellationToken) : Task.CompletedTask;
        Interlocked.Add(ref _readBytes, run.Extents.Sum(static extent => extent.Length));
        await resting;
    }

    private async Task<string?> TryReadAsync(Extent extent, CancellationToken cancellationToken)
    {
        try
        {
            await reader.CopyStoredAsync(extent, new ByteRange(0, extent.Length), static _ => ValueTask.CompletedTask, cancellationToken);
            return null;
        }
        catch (Exception ex) when (ex is BlobUnavailableException or RefusalException or ProtocolException)
        {
            return ex.Message;
        }
    }
}
