using System.Data.Common;
using System.Text.Json;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>An event with its sequence number, which grows with every change and is the same for all its recipients.</summary>
internal sealed record StoredEvent(long Sequence, long Bucket, ObjectEvent Event)
{
    public const string Columns = "sequence, bucket, document";

    public static StoredEvent Read(DbDataReader row) =>
        new(row.GetInt64(0), row.GetInt64(1), JsonSerializer.Deserialize(row.GetString(2), StoredJson.Default.ObjectEvent)!);

    public string Encode() => JsonSerializer.Serialize(Event, StoredJson.Default.ObjectEvent);
}

/// <summary>The buckets that a listener covers: one bucket, all buckets of one owner, or all buckets.</summary>
internal readonly record struct FeedScope(long Bucket, string Owner)
{
    public const long AnyBucket = 0;
    public const string AnyOwner = "";

    public bool Covers(Bucket bucket) => Covers(bucket.Id, bucket.Owner);

    public bool Covers(StoredEvent stored) => Covers(stored.Bucket, stored.Event.Owner);

    private bool Covers(long bucket, string owner) => (Bucket == AnyBucket || Bucket == bucket) && (Owner == AnyOwner || Owner == owner);
}

/// <summary>
/// The table <c>event_feed</c>, through which the listeners of every process see recent changes. Writers append to it only for the buckets
/// in the table <c>listened_bucket</c>. Snapshots and backups contain neither table.
/// </summary>
internal static class EventFeedTable
{
    /// <summary>Selects the last sequence number, with the scope and the end of each subscription.</summary>
    public const string StateQuery = "SELECT last_event, l.bucket, l.owner, l.ends FROM state LEFT JOIN listened_bucket l ON 1 = 1";

    public static string Create(ISqlEngine engine) => $"""
        ALTER TABLE state ADD COLUMN last_event bigint NOT NULL DEFAULT 0;
        CREATE TABLE listened_bucket (bucket bigint NOT NULL, owner text NOT NULL, ends bigint NOT NULL, PRIMARY KEY (bucket, owner));
        CREATE TABLE event_feed (sequence {engine.Id}, bucket bigint NOT NULL, document text NOT NULL)
        """;

    public static Task<long> ReadLastSequenceAsync(this SqlSession db) => db.NumberAsync("SELECT last_event FROM state");

    public static void SaveLastSequence(this SqlSession db, long sequence) => db.Execute("UPDATE state SET last_event = $1", sequence);

    /// <summary>Makes writers append the changes in a scope to the feed until at least the given time.</summary>
    public static void Subscribe(this SqlSession db, FeedScope scope, DateTimeOffset ends) => db.Execute(
        "INSERT INTO listened_bucket AS l VALUES ($1, $2, $3) ON CONFLICT (bucket, owner) DO UPDATE SET ends = $3 WHERE l.ends < $3",
        scope.Bucket, scope.Owner, ends);

    public static void AppendToFeed(this SqlSession db, StoredEvent change) =>
        db.Execute("INSERT INTO event_feed VALUES ($1, $2, $3)", change.Sequence, change.Bucket, change.Encode());

    /// <summary>Reads the next events. The same query also returns the highest sequence number assigned so far.</summary>
    public static async Task<(List<StoredEvent> Events, long Head)> ReadFeedAsync(this SqlSession db, long after, int limit)
    {
        List<(StoredEvent? Stored, long Head)> rows = await db.QueryAsync(
            $"""
            SELECT {StoredEvent.Columns}, last_event FROM state
            LEFT JOIN (SELECT {StoredEvent.Columns} FROM event_feed WHERE sequence > $1 ORDER BY sequence LIMIT $2) page ON 1 = 1
            ORDER BY sequence
            """,
            static row => (row.IsDBNull(0) ? null : StoredEvent.Read(row), row.GetInt64(3)), after, limit);
        return ([.. rows.Select(static row => row.Stored).OfType<StoredEvent>()], rows[0].Head);
    }

    /// <summary>Returns whether <see cref="TrimFeed"/> has anything to delete.</summary>
    public static async Task<bool> CanTrimFeedAsync(this SqlSession db, long last, DateTimeOffset now) => await db.NumberAsync(
        "SELECT sequence FROM event_feed WHERE sequence <= $1 UNION ALL SELECT ends FROM listened_bucket WHERE ends < $2 LIMIT 1",
        last, now) != 0;

    /// <summary>Deletes the subscriptions that have ended, and a limited number of the events up to a sequence number.</summary>
    public static void TrimFeed(this SqlSession db, long last, DateTimeOffset now, int limit)
    {
        db.Execute("DELETE FROM listened_bucket WHERE ends < $1", now);
        db.Execute(
            """
            DELETE FROM event_feed WHERE sequence <= (
                SELECT max(sequence) FROM (SELECT sequence FROM event_feed WHERE sequence <= $1 ORDER BY sequence LIMIT $2) oldest)
            """,
            last, limit);
    }
}
