using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Explorer;

/// <summary>Reconstructs a blob's history from the recent events that the ledger holds in memory.</summary>
internal static class BlobStory
{
    /// <summary>Returns a blob's latest events, oldest first. Call this under the replica's lock.</summary>
    /// <param name="most">The maximum number of events.</param>
    public static IReadOnlyList<LedgerEvent> Of(LedgerMachine machine, BlobId blob, int most)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return [.. machine.Events(machine.FirstRetainedEvent, int.MaxValue).Where(item => SubjectOf(item.Body) == blob).TakeLast(most)];
    }

    /// <summary>
    /// Returns the epoch at which the blob expired, or null if its owner deleted it earlier or the events do not show it.
    /// </summary>
    public static Epoch? EndOf(IEnumerable<LedgerEvent> events)
    {
        Dictionary<ObjectId, Epoch> ends = [];
        foreach (EventBody body in events.Select(static item => item.Body))
        {
            if (body is BlobRegistered registered)
                ends[registered.ObjectId] = registered.EndEpoch;
            else if (body is BlobCertified certified)
                ends[certified.ObjectId] = certified.EndEpoch;
            else if (body is BlobDeleted deleted)
                ends.Remove(deleted.ObjectId);
        }

        return ends.Count > 0 ? ends.Values.Max() : null;
    }

    /// <summary>Returns the blob that an event refers to, or null if there is none.</summary>
    public static BlobId? SubjectOf(EventBody body) => body switch
    {
        BlobRegistered e => e.BlobId,
        BlobCertified e => e.BlobId,
        BlobDeleted e => e.BlobId,
        BlobBurned e => e.BlobId,
        BlobShared e => e.BlobId,
        BlobAttributesChanged e => e.BlobId,
        InvalidBlobID e => e.BlobId,
        DenyListBlobDeleted e => e.BlobId,
        PooledBlobRegistered e => e.BlobId,
        PooledBlobCertified e => e.BlobId,
        PooledBlobDeleted e => e.BlobId,
        PooledBlobBurned e => e.BlobId,
        _ => null,
    };
}
