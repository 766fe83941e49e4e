using System.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>The totals of one walk.</summary>
/// <param name="Entries">Metadata and slivers read.</param>
/// <param name="Bytes">Their bytes.</param>
/// <param name="Damaged">Those that were damaged; the store has dropped them.</param>
public sealed record ScrubReport(long Entries, long Bytes, long Damaged);

/// <summary>A store in which entries share headers that no read checks, but without which a rebuilt index would lack them.</summary>
internal interface ISharedHeaders
{
    /// <summary>Drops the entries of a blob whose shared header is damaged, and returns them.</summary>
    ValueTask<List<EntryKey>> DropHeadlessAsync(BlobId blob, CancellationToken cancellationToken);
}

/// <summary>
/// Reads the whole store at a set rate, to find damage while peers can still repair it, and before a reader needs the data.
/// </summary>
/// <param name="store">The store; others may use it concurrently.</param>
/// <param name="options">How fast.</param>
public sealed class SliverScrub(ISliverStore store, ScrubOptions? options = null)
{
    private const int BlobsAtATime = 256;
    private readonly ScrubOptions _options = options ?? new ScrubOptions();

    /// <summary>Walks once over everything that is held when its turn comes.</summary>
    /// <param name="onDamaged">
    /// Called to repair each damaged entry, which the store has dropped. The scrub waits for it, and ends if it throws.
    /// </param>
    /// <param name="cancellationToken">Ends the walk early.</param>
    public async Task<ScrubReport> RunAsync(
        Func<SliverCorruptedException, CancellationToken, ValueTask> onDamaged, CancellationToken cancellationToken)
    {
        var report = new ScrubReport(0, 0, 0);
        var pace = new ReadPace(_options);
        for (BlobId? after = null; store.ListBlobs(after, BlobsAtATime) is { Count: > 0 } page; after = page[^1])
        {
            foreach (BlobId blob in page)
                report = await CheckHeadersAsync(blob, report, onDamaged, cancellationToken);
            foreach (EntryKey key in page.SelectMany(EntriesOf))
            {
                cancellationToken.ThrowIfCancellationRequested();
                long before = report.Bytes;
                report = await ReadAsync(key, report, onDamaged, cancellationToken);
                await pace.KeepAsync(report.Bytes - before, cancellationToken);
            }
        }
        return report;
    }

    private IEnumerable<EntryKey> EntriesOf(BlobId blob) =>
        store.ListSlivers(blob).Select(EntryKey.Sliver).Append(EntryKey.Metadata(blob));

    private async Task<ScrubReport> CheckHeadersAsync(
        BlobId blob, ScrubReport report, Func<SliverCorruptedException, CancellationToken, ValueTask> onDamaged,
        CancellationToken cancellationToken)
    {
        List<EntryKey> dropped = store is ISharedHeaders headers ? await headers.DropHeadlessAsync(blob, cancellationToken) : [];
        foreach (EntryKey key in dropped)
            await onDamaged(key.Corrupted(null), cancellationToken);
        return report with { Entries = report.Entries + dropped.Count, Damaged = report.Damaged + dropped.Count };
    }

    private async Task<ScrubReport> ReadAsync(
        EntryKey key, ScrubReport report, Func<SliverCorruptedException, CancellationToken, ValueTask> onDamaged,
        CancellationToken cancellationToken)
    {
        try
        {
            using IMemoryOwner<byte>? bytes = key.IsMetadata
                ? await store.ReadMetadataAsync(key.Blob, cancellationToken)
                : await store.ReadSliverAsync(key.ToSliverKey(), cancellationToken);
            return bytes is null ? report : report with { Entries = report.Entries + 1, Bytes = report.Bytes + bytes.Memory.Length };
        }
        catch (SliverCorruptedException damage)
        {
            await onDamaged(damage, cancellationToken);
            return report with { Entries = report.Entries + 1, Damaged = report.Damaged + 1 };
        }
    }
}
