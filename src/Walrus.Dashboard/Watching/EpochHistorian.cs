using Walrus.Grains.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Watching;

/// <summary>
/// Reads from the ledger's events how past epochs ended, how storage challenges go, and where figures changed last. It resumes where it
/// stopped; after a long time it looks at the newest events alone, so that no page waits for all of history.
/// </summary>
public sealed class EpochHistorian(LedgerReplica replica, LedgerHistory history, LedgerArchive archive)
{
    private const ulong EventsBack = 50_000;
    private const int Page = 1000;

    private readonly HistoryWriter _writer = new();
    private ulong _next;
    private bool _isWhole = true;

    /// <summary>The history so far.</summary>
    /// <param name="known">What it returned last: the same again when nothing has happened since.</param>
    /// <param name="cancellation">Ends it between two pages.</param>
    /// <exception cref="EventsUnreadableException">The log of events is damaged, or its device fails.</exception>
    public async Task<EpochHistory> FollowAsync(EpochHistory known, CancellationToken cancellation)
    {
        ulong end = replica.Read(static machine => machine.NextEventPosition);
        if (_next == end)
            return known;
        ulong first = Math.Max(history.First, end > EventsBack ? end - EventsBack : 0);
        if (first > _next)
        {
            _writer.PassOver();
            (_next, _isWhole) = (first, false);
        }

        while (_next < end)
        {
            IReadOnlyList<LedgerEvent> events = await history.ReadAsync(_next, Page, cancellation);
            foreach (LedgerEvent item in events)
            {
                _writer.Take(item, HistoryWriter.EndsEpoch(item) ? await FindTimeAsync(item.Height, cancellation) : null);
                _next = item.Position + 1;
            }
        }

        return _writer.ToHistory(_isWhole);
    }

    private async Task<DateTimeOffset?> FindTimeAsync(ulong height, CancellationToken cancellationToken)
    {
        BlockHeader? header = replica.Headers.Find(height) ?? (await archive.FindAsync(height, cancellationToken))?.Header;
        return header is null ? null : DateTimeOffset.FromUnixTimeMilliseconds((long)header.TimestampMs);
    }
}
