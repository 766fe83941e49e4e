using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Deletes access keys that expired long ago. They do not join <see cref="RevokedKeys"/>, where they would displace keys that have leaked.
/// </summary>
internal sealed class ExpiredKeys(CatalogDatabase catalog, AccessKeys keys, KeyMonitor monitor, NetworkClock clock)
{
    private const int KeysPerStep = 500;

    // For this long, the operator can see why an application is refused, and extend its key.
    private static readonly TimeSpan Grace = TimeSpan.FromDays(30);

    /// <summary>Deletes some of the keys that are due, and returns their number.</summary>
    public async Task<int> DeleteDueAsync(CancellationToken cancellationToken)
    {
        if (!IsDue(monitor.FirstEnd))
            return 0;

        string[] due = [.. (await monitor.ListAsync()).Where(key => IsDue(key.Expires)).Select(static key => key.AccessKey)];
        return due is [] ? 0 : await catalog.WriteAsync(db => DeleteAsync(db, due.Take(KeysPerStep)), cancellationToken);
    }

    private bool IsDue(DateTimeOffset? end) => clock.Calendar.Earliest - end >= Grace;

    private async Task<int> DeleteAsync(SqlSession db, IEnumerable<string> ids)
    {
        int deleted = 0;
        foreach (string id in ids)
        {
            // The key may have been extended since it was listed.
            StoredKey? key = await db.FindAccessKeyAsync(id);
            if (key is null || !IsDue(keys.Describe(key).Expires))
                continue;
            await db.TryDeleteKeyAsync(id);
            keys.Forget(id);
            deleted++;
        }

        return deleted;
    }
}
