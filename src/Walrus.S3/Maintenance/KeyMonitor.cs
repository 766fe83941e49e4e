using System.Collections.Concurrent;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using KeyUses = System.Collections.Generic.Dictionary<string, System.DateTimeOffset>;

namespace Walrus.S3.Maintenance;

/// <summary>Records about when each access key was last used, and gives notice in the outlook before a key expires.</summary>
internal sealed class KeyMonitor(CatalogDatabase catalog, ProgressTable progress, AccessKeys keys, NetworkClock clock) : IOutlookSource
{
    // A use is saved only if the saved one is this much older, so that reads hardly ever cause a write.
    private static readonly TimeSpan Precision = TimeSpan.FromHours(1);
    private static readonly TimeSpan Century = TimeSpan.FromDays(36_500);

    private readonly ConcurrentDictionary<string, DateTimeOffset> _used = [];
    private volatile DateTimeOffset[] _ends = [];

    /// <summary>The earliest end of a key in the last listing, or null if no key has one.</summary>
    public DateTimeOffset? FirstEnd => _ends is [var first, ..] ? first : null;

    public void RecordUse(string accessKey, DateTimeOffset now) => _used[accessKey] = now;

    /// <summary>Lists all keys with their last use. Call it after a change too, because it updates the outlook.</summary>
    public async Task<S3KeyBody[]> ListAsync() => await ListAsync((await progress.ReadAsync<KeyUses>(ProgressTable.KeyUses)).Value);

    /// <summary>Updates the outlook, and saves the uses that the catalog does not have yet.</summary>
    public async Task MeasureAsync()
    {
        (KeyUses? saved, long stamp) = await progress.ReadAsync<KeyUses>(ProgressTable.KeyUses);
        S3KeyBody[] used = Array.FindAll(await ListAsync(saved), static key => key.LastUsed is not null);
        if (!used.Any(key => key.LastUsed - (Find(saved, key) ?? DateTimeOffset.MinValue) > Precision))
            return;
        KeyUses uses = [];
        Array.ForEach(used, key => uses[key.AccessKey] = key.LastUsed!.Value);
        await progress.SaveAsync(ProgressTable.KeyUses, stamp, uses, CancellationToken.None);
    }

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset now = clock.Calendar.GetUtcNow();
        DateTimeOffset[] ends = Array.FindAll(_ends, end => end > now);
        return ValueTask.FromResult<IReadOnlyList<OutlookEntry>>(ends is [var first, ..] ? [Describe(first - now, ends.Length)] : []);
    }

    private static DateTimeOffset? Find(IReadOnlyDictionary<string, DateTimeOffset>? uses, S3KeyBody key) =>
        uses?.TryGetValue(key.AccessKey, out DateTimeOffset time) == true ? time : null;

    private async Task<S3KeyBody[]> ListAsync(KeyUses? saved)
    {
        S3KeyBody[] all = [keys.Root, .. keys.Declared, .. (await catalog.QueryAsync(AccessKeyTable.ListKeysAsync)).Select(keys.Describe)];
        _ends = [.. all.Select(static key => key.Expires).OfType<DateTimeOffset>().Order()];
        return Array.ConvertAll(all, key => key with { LastUsed = new[] { Find(_used, key), Find(saved, key) }.Max() });
    }

    // Anyone can read this entry, so it names no key. It never affects health, because some keys are meant to be short-lived.
    private OutlookEntry Describe(TimeSpan left, int count) =>
        new(OutlookKind.Key, "s3", "An S3 access key", $"{HumanText.Count(count, "key has", "keys have")} an end.")
        {
            RunsOut = left < Century ? clock.GetUtcNow() + left : null,
            IsForOperator = false,
            Consequence = "Its application is refused after that.",
            Remedy = "If the key is still needed, extend it with `walrus s3 key set ACCESS_KEY --expires 90d`.",
            Command = "walrus s3 key list",
        };
}
