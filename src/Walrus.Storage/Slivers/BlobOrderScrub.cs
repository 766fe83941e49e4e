using System.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>Scrubs a store that is not on a local disk, in the order of blob ids. Its cursor is not saved.</summary>
internal sealed class BlobOrderScrub(ISliverStore store) : IScrubWalk
{
    private const int PageSize = 256;

    public async Task<ScrubPass> StepAsync(ScrubPass pass, ScrubCallbacks callbacks, CancellationToken cancellationToken)
    {
        if (store.ListBlobs(pass.After, PageSize) is not { Count: > 0 } page)
            return pass with { IsComplete = true };
        ScrubReport totals = pass.Totals;
        foreach (EntryKey key in page.SelectMany(EntriesOf))
            totals = totals.Plus(await CheckAsync(store, key, callbacks, cancellationToken));
        return pass with { Totals = totals, After = page[^1] };
    }

    /// <summary>Reads one entry through the normal read path, so that the store drops it if it is damaged.</summary>
    public static async Task<ScrubReport> CheckAsync(
        ISliverStore store, EntryKey key, ScrubCallbacks callbacks, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ScrubReport found;
        try
        {
            using IMemoryOwner<byte>? bytes = key.IsMetadata
                ? await store.ReadMetadataAsync(key.Blob, cancellationToken)
                : await store.ReadSliverAsync(key.ToSliverKey(), cancellationToken);
            found = new ScrubReport(Entries: bytes is null ? 0 : 1, bytes?.Memory.Length ?? 0, Damaged: 0);
        }
        catch (SliverCorruptedException exception)
        {
            await callbacks.OnDamaged(exception, cancellationToken);
            found = new ScrubReport(Entries: 1, Bytes: 0, Damaged: 1);
        }

        await callbacks.OnRead(found.Bytes, cancellationToken);
        return found;
    }

    private IEnumerable<EntryKey> EntriesOf(BlobId blob) =>
        store.ListSlivers(blob).Select(EntryKey.Sliver).Append(EntryKey.Metadata(blob));
}
