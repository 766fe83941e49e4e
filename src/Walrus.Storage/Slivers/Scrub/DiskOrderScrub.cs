using Walrus.Core.Identifiers;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Scrub;

/// <summary>
/// Scrubs an embedded store one segment at a time. Finding the records that a suspect segment should contain requires a scan of the index,
/// so suspect segments are collected and checked in a single scan.
/// </summary>
internal sealed class DiskOrderScrub(ISliverStore store, IStorageDevice device, StoreWriter writer) : IScrubWalk
{
    private const int PageSize = 256;

    // The maximum number of further segments that are scrubbed before a suspect segment is checked. This takes nine hours at the default
    // rate.
    private const int MaxSuspectDelay = 1024;

    // The rate limit counts each blob lookup as this many bytes.
    private const int BytesPerLookup = 1 << 10;

    private readonly EvidenceSlots _slots = new(device, "scrub");
    private ulong _saves;

    public async ValueTask<ScrubCursor> LoadAsync(CancellationToken cancellationToken)
    {
        if (await _slots.FindNewestAsync(cancellationToken) is not { } saved)
            return new ScrubCursor();
        _saves = saved.Number;
        return ScrubCursor.Parse(saved.Bytes, store.StoreId);
    }

    // Save the cursor through the write queue, which rejects work once the store is closed. After the store closes, a different disk may be
    // mounted at its folder, and the cursor must not be written there.
    public ValueTask SaveAsync(ScrubCursor cursor) => writer.Queue.RunAsync(() => _slots.PutAsync(++_saves, cursor.ToBytes(store.StoreId)));

    public async Task<ScrubPass> StepAsync(ScrubPass pass, ScrubCallbacks callbacks, CancellationToken cancellationToken)
    {
        if (writer.Failure is { } failure)
            throw new StoreUnreachableException(failure);
        SliverLog log = writer.Log;
        if (pass.LastSegment == 0)
            pass = pass with { LastSegment = log.End.Segment };
        LogSegment? next = log.FindFirst(pass.Segment + 1, pass.LastSegment);
        if (pass.Suspects is [uint oldest, ..] && (next is null || pass.Segment - oldest >= MaxSuspectDelay))
            return await CheckSuspectsAsync(pass, callbacks, cancellationToken);
        if (next is null)
            return pass with { IsComplete = true };

        SegmentCheck check = new(store, writer, log, next, callbacks);
        try
        {
            if (!await check.RunAsync(cancellationToken))
                pass = pass with { Suspects = pass.Suspects.Add(next.Number) };
        }
        catch (StoreUnreachableException exception)
        {
            pass = pass with { Skipped = exception.Message };
        }

        return pass with { Segment = next.Number, Totals = pass.Totals.Plus(check.Totals) };
    }

    private async Task<ScrubPass> CheckSuspectsAsync(ScrubPass pass, ScrubCallbacks callbacks, CancellationToken cancellationToken)
    {
        if (store.ListBlobs(pass.After, PageSize) is not { Count: > 0 } page)
            return pass with { Suspects = [], After = null };
        long damaged = 0;
        foreach (BlobId blob in page)
        {
            List<IndexRow> rows = writer.Index.Query(blob, static (contents, blob) => contents.Catalog.EntriesOf(blob));
            rows.RemoveAll(row => !pass.Suspects.Contains(row.Location.Segment));
            try
            {
                damaged += rows.Count == 0 ? 0 : await new BlobCheck(store, writer, blob, callbacks).RunAsync(rows, cancellationToken);
            }
            catch (Exception ex) when (ex is StoreUnreachableException or StoreUnwritableException or IOException)
            {
                pass = pass with { Skipped = ex.Message };
            }
        }

        await callbacks.OnRead(page.Count * BytesPerLookup, cancellationToken);
        return pass with { After = page[^1], Totals = pass.Totals.Plus(new ScrubReport(damaged, Bytes: 0, damaged)) };
    }
}
