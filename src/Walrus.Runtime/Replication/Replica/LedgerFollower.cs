using Walrus.Core.Bcs;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Journals;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.State;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Replica;

/// <summary>Executes journal entries in order. Not thread-safe.</summary>
internal sealed class LedgerFollower(LedgerFounding founding, NetworkClock clock, ExecutedHeaders headers)
{
    private readonly TaskCompletionSource _committeeOrders = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LedgerMachine? _machine;

    /// <summary>Completes when the ledger has switched to ordering by the committee. Any thread may await it.</summary>
    public Task CommitteeOrders => _committeeOrders.Task;

    public bool OrdersByCommittee => CommitteeOrders.IsCompleted;

    /// <summary>The state after all entries that have been applied so far.</summary>
    public LedgerMachine Machine => _machine ?? throw new InvalidOperationException("The journal's genesis has not been read yet.");

    /// <summary>Whether the state machine has been created.</summary>
    public bool HasStarted => _machine is not null;

    /// <summary>The number of applied entries, which is also the position of the next entry.</summary>
    public long Position { get; private set; }

    /// <summary>The number of entries that were executed here rather than loaded from a snapshot.</summary>
    public long Executed { get; private set; }

    /// <summary>The on-disk store for the state, or null if the state is in memory.</summary>
    public StoredState? Store { get; set; }

    /// <summary>Resumes from the store or a snapshot.</summary>
    public void Start(RestoredLedger restored)
    {
        _machine = restored.Machine;
        Position = (long)restored.Header.JournalPosition;
        clock.RaiseOffset(TimeSpan.FromMilliseconds(restored.Header.ClockOffsetMs));
        headers.Restore(restored.Header.Head, restored.Header.OpenTurns);
        FollowOrdering();
    }

    /// <summary>Applies the entry at <see cref="Position"/>. Earlier entries are skipped.</summary>
    /// <returns>Whether the entry was a block.</returns>
    public bool Apply(JournalRecord record)
    {
        if (record.Position < Position)
            return false;
        if (record.Position > Position)
            throw new InvalidOperationException($"Journal entry {Position} is missing: {record.Position} came next.");
        _machine?.RequireKnownRules();
        JournalEntry entry = BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span);
        switch (entry)
        {
            case JournalEntry.Founding first:
                founding.RequireSame(first.Genesis);
                _machine = founding.CreateMachine(Store?.Clear());
                break;
            case JournalEntry.Appended { Block.Header.Height: > 1 and var first } when Position == 1:
                throw new InvalidDataException(
                    $"The journal begins with block {first}, but the snapshot of that block is missing or damaged. "
                    + "Move the ledger's folder away, and this process will join again.");
            case JournalEntry.Appended appended:
                Machine.Apply(appended.Block);
                headers.Add(Machine);
                break;
            case JournalEntry.ClockMoved consent when OrdersByCommittee:
                clock.ConsentedOffset = consent.Offset;
                break;
            case JournalEntry.ClockMoved moved:
                clock.RaiseOffset(moved.Offset);
                break;
        }

        FollowOrdering();
        Position++;
        Executed++;
        return entry is JournalEntry.Appended;
    }

    /// <summary>Commits a block that this process executed and journaled itself, along with the entries before it.</summary>
    /// <param name="block">The block, which was prepared on this follower's machine.</param>
    /// <param name="position">The journal position after the block.</param>
    public void Commit(PreparedBlock block, long position)
    {
        Machine.Commit(block);
        headers.Add(Machine);
        FollowOrdering();
        Position = position;
    }

    private void FollowOrdering()
    {
        if (_machine is not { OrdersByCommittee: true } machine)
            return;
        clock.RaiseOffset(TimeSpan.FromMilliseconds(machine.ClockOffsetMs));
        _committeeOrders.TrySetResult();
    }
}
