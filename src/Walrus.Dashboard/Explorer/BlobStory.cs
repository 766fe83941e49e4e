using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Explorer;

/// <summary>The history of a blob, as far as the newest events tell: those that the ledger has in memory.</summary>
public static class BlobStory
{
    /// <summary>Its last events, oldest first. Called under the replica's lock.</summary>
    /// <param name="machine">The ledger.</param>
    /// <param name="blob">The blob.</param>
    /// <param name="most">How many, at most.</param>
    public static IReadOnlyList<LedgerEvent> Of(LedgerMachine machine, BlobId blob, int most)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return [.. machine.Events(machine.FirstRetainedEvent, int.MaxValue).Where(item => SubjectOf(item.Body) == blob).TakeLast(most)];
    }

    /// <summary>
    /// The epoch with whose begin the blob was gone, unless its owner deleted it before; null when the events do not tell.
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

    /// <summary>The blob that an event is about; null when it is about none.</summary>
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
