using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Events;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>
/// Tells the grain drivers when to wake their grains. Every store adds two blocks, and waking all grains for each block would slow the
/// store down. Blocks that only store blobs are therefore batched briefly, while any other change wakes the grains immediately.
/// </summary>
/// <param name="pause">How long such blocks are batched.</param>
/// <param name="time">The clock that times the delay.</param>
internal sealed class LedgerWakeUps(LedgerReplica replica, TimeSpan pause, TimeProvider time)
{
    private const int PageSize = 256;

    private readonly Lock _gate = new();
    private Task _next = Task.CompletedTask;

    /// <summary>Completes when the ledger next advances, after at most one batching delay. It may also complete spuriously.</summary>
    public Task Next()
    {
        if (pause == TimeSpan.Zero)
            return replica.NextMove();
        lock (_gate)
            return _next.IsCompleted ? _next = CollectAsync() : _next;
    }

    private async Task CollectAsync()
    {
        Task moved = replica.NextMove();
        Mark seen = replica.Read(Mark.Of);
        await moved;
        Task due = Task.Delay(pause, time);
        do
        {
            moved = replica.NextMove();
            if (replica.HasFailed || replica.Read(seen.AfterStores) is not { } later)
                return;
            seen = later;
        }
        while (await Task.WhenAny(due, moved) != due);
    }

    private sealed record Mark(ulong NextEvent, EpochStatus Status, EpochChallenge Challenge)
    {
        public static Mark Of(LedgerMachine machine) => new(machine.NextEventPosition, machine.EpochStatus, machine.Challenge);

        /// <summary>
        /// Returns an updated marker if all ledger changes since the given marker only stored blobs, or null if anything else has changed.
        /// </summary>
        public Mark? AfterStores(LedgerMachine machine) =>
            machine.NextEventPosition - NextEvent is > 0 and <= PageSize && NextEvent >= machine.FirstRetainedEvent
            && machine.EpochStatus == Status && ReferenceEquals(machine.Challenge, Challenge)
            && machine.Events(NextEvent, PageSize).All(static entry => IsOfStore(entry.Body))
                ? this with { NextEvent = machine.NextEventPosition }
                : null;

        private static bool IsOfStore(EventBody body) =>
            body is StorageReserved or StorageSplit or BlobRegistered or BlobCertified or BlobAttributesChanged;
    }
}
