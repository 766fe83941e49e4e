using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers.Embedded;

/// <summary>
/// Repairs log entries that are damaged only outside their payload. Each intact payload is appended to the log again. The entries stay
/// readable meanwhile, and no data from other nodes is needed.
/// </summary>
internal static class EntryRescue
{
    /// <summary>
    /// Appends the given entries to the log again, and returns how many it appended. Skips entries that are too damaged to repair. The
    /// caller must flush the store.
    /// </summary>
    /// <exception cref="StoreUnwritableException">The disk rejects the copies.</exception>
    /// <exception cref="IOException">An entry cannot be read.</exception>
    public static async ValueTask<int> RescueAsync(this StoreWriter writer, BlobId blob, IEnumerable<IndexRow> rows)
    {
        SliverLog log = writer.Log;
        List<RecordCopy> copies = [];
        try
        {
            foreach ((uint slot, LogLocation location) in rows)
            {
                if (log.Find(location.Segment) is { } segment
                    && await RecordCopy.SalvageAsync(segment, new EntryKey(blob, slot), location, log.Seed) is { } copy)
                    copies.Add(copy);
            }

            if (copies is [])
                return 0;
            int rescued = (await RecordCopy.AppendAsync(writer, log, copies)).Count(static entry => entry.Kind == LogRecordKind.Put);
            writer.CountDamaged(rescued);
            return rescued;
        }
        finally
        {
            copies.ForEach(static copy => copy.Dispose());
        }
    }
}
