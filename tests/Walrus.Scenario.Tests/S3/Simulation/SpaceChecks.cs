using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>Checks that deleting objects frees space, and that maintenance eventually stops writing on an idle server.</summary>
internal sealed class SpaceChecks(Layout layout, Site site, Clients clients, Timeline timeline, BlobCensus census)
{
    private const int ProbeBytes = 1 << 20, QuietHours = 3, MaxBusyHours = 24;

    // The most bytes that one version adds to a snapshot, including the database rows for its location and its blob.
    private const int SnapshotBytesPerVersion = 400;

    private readonly RedStuffParameters _code = new(layout.Shards);

    /// <summary>
    /// Asserts that the server accepts enough new objects to fill about half of its free capacity, and then deletes them. The free capacity
    /// excludes the 10% that the server keeps in reserve.
    /// </summary>
    public async Task<string> RequireRoomAsync(IReadOnlySet<string?> held)
    {
        IReadOnlyDictionary<ObjectVersion, Place> places = await census.LocateAsync();
        long waiting = places.Where(static file => file.Value.Blob is null).Sum(static file => (long)file.Key.Payload.Length);
        long snapshot = (waiting + places.Count * SnapshotBytesPerVersion) * _code.EncodedLength(ProbeBytes) / ProbeBytes;
        long needed = await census.MeasureNeededAsync(places, held) + snapshot + census.Capacity / 10;
        long promised = (census.Capacity - needed) / 2 - 4 * _code.EncodedLength(0);
        string figures = $"{needed >> 10} of {census.Capacity >> 10} KiB are needed";
        if (promised <= _code.EncodedLength(0))
            return figures;

        int count = (int)(promised / ProbeBytes) + 1;
        string? refusal = await TryStoreAsync(count, FindLength(promised / count));
        Assert.True(refusal is null, $"Only {figures}, but {promised >> 10} KiB in {count} objects do not fit: {refusal}");
        await clients.DeleteAsync(new Step.Delete(Layout.Probes, Percent: 100));
        await clients.SettleAsync();
        return $"{figures}, and {promised >> 10} KiB fitted";
    }

    /// <summary>Waits until <c>QuietHours</c> consecutive hours pass in which S3 stores no blob and makes no payment.</summary>
    public async Task<string> RequireRestAsync()
    {
        int hours = 0;
        for (int quiet = 0; quiet < QuietHours; hours++)
        {
            Assert.True(hours - quiet < MaxBusyHours, $"The server still stores blobs after {hours} idle hours.");
            ulong balance = (await site.GetStatusAsync()).Balance;
            HashSet<ObjectId> known = [.. (await census.ListBlobsAsync()).Select(static blob => blob.Id)];
            await site.WaitAsync(TimeSpan.FromHours(1));
            bool hasStored = (await census.ListBlobsAsync()).Any(blob => !known.Contains(blob.Id));
            bool hasPaid = (await site.GetStatusAsync()).Balance != balance;
            quiet = hasStored || hasPaid ? 0 : quiet + 1;
        }

        return $"at rest after {hours - QuietHours} hours";
    }

    /// <summary>
    /// Stores objects, and retries after <c>SlowDown</c> responses. Returns null on success, and a summary of the responses on failure.
    /// </summary>
    private async Task<string?> TryStoreAsync(int count, int length)
    {
        int expected = timeline.Now.Listed.Count + count;
        string outcome = "";
        await Until("the server has finished making room", PutRestAsync, () => outcome);
        return timeline.Now.Listed.Count == expected ? null : outcome;

        async Task<bool> PutRestAsync()
        {
            await clients.PutAsync(Layout.Probes, Enumerable.Repeat(length, expected - timeline.Now.Listed.Count), clients: 1);
            outcome = await clients.SettleAsync();
            return !outcome.Contains("SlowDown", StringComparison.Ordinal);
        }
    }

    /// <summary>Returns an object length whose encoded size is at or just below the given size.</summary>
    private int FindLength(long encodedBytes)
    {
        long length = encodedBytes;
        while (_code.EncodedLength(length) > encodedBytes)
            length = length * 99 / 100;
        return (int)length;
    }
}
