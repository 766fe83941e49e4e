using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;

namespace Walrus.Runtime.Checkpoints;

/// <summary>
/// Holds the headers that this process computed by executing blocks. It keeps the last few thousand headers, and every header that changed
/// the epoch. This class is thread-safe.
/// </summary>
internal sealed class ExecutedHeaders
{
    private const int Kept = 4096;

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, BlockHeader> _recent = [];
    private readonly Dictionary<ulong, BlockHeader> _turns = [];
    private readonly SortedDictionary<Epoch, OpenTurn> _open = [];
    private TaskCompletionSource _turned = NewSignal();

    private sealed record OpenTurn(EpochTurn Turn, TaskCompletionSource Settled);

    /// <summary>Returns the header at a height, or null if its block is not recent and did not change the epoch.</summary>
    public BlockHeader? Find(ulong height)
    {
        lock (_lock)
            return _recent.GetValueOrDefault(height) ?? _turns.GetValueOrDefault(height);
    }

    /// <summary>Returns the epoch changes whose hand-over has not been stored yet, oldest first.</summary>
    public IReadOnlyList<EpochTurn> OpenTurns()
    {
        lock (_lock)
            return [.. _open.Values.Select(static open => open.Turn)];
    }

    /// <summary>Returns the change that ended an epoch, or null once its hand-over has been stored.</summary>
    public EpochTurn? FindOpenTurn(Epoch epoch)
    {
        lock (_lock)
            return _open.GetValueOrDefault(epoch)?.Turn;
    }

    /// <summary>Completes at the next epoch change that is executed after this call.</summary>
    public Task NextTurn()
    {
        lock (_lock)
            return _turned.Task;
    }

    /// <summary>
    /// Completes when an epoch's hand-over has been stored, or immediately if that hand-over is not pending in this process.
    /// </summary>
    public Task WhenSettled(Epoch epoch)
    {
        lock (_lock)
            return _open.GetValueOrDefault(epoch)?.Settled.Task ?? Task.CompletedTask;
    }

    /// <summary>Records that this epoch's hand-over has been stored.</summary>
    public void Settle(Epoch epoch)
    {
        lock (_lock)
        {
            if (_open.Remove(epoch, out OpenTurn? open))
                open.Settled.SetResult();
        }
    }

    /// <summary>Restores the head header and the epoch changes that still lack a hand-over from a snapshot of an earlier run.</summary>
    internal void Restore(BlockHeader head, IEnumerable<EpochTurn> turns)
    {
        lock (_lock)
        {
            _recent[head.Height] = head;
            foreach (EpochTurn turn in turns)
                Open(turn);
        }
    }

    /// <summary>Records the head that <paramref name="machine"/> has just reached.</summary>
    internal void Add(LedgerMachine machine)
    {
        BlockHeader header = machine.Head.Header;
        EpochTurn? turn = EpochTurn.At(machine);
        lock (_lock)
        {
            _recent[header.Height] = header;
            _recent.Remove(header.Height - Kept);
            if (turn is null)
                return;
            Open(turn);
            _turned.SetResult();
            _turned = NewSignal();
        }
    }

    private void Open(EpochTurn turn)
    {
        _turns[turn.Header.Height] = turn.Header;
        _open[turn.Header.Epoch] = new OpenTurn(turn, _open.GetValueOrDefault(turn.Header.Epoch)?.Settled ?? NewSignal());
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
