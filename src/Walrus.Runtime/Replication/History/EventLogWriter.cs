using Microsoft.Extensions.Logging;
using Walrus.Core.Bcs;
using Walrus.Ledger;
using Walrus.Ledger.Events;
using Walrus.Storage;
using Walrus.Storage.Events;

namespace Walrus.Runtime.Replication.History;

/// <summary>
/// Appends each block's events and receipts to their logs, so that they remain available after the state machine discards them. If a log
/// fails, the ledger continues without both, and the next startup restarts them where its snapshot ends. Callers must hold the replica's
/// writer lock.
/// </summary>
internal sealed partial class EventLogWriter(ILedgerEventLog log, ReceiptLog receipts, ILogger logger)
{
    private const int RunBytes = 256 << 10;

    private readonly BcsWriter _bytes = new(1 << 16);
    private bool _started;
    private volatile string? _failure;

    /// <summary>The reason why events are no longer being written, or null if the log is working.</summary>
    public string? Failure => _failure;

    /// <summary>
    /// Appends the events that the log does not have yet. Called when the state machine has started, and then after every block.
    /// </summary>
    public async ValueTask FollowAsync(LedgerMachine machine)
    {
        if (_failure is not null)
            return;
        try
        {
            if (!_started)
            {
                await log.GoOnFromAsync(StartOf(machine));
                await receipts.GoOnFromAsync(StartOf(machine).Height);
            }

            _started = true;
            if (machine.NextEventPosition > log.Next)
                await log.AppendAsync(RunsOf(machine.Events(log.Next, int.MaxValue)));
            await receipts.FollowAsync(machine);
        }
        catch (Exception ex) when (IsOfStorage(ex))
        {
            Fail(ex);
        }
    }

    /// <summary>Makes the appended events durable, so that a snapshot that skips these blocks can be written.</summary>
    public async ValueTask FlushAsync()
    {
        if (_failure is not null)
            return;
        try
        {
            await log.FlushAsync();
            await receipts.FlushAsync();
        }
        catch (Exception ex) when (IsOfStorage(ex))
        {
            Fail(ex);
        }
    }

    private static bool IsOfStorage(Exception failure) => failure is StorageException or IOException or UnauthorizedAccessException;

    // A new state machine has the events of block 0, but a restored one has no events until its next block.
    private static EventLogStart StartOf(LedgerMachine machine) =>
        machine.Head.Height == 0 ? default : new EventLogStart(machine.NextEventPosition, machine.Head.Height + 1);

    private List<EventRun> RunsOf(IReadOnlyList<LedgerEvent> events)
    {
        _bytes.Clear();
        List<(int Index, int Offset)> begins = [];
        for (int i = 0; i < events.Count; i++)
        {
            int length = _bytes.Written.Length;
            if (i == 0 || events[i].Height != events[i - 1].Height || length - begins[^1].Offset > RunBytes)
                begins.Add((i, length));
            _bytes.Value(events[i]);
        }

        // Slice the buffer only now, because it is reallocated as it grows.
        begins.Add((events.Count, _bytes.Written.Length));
        List<EventRun> runs = [];
        foreach (((int index, int offset), (int end, int behind)) in begins.Zip(begins.Skip(1)))
            runs.Add(new EventRun(events[index].Position, (uint)(end - index), events[index].Height, _bytes.Written[offset..behind]));
        return runs;
    }

    private void Fail(Exception failure)
    {
        _failure = failure.Message;
        receipts.End(failure);
        Log.NotKept(logger, log.Next, failure);
    }

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Warning,
            "Events from position {Position} on are no longer kept until this process starts again; only the newest can be read.")]
        public static partial void NotKept(ILogger logger, ulong position, Exception failure);
    }
}
