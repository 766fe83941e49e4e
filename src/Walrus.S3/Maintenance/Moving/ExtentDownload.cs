using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>Collects the verified, stored bytes of the extents for one new blob. Neighbors in a pack are read together.</summary>
internal sealed class ExtentDownload(ContentReader reader, SpoolSpace space) : IAsyncDisposable
{
    private const int MemoryBytes = 32 << 20;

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
                foreach (ExtentRun run in ExtentRun.Split(ofBlob))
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

    private async Task ReadRunAsync(ExtentRun run, CancellationToken cancellationToken)
    {
        if (run.Extents is [{ Data: { } data } pending])
        {
            Extents.Add(pending);
            Contents.Add(new MemoryBlobSource(data));
            return;
        }

        (long start, Extent all) = (_spool.Length, run.Whole);
        ByteSink append = bytes => _spool.WriteAsync(bytes, cancellationToken);
        await reader.CopyStoredAsync(all, new ByteRange(0, all.Length), append, cancellationToken);
        Extents.AddRange(run.Extents);
        Contents.AddRange(run.Extents.Select(extent => new Slice(_spool, start + run.OffsetOf(extent), extent.Length)));
    }

    private sealed class Slice(BlobSpool spool, long start, long length) : IBlobSource
    {
        public long Length => length;

        public void Read(long offset, Span<byte> destination) => spool.Read(start + offset, destination);
    }
}
