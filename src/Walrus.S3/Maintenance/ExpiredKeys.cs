using Microsoft.Extensions.Logging;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Sightings = System.Collections.Generic.Dictionary<string, System.DateTimeOffset>;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Deletes access keys that have been expired for long. The time counts from when this catalog noticed, and not from a key's end, because
/// an old backup brings back ends that were extended later.
/// </summary>
internal sealed partial class ExpiredKeys(
    CatalogDatabase catalog, ProgressTable progress, AccessKeys keys, KeyMonitor monitor, NetworkClock clock, ILogger<ExpiredKeys> logger)
{
    private const int KeysPerStep = 500;

    // For this long, the operator can see why an application is refused, and extend its key.
    private static readonly TimeSpan Grace = TimeSpan.FromDays(30);
    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    private DateTimeOffset _finishedAt;

    /// <summary>Deletes some of the keys that are due, and returns their number.</summary>
    public async Task<int> DeleteDueAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.Calendar.Earliest;
        if (monitor.FirstEnd is not { } first || first > now || (now - _finishedAt).Duration() < Period)
            return 0;

        S3KeyBody[] due = await FindDueAsync(now, cancellationToken);
        List<StoredKey> deleted = due is [] ? [] : await catalog.WriteAsync(db => DeleteAsync(db, due), cancellationToken);
        foreach (StoredKey key in deleted)
        {
            keys.Forget(key.Id);
            LogDeleted(key.Id, key.User);
        }

        if (due.Length < KeysPerStep)
            _finishedAt = now;
        return deleted.Count;
    }

    /// <summary>A key that gets another end also gets another entry.</summary>
    private static string EntryOf(S3KeyBody key) => FormattableString.Invariant($"{key.AccessKey} {key.Expires?.ToUnixTimeSeconds()}");

    /// <summary>Leaves out each user's last key. The user would end with it, and uploads whose ACL names the user would fail.</summary>
    private static IEnumerable<S3KeyBody> SelectSpare(IEnumerable<S3KeyBody> all) =>
        from key in all
        orderby key.Expires ?? DateTimeOffset.MaxValue
        group key by key.User into ofUser
        from spare in ofUser.SkipLast(ofUser.Key == S3Setup.RootUser ? 0 : 1)
        select spare;

    private async Task<S3KeyBody[]> FindDueAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        (Sightings? saved, long stamp) = await progress.ReadAsync<Sightings>(ProgressTable.ExpiredKeys);
        saved ??= [];
        IEnumerable<S3KeyBody> stored = (await catalog.QueryAsync(AccessKeyTable.ListKeysAsync)).Select(keys.Describe);
        S3KeyBody[] expired = [.. SelectSpare(stored).Where(key => key.HasExpired(now))];
        var noticed = expired.Select(EntryOf).ToDictionary(static entry => entry, entry => saved.GetValueOrDefault(entry, now));
        if (!noticed.Keys.All(saved.ContainsKey))
            await progress.SaveAsync(ProgressTable.ExpiredKeys, stamp, noticed, cancellationToken);
        return [.. expired.Where(key => now - noticed[EntryOf(key)] >= Grace).Take(KeysPerStep)];
    }

    private async Task<List<StoredKey>> DeleteAsync(SqlSession db, S3KeyBody[] due)
    {
        List<StoredKey> unchanged = [];
        foreach (S3KeyBody listed in due)
        {
            // The key may have been extended since it was listed.
            if (await db.FindAccessKeyAsync(listed.AccessKey) is { } key && keys.Describe(key).Expires == listed.Expires)
                unchanged.Add(key);
        }

        await db.RevokeExpiredKeysAsync(unchanged);
        return unchanged;
    }

    [LoggerMessage(1, LogLevel.Information, "Deleted the expired access key {AccessKey} of the user '{User}'.")]
    private partial void LogDeleted(string accessKey, string user);
}
