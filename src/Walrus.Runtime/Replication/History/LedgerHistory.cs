using Walrus.Core.Bcs;
using Walrus.Ledger.Events;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;
using Walrus.Storage.Events;

namespace Walrus.Runtime.Replication.History;

/// <summary>Reads ledger events of any age. The newest events come from memory, and older ones from the event log.</summary>
internal sealed class LedgerHistory(LedgerReplica replica, ILedgerEventLog log)
{
    private const int BytesMax = 4 << 20;

    /// <summary>The position of the oldest event that can be read.</summary>
    public ulong First
    {
        get
        {
            ulong remembered = replica.Read(static machine => machine.FirstRetainedEvent);
            return log.Next < remembered ? remembered : Math.Min(remembered, log.Start.Position);
        }
    }

    /// <summary>
    /// Returns up to <paramref name="limit"/> events starting at a position, or fewer if they are large. The result is empty only if there
    /// is no event at that position yet.
    /// </summary>
    /// <exception cref="EventsNotKeptException">This process does not have events that old.</exception>
    /// <exception cref="EventsUnreadableException">The log is damaged, or its device fails.</exception>
    public async Task<IReadOnlyList<LedgerEvent>> ReadAsync(ulong from, int limit, CancellationToken cancellation = default)
    {
        if (replica.Read(machine => from >= machine.FirstRetainedEvent ? machine.Events(from, limit) : null) is { } newest)
            return newest;
        List<LedgerEvent> events = [];
        try
        {
            int bytes = 0;
            await foreach (EventRun run in log.ReadAsync(from, cancellation))
            {
                events.AddRange(Decode(run).Where(item => item.Position >= from).Take(limit - events.Count));
                bytes += run.Bytes.Length;
                if (events.Count == limit || bytes > BytesMax)
                    break;
            }
        }
        catch (FileNotFoundException) when (from < log.Start.Position)
        {
            throw new EventsNotKeptException(First);
        }
        catch (Exception ex) when (ex is StorageException or IOException or BcsException)
        {
            throw new EventsUnreadableException(ex);
        }
        catch (ArgumentOutOfRangeException)
        {
            // The log starts after the requested position.
        }

        return events.Count > 0 ? events : throw new EventsNotKeptException(First);
    }

    /// <summary>Returns all events of a block that this process has executed, or null if they are not stored.</summary>
    /// <exception cref="EventsUnreadableException">The log is damaged, or its device fails.</exception>
    public async Task<IReadOnlyList<LedgerEvent>?> OfBlockAsync(ulong height, CancellationToken cancellation = default)
    {
        // Check whether the log is complete before reading it, so that blocks that arrive during the read do not affect the result.
        bool isWhole = replica.Read(machine => log.Next == machine.NextEventPosition && height <= machine.Head.Height);
        List<LedgerEvent> events = [];
        try
        {
            await foreach (EventRun run in log.ReadFromHeightAsync(height, cancellation))
            {
                if (run.Height > height)
                    return events;
                events.AddRange(Decode(run));
            }
        }
        catch (FileNotFoundException) when (height < log.Start.Height)
        {
            return null;
        }
        catch (Exception ex) when (ex is StorageException or IOException or BcsException)
        {
            throw new EventsUnreadableException(ex);
        }
        catch (ArgumentOutOfRangeException)
        {
            return null;
        }

        return isWhole ? events : null;
    }

    private static List<LedgerEvent> Decode(EventRun run)
    {
        BcsReader reader = new(run.Bytes.Span);
        List<LedgerEvent> events = new((int)run.Count);
        for (uint i = 0; i < run.Count; i++)
            events.Add(LedgerEvent.Read(ref reader));
        return events;
    }
}

/// <summary>Thrown when this process never had the requested events, or has deleted them.</summary>
/// <param name="first">The position of the oldest stored event.</param>
internal sealed class EventsNotKeptException(ulong first) : Exception($"Events before position {first} are not kept here.")
{
    /// <summary>The position of the oldest stored event.</summary>
    public ulong First { get; } = first;
}

/// <summary>Thrown when stored events cannot currently be read.</summary>
internal sealed class EventsUnreadableException(Exception inner) : Exception("Older events cannot be read here.", inner);
