using System.Text.Json;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Availability;

namespace Walrus.Client.Ledger;

/// <summary>Describes when a blob expired or was deleted.</summary>
/// <param name="Epoch">The epoch at whose start the blob expired, or in which it was deleted.</param>
/// <param name="Time">The time of the expiry or deletion.</param>
/// <param name="IsDeleted">Whether the blob was deleted before it expired.</param>
internal sealed record BlobEnd(Epoch Epoch, DateTimeOffset Time, bool IsDeleted);

/// <summary>Queries the ledger for the expiry of a stored blob, or for the history of a blob that is no longer stored.</summary>
internal static class BlobEnds
{
    private const string Certified = "BlobCertified", Deleted = "BlobDeleted", EpochBegan = "EpochChangeStart";
    private const string Events = "/v1/ledger/events";

    // Scanning this many recent events takes about a second.
    private const ulong MaxEvents = 250_000;

    /// <summary>Gets the epoch at whose start a blob expires, or null if the blob is not stored.</summary>
    /// <param name="ledger">The ledger API.</param>
    /// <param name="now">The current epoch.</param>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or the storage nodes did not sign its state.</exception>
    public static async Task<Epoch?> FindComingEndAsync(
        this LedgerClient ledger, BlobId blob, Epoch now, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        AvailabilityValue? value = (await ledger.GetProofAsync(blob, now, cancellation: cancellation).ConfigureAwait(false)).Evidence.Value;
        Epoch? end = value?.Deletable.Select(static item => (Epoch?)item.End).Append(value.PermanentEnd).Max();
        return end > now ? end : null;
    }

    /// <summary>Searches recent events for a blob's expiry or deletion. Returns null if it finds neither.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or does not have the events.</exception>
    public static async Task<BlobEnd?> FindPastEndAsync(this LedgerClient ledger, BlobId blob, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(ledger);
        LedgerEventPage oldest = await ledger.GetJsonAsync($"{Events}?limit=1", EventPageBody.Read, cancellation).ConfigureAwait(false);
        ulong first = oldest.Events is [var kept, ..] ? kept.Position : oldest.Next;
        BlobStory story = new(blob);
        for (ulong next = Math.Max(first, oldest.End - Math.Min(oldest.End, MaxEvents)); next < oldest.End;)
        {
            string page = LedgerClient.Path($"{Events}?limit=1000&kind={Certified},{Deleted},{EpochBegan}&from={next}");
            next = Math.Max(next + 1, await ledger.GetJsonAsync(page, story.Add, cancellation).ConfigureAwait(false));
        }

        if (story.End is not var (height, epoch, isDeleted))
            return null;
        ulong time = (await ledger.GetBlockAsync(height, cancellation).ConfigureAwait(false)).Header.TimestampMs;
        return new BlobEnd(epoch, DateTimeOffset.FromUnixTimeMilliseconds((long)time), isDeleted);
    }

    /// <summary>Tracks a blob's objects through the event log.</summary>
    private sealed class BlobStory(BlobId blob)
    {
        private readonly string _blob = blob.ToString();
        private readonly Dictionary<string, uint> _ends = new(StringComparer.Ordinal);

        /// <summary>When and how the blob's last object ended, or null while any object is live.</summary>
        public (ulong Height, Epoch Epoch, bool IsDeleted)? End { get; private set; }

        /// <summary>Processes a page of events and returns the position of the next page.</summary>
        public ulong Add(JsonElement page)
        {
            LedgerEventPage events = EventPageBody.Read(page);
            foreach (LedgerEventAnswer item in events.Events)
            {
                int before = _ends.Count;
                uint epoch = item.Fields.Number32("epoch");
                Follow(item, epoch);
                End = _ends.Count > 0 ? null : before > 0 ? (item.Height, new Epoch(epoch), item.Kind == Deleted) : End;
            }

            return events.Next;
        }

        private void Follow(LedgerEventAnswer item, uint epoch)
        {
            if (item.Kind == EpochBegan)
            {
                foreach ((string ended, uint end) in _ends)
                {
                    if (end <= epoch)
                        _ends.Remove(ended);
                }
            }
            else if (item.Fields.Text("blobId") == _blob)
            {
                if (item.Kind == Deleted)
                    _ends.Remove(item.Fields.Text("objectId"));
                else
                    _ends[item.Fields.Text("objectId")] = item.Fields.Number32("endEpoch");
            }
        }
    }
}
