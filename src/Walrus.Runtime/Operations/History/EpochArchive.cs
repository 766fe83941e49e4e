using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Client.Json;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Events;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;

namespace Walrus.Runtime.Operations.History;

/// <summary>
/// Reads past epochs of any age from the ledger. An epoch costs one block if the <see cref="EpochIndex"/> has its mark, and otherwise a
/// binary search of the headers. If the journal has dropped that block, its hand-over has the header, so an epoch is kept as long as its
/// events are.
/// </summary>
internal sealed partial class EpochArchive(
    LedgerReplica replica, LedgerArchive blocks, LedgerHistory history, EpochIndex index, ICheckpointStore checkpoints,
    ILogger<EpochArchive> logger)
{
    private const int MaxCached = 256, EventsPerPage = 1000;
    private const ulong MaxEventsBack = 20_000;

    private readonly ConcurrentDictionary<uint, EpochEnd> _cache = new();
    private long _reads;

    /// <summary>The number of headers and blocks that have been read.</summary>
    internal long Reads => Interlocked.Read(ref _reads);

    /// <summary>Returns the block that ended an epoch, or null if the epoch has not ended or its events are not kept.</summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<EpochEnd?> FindEndAsync(uint epoch, CancellationToken cancellationToken)
    {
        if (epoch == 0 || epoch >= replica.Read(static machine => machine.Epoch.Value))
            return null;
        if (_cache.TryGetValue(epoch, out EpochEnd? known))
            return known;

        // After a restore, a mark may describe a block that the ledger no longer has.
        EpochEnd? end = FindMark(epoch) is { } mark ? await ReadAsync(epoch, mark.Height, mark, cancellationToken) : null;
        end ??= await ReadAsync(epoch, await SearchAsync(epoch, cancellationToken), mark: null, cancellationToken);
        end ??= await ReadDroppedAsync(epoch, cancellationToken);
        if (_cache.Count >= MaxCached)
            _cache.Clear();
        return end is null ? null : _cache.GetOrAdd(epoch, end);
    }

    /// <inheritdoc cref="FindEndAsync"/>
    public async Task<EpochReportBody?> FindAsync(uint epoch, CancellationToken cancellationToken)
    {
        if (await FindEndAsync(epoch, cancellationToken) is not { } end)
            return null;
        ObjectId[]? next = replica.Read(machine =>
            machine.Epoch.Value == epoch + 1 ? machine.CurrentCommittee.Members.Select(static member => member.Node).ToArray() : null);
        next ??= (await FindEndAsync(epoch + 1, cancellationToken))?.Members;
        return replica.Read(machine => end.Report(next, node => machine.FindNode(node)?.Name is { Length: > 0 } name ? name : $"{node}"));
    }

    /// <summary>Returns up to <paramref name="count"/> epochs, from <paramref name="newest"/> back to the oldest that is kept.</summary>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<EpochReportBody[]> ListAsync(uint newest, int count, CancellationToken cancellationToken)
    {
        List<EpochReportBody> epochs = [];
        while (epochs.Count < count && await FindAsync(newest - (uint)epochs.Count, cancellationToken) is { } epoch)
            epochs.Add(epoch);
        return [.. epochs];
    }

    /// <summary>Records the figures of an epoch that has just ended.</summary>
    /// <exception cref="IOException">The index cannot be written.</exception>
    public async Task MarkAsync(uint epoch, ulong storedBytes, int movedShards, CancellationToken cancellationToken)
    {
        if (await FindEndAsync(epoch, cancellationToken) is not { } end)
            return;
        EpochMark mark = new(end.Height, storedBytes, movedShards);
        _cache[epoch] = end with { Mark = mark };
        index.Add(epoch, mark);
    }

    private EpochMark? FindMark(uint epoch)
    {
        try
        {
            return index.Find(epoch);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogUnreadable(logger, epoch, exception);
            return null;
        }
    }

    /// <summary>Returns the height of the last block that began in an epoch. A block that is not kept counts as older.</summary>
    private async Task<ulong> SearchAsync(uint epoch, CancellationToken cancellationToken)
    {
        (ulong low, ulong high) = (0, replica.Read(static machine => machine.Head.Height));
        while (low < high)
        {
            ulong middle = high - (high - low) / 2;
            bool isLater = (await ReadHeaderAsync(middle, cancellationToken))?.Epoch.Value > epoch;
            (low, high) = isLater ? (low, middle - 1) : (middle, high);
        }

        return low;
    }

    private async Task<EpochEnd?> ReadAsync(uint epoch, ulong height, EpochMark? mark, CancellationToken cancellationToken) =>
        await ReadHeaderAsync(height, cancellationToken) is { } header && header.Epoch.Value == epoch
            ? await ReadAsync(header, mark, cancellationToken)
            : null;

    private async Task<EpochEnd?> ReadDroppedAsync(uint epoch, CancellationToken cancellationToken)
    {
        if (await checkpoints.FindHandoverAsync(new Epoch(epoch), cancellationToken) is not { } bytes)
            return null;
        BlockHeader header = BcsFormat.FromBytes<CommitteeHandover>(bytes).Checkpoint.Header;
        return await blocks.IsSkippedAsync(header.Height, cancellationToken)
            ? await ReadAsync(header, FindMark(epoch) is { } mark && mark.Height == header.Height ? mark : null, cancellationToken)
            : null;
    }

    private async Task<EpochEnd?> ReadAsync(BlockHeader header, EpochMark? mark, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _reads);
        IReadOnlyList<LedgerEvent> all = await history.OfBlockAsync(header.Height, cancellationToken) ?? [];
        LedgerEvent[] events = [.. all.Where(static item => item.Body is EpochRewardsPaid or ChallengeSettled or ActiveSetUpdated)];
        if (!events.Any(static item => item.Body is EpochRewardsPaid))
            return null;
        EpochEnd end = new(header.Height, header.TimestampMs, events, mark);
        return end.HasBlankMember ? end with { Rounds = await ReadRoundsAsync(events[0].Position, cancellationToken) } : end;
    }

    /// <summary>Returns the openings and answers of the epoch that ends at a position, or none if it cannot find them all.</summary>
    private async Task<LedgerEvent[]> ReadRoundsAsync(ulong end, CancellationToken cancellationToken)
    {
        ulong first = Math.Max(history.First, end - Math.Min(end, MaxEventsBack));
        List<LedgerEvent> found = [];
        for (ulong next = end; next > first;)
        {
            IReadOnlyList<LedgerEvent> page = await ReadBeforeAsync(next, (int)Math.Min(next - first, EventsPerPage), cancellationToken);
            foreach (LedgerEvent item in page.Reverse())
            {
                if (item.Body is ChallengeOpened or ChallengeAnswersCommitted)
                    found.Add(item);
                if (item.Position == 0 || item.Body is ChallengeOpened { Round: 0 } or EpochRewardsPaid)
                    return [.. Enumerable.Reverse(found)];
            }

            next = page is [var oldest, ..] ? oldest.Position : first;
        }

        return [];
    }

    /// <summary>Returns the events just before a position, or none if they have been pruned meanwhile.</summary>
    private async Task<IReadOnlyList<LedgerEvent>> ReadBeforeAsync(ulong end, int count, CancellationToken cancellationToken)
    {
        List<LedgerEvent> events = [];
        try
        {
            while (events.Count < count)
                events.AddRange(await history.ReadAsync(end - (ulong)(count - events.Count), count - events.Count, cancellationToken));
            return events;
        }
        catch (EventsNotKeptException)
        {
            return [];
        }
    }

    private Task<BlockHeader?> ReadHeaderAsync(ulong height, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _reads);
        return blocks.FindHeaderAsync(height, cancellationToken);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The figures of epoch {Epoch} cannot be read, so it is shown without them.")]
    private static partial void LogUnreadable(ILogger logger, uint epoch, Exception exception);
}
