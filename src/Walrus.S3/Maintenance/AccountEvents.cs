using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>
/// The position of the next event. <c>LastHash</c> is the previous event's hash, if known, and is used to detect a restored ledger.
/// </summary>
internal sealed record EventCursor(ulong Next, string? LastHash);

/// <summary>Reads the ledger's events to find the objects that the account may have gained or lost.</summary>
internal sealed class AccountEvents(BlobAccount account, LedgerReplica replica, LedgerHistory history)
{
    private const int PageSize = 1000;

    public ulong End => replica.Read(static machine => machine.NextEventPosition);

    public async Task<EventCursor> FindEndAsync(CancellationToken cancellationToken)
    {
        ulong end = End;
        return new EventCursor(end, end > 0 && await TryReadAsync(end - 1, limit: 1, cancellationToken) is [var last] ? Hash(last) : null);
    }

    /// <summary>Whether the cursor belongs to this ledger's history. The replica must be up to date.</summary>
    public async Task<bool> IsValidAsync(EventCursor cursor, CancellationToken cancellationToken)
    {
        if (cursor.LastHash is null)
            return cursor.Next <= End;
        return await TryReadAsync(cursor.Next - 1, limit: 1, cancellationToken) is [var last] && Hash(last) == cursor.LastHash;
    }

    /// <summary>Returns the objects that the next page of events affects, or null if this process does not have those events.</summary>
    public async Task<(ObjectId[] Objects, EventCursor Next)?> ReadPageAsync(EventCursor cursor, CancellationToken cancellationToken)
    {
        if (await TryReadAsync(cursor.Next, PageSize, cancellationToken) is not [.., var last] events)
            return null;
        ObjectId[] objects = [.. events.Select(item => FindSubject(item.Body)).OfType<ObjectId>().Distinct()];
        return (objects, new EventCursor(last.Position + 1, Hash(last)));
    }

    private static string Hash(LedgerEvent item) => Convert.ToHexString(SHA256.HashData(BcsFormat.ToBytes(item)));

    /// <summary>
    /// Returns the object that an event affects. Extensions and expiry are ignored, because renewals correct such rows when they become
    /// due.
    /// </summary>
    private ObjectId? FindSubject(EventBody body) => body switch
    {
        BlobRegistered registered when account.Find(registered.ObjectId) is not null => registered.ObjectId,
        ObjectTransferred moved when moved.Sender == account.Address || moved.Recipient == account.Address => moved.ObjectId,
        BlobDeleted deleted => deleted.ObjectId,
        BlobBurned burned => burned.ObjectId,
        BlobShared shared => shared.ObjectId,
        _ => null,
    };

    private async Task<IReadOnlyList<LedgerEvent>> TryReadAsync(ulong from, int limit, CancellationToken cancellationToken)
    {
        try
        {
            return await history.ReadAsync(from, limit, cancellationToken);
        }
        catch (Exception ex) when (ex is EventsNotKeptException or EventsUnreadableException)
        {
            // The reconciler logs the missing events and runs an audit instead.
            return [];
        }
    }
}
