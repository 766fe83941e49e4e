using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers.Index;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Slivers;

/// <summary>
/// Saves entries whose payload is intact although their record is not, by appending them to the log again. They stay readable meanwhile,
/// and no other node is needed.
/// </summary>
internal static class EntryRescue
{
    /// <summary>Copies those of a blob's entries that can be read, and returns their number. The caller flushes the store.</summary>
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
