using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>Collects the verified, stored bytes of the extents for one new blob. Neighbors in a pack are read together.</summary>
internal sealed class ExtentDownload(ContentReader reader, SpoolSpace space) : IAsyncDisposable
{
    private const int MemoryBytes = 32 << 20, MaxGapBytes = 64 << 10;

    private readonly BlobSpool _spool = new(space, MemoryBytes);

    /// <summary>The extents that could be read.</summary>
    public List<Extent> Extents { get; } = [];

    /// <summary>The bytes of each of <see cref="Extents"/>.</summary>
    public List<IBlobSource> Contents { get; } = [];

    /// <summary>Reads the extents, and returns one exception for each blob that is unreadable.</summary>
    public async Task<List<Exception>> ReadAsync(IEnumerable<Extent> extents, CancellationToken cancellationToken)
    {
        List<Exception> failures = [];
        foreach (IEnumerable<Extent> ofBlob in extents.GroupBy(static extent => extent.Location?.Object))
        {
            try
            {
                foreach (List<Extent> run in SplitIntoRuns(ofBlob))
                    await ReadRunAsync(run, cancellationToken);
            }
            catch (Exception ex) when (ContentReader.IsUnreadable(ex))
            {
                failures.Add(ex);
            }
        }

        return failures;
    }

    public ValueTask DisposeAsync() => _spool.DisposeAsync();

    private static long StartOf(Extent extent) => extent.Location?.Offset ?? 0;

    private static long EndOf(Extent extent) => StartOf(extent) + extent.Length;

    private static List<List<Extent>> SplitIntoRuns(IEnumerable<Extent> ofBlob)
    {
        List<List<Extent>> runs = [];
        foreach (Extent extent in ofBlob.OrderBy(StartOf))
        {
            if (extent.Location?.Offset is { } start && runs is [.., var last] && start - EndOf(last[^1]) <= MaxGapBytes)
                last.Add(extent);
            else
                runs.Add([extent]);
        }

        return runs;
    }

    private async Task ReadRunAsync(List<Extent> run, CancellationToken cancellationToken)
    {
        if (run is [{ Data: { } data } pending])
        {
            Extents.Add(pending);
            Contents.Add(new MemoryBlobSource(data));
            return;
        }

        // A run has no id, because the reader must not follow its first extent to another blob.
        long shift = _spool.Length - StartOf(run[0]);
        Extent all = run is [var only] ? only : run[0] with { Id = 0, Length = EndOf(run[^1]) - StartOf(run[0]) };
        ByteSink append = bytes => _spool.WriteAsync(bytes, cancellationToken);
        await reader.CopyStoredAsync(all, new ByteRange(0, all.Length), append, cancellationToken);
        Extents.AddRange(run);
        Contents.AddRange(run.Select(extent => new Slice(_spool, shift + StartOf(extent), extent.Length)));
    }

    private sealed class Slice(BlobSpool spool, long start, long length) : IBlobSource
    {
        public long Length => length;

        public void Read(long offset, Span<byte> destination) => spool.Read(start + offset, destination);
    }
}
