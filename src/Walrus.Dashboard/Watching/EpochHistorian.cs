using Walrus.Ledger.Blocks;
using Walrus.Ledger.Events;
using Walrus.Runtime.Operations.History;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Watching;

/// <summary>
/// Builds the history of epochs, storage challenges and figure changes from the ledger's events. Each call resumes where the last one
/// stopped. After a long gap it reads only the newest events, so that no page has to wait for the full history.
/// </summary>
internal sealed class EpochHistorian(LedgerReplica replica, LedgerHistory history, LedgerArchive archive)
{
    private const ulong EventsBack = 50_000;
    private const int Page = 1000;

    private readonly HistoryWriter _writer = new();
    private ulong _next;
    private bool _isWhole = true;

    /// <summary>Finds where the oldest epoch of the history begins, so that the first call reads no earlier ones.</summary>
    internal EpochArchive? Epochs { get; set; }

    /// <summary>Reads new events and returns the updated history.</summary>
    /// <param name="known">The previous result, which is returned again if there are no new events.</param>
    /// <param name="cancellation">Cancels the operation between two pages of events.</param>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<EpochHistory> FollowAsync(EpochHistory known, CancellationToken cancellation)
    {
        ulong end = replica.Read(static machine => machine.NextEventPosition);
        if (_next == end)
            return known;
        ulong first = Math.Max(history.First, end > EventsBack ? end - EventsBack : 0);
        if (_next == 0)
            first = Math.Max(first, await FindOldestAsync(cancellation));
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

    private async Task<ulong> FindOldestAsync(CancellationToken cancellationToken)
    {
        uint now = replica.Read(static machine => machine.Epoch.Value);
        return Epochs is not null && now > HistoryWriter.EpochsKept
            ? (await Epochs.FindEndAsync(now - HistoryWriter.EpochsKept - 1, cancellationToken))?.Events[0].Position ?? 0
            : 0;
    }

    private async Task<DateTimeOffset?> FindTimeAsync(ulong height, CancellationToken cancellationToken)
    {
        BlockHeader? header = replica.Headers.Find(height) ?? (await archive.FindAsync(height, cancellationToken))?.Header;
        return header is null ? null : DateTimeOffset.FromUnixTimeMilliseconds((long)header.TimestampMs);
    }
}
