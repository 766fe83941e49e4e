using Walrus.Client.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Rewinding;

/// <summary>A key that differs from its state at a rewind's moment.</summary>
/// <param name="Then">The object that the key had at that moment, or null if it had none.</param>
internal sealed record KeyChange(KeyState Now, StoredObject? Then)
{
    /// <summary>Compares a key that was written after the moment. Returns null if it looks as it did then.</summary>
    public static async Task<KeyChange?> FindAsync(SqlSession db, Bucket bucket, string key, S3RewindBody rewind)
    {
        KeyState now = await db.FindKeyAsync(bucket, key);
        StoredObject? old = await db.FindOldVersionAtAsync(bucket, key, rewind.To, rewind.Began);
        StoredObject? then = old is { Summary.IsMarker: false } ? old : null;
        bool isSame = now.Current is { } current && then is not null ? LookAlike(current, then) : now.Current is null && then is null;
        return isSame ? null : new KeyChange(now, then);
    }

    public S3RewoundKey Describe() =>
        new(Now.Key, Then is null ? S3RewoundKey.Hide : Now.Current is null ? S3RewoundKey.BringBack : S3RewoundKey.Replace);

    public S3RewindBody AddTo(S3RewindBody rewind)
    {
        // A snapshot saves the superseded row, the new row, and the row of each extent whose references change.
        long rowBytes = SizeOfRow(Now.Current) + SizeOfRow(Then) + (Then?.Segments.Count() ?? 0) * RowSize.Fixed;
        rewind = rewind with { RowBytes = rewind.RowBytes + rowBytes };
        return Then is null ? rewind with { Hidden = rewind.Hidden + 1 }
            : Now.Current is null ? rewind with { BroughtBack = rewind.BroughtBack + 1 }
            : rewind with { Replaced = rewind.Replaced + 1 };
    }

    /// <summary>Adds a delete marker, or a version that shares the old one's bytes. The old version's own lock is not copied.</summary>
    public async Task ApplyAsync(SqlSession db, DateTimeOffset time, EventOrigin origin)
    {
        if (Then is null)
        {
            await db.DeleteKeyAsync(Now, time, origin);
            return;
        }

        await db.RetainAsync(Then.Segments);
        ObjectSummary summary = Then.Summary with { Modified = time, Superseded = null, Attributes = WithoutLock(Then) };
        ObjectSummary created = await db.PutObjectAsync(Now, new StoredObject(summary, Then.Headers, Then.Parts));
        db.Events.AddCreation(Now.Bucket, EventNames.Copy, created, Then.Headers, origin);
    }

    private static ObjectAttributes WithoutLock(StoredObject version) =>
        version.Summary.Attributes with { Retention = null, LegalHold = null };

    /// <summary>Compares what clients see. The segments may differ, because maintenance encrypts old versions of public objects.</summary>
    private static bool LookAlike(StoredObject left, StoredObject right)
    {
        return Describe(left) == Describe(right) && left.Headers.Count == right.Headers.Count && !left.Headers.Except(right.Headers).Any();

        static (long, string, string, string, string?) Describe(StoredObject version) => (
            version.Summary.Size, version.Summary.ETag, version.Summary.Algorithm.Name, version.Summary.Checksum,
            (WithoutLock(version) with { IsSealed = false, EarliestDate = null }).Encode());
    }

    private long SizeOfRow(StoredObject? version) => version is null ? RowSize.OfMarker(Now.Key) : RowSize.Of(version);
}
